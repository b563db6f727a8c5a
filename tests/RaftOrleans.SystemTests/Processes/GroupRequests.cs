using System.Net;
using System.Text.Json;

namespace RaftOrleans.SystemTests;

/// <summary>Requests that need a leader. A busy machine may cause an election at any time, so they are repeated as a client would.</summary>
internal static class GroupRequests
{
    public static Task<JsonElement> ReadAsync(this HttpClient http, string path) => RepeatAsync(path, () => http.GetAsync(path));

    /// <summary>Posts a request that does no harm if it is carried out twice.</summary>
    public static Task<JsonElement> WriteAsync(this HttpClient http, string path, object body) => RepeatAsync(path, () => http.PostAsJsonAsync(path, body));

    private static async Task<JsonElement> RepeatAsync(string path, Func<Task<HttpResponseMessage>> send)
    {
        using CancellationTokenSource deadline = new(TestProcess.Deadline);
        while (true)
        {
            using HttpResponseMessage response = await send();
            string text = await response.Content.ReadAsStringAsync();
            if (deadline.IsCancellationRequested || response.StatusCode is not (HttpStatusCode.ServiceUnavailable or HttpStatusCode.GatewayTimeout))
            {
                Assert.True(response.StatusCode == HttpStatusCode.OK, $"{path}: {response.StatusCode} {text}");
                return JsonElement.Parse(text);
            }

            await Task.Delay(50);
        }
    }
}
