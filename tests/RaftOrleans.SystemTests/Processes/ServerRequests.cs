using System.Text.Json;

namespace RaftOrleans.SystemTests;

/// <summary>What tests ask of a process that serves HTTP.</summary>
internal static class ServerRequests
{
    /// <summary>Sends a request that must succeed, and reads the JSON of the answer if there is one.</summary>
    public static async Task<JsonElement> SendAsync(this TestProcess server, HttpMethod method, string path)
    {
        using HttpRequestMessage request = new(method, path);
        using HttpResponseMessage response = await server.Client.SendAsync(request);
        string answer = await response.Content.ReadAsStringAsync();
        if (!response.IsSuccessStatusCode)
        {
            Assert.Fail($"{method} {path}: {response.StatusCode} {answer}\n{server.Printed}");
        }

        return answer.Length == 0 ? default : JsonElement.Parse(answer);
    }

    public static Task<JsonElement> GetAsync(this TestProcess server, string path) => server.SendAsync(HttpMethod.Get, path);

    /// <summary>Waits until the default group of a host has a leader, and returns its name.</summary>
    public static async Task<string> LeaderAsync(this TestProcess host)
    {
        string? leader = null;
        await host.UntilAsync(async () => (leader = (await host.GetAsync("/api/status")).GetProperty("leader").GetString()) is not null, "a node leads");
        return leader!;
    }

    /// <summary>Asserts that a host has reported no problem. Orleans' warnings about a busy machine say nothing about the host.</summary>
    public static void AssertNoErrors(this TestProcess host) => Assert.True(
        host.Errors.Split('\n', StringSplitOptions.RemoveEmptyEntries)
            .All(static line => line.Contains("LocalSiloHealthMonitor", StringComparison.Ordinal) || line.Contains("Watchdog", StringComparison.Ordinal)),
        host.Errors);
}
