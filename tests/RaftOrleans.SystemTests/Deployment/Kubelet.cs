using System.Globalization;
using System.Net.Http.Headers;
using System.Text.Json.Nodes;

namespace RaftOrleans.SystemTests.Deployment;

/// <summary>Plays the kubelets of all machines: runs the pods of the API server, reports their readiness, and stops deleted ones.</summary>
/// <param name="api">Calls the API server.</param>
/// <param name="network">Where the pods run.</param>
/// <param name="images">The folder of the program for each image.</param>
internal sealed class Kubelet(HttpClient api, ContainerNetwork network, IReadOnlyDictionary<string, string> images) : IAsyncDisposable
{
    private const string PodsPath = "/api/v1/namespaces/default/pods";

    private readonly JsonNode _set = Manifest.Read(Manifest.Shop).Single(static item => item.Text("kind") == "StatefulSet");
    private readonly Dictionary<string, Known> _known = [];

    /// <summary>All pods that it has started, in order.</summary>
    public Pod[] Started { get; private set; } = [];

    /// <summary>Compares the API server's pods with its own once.</summary>
    public async Task SynchronizeAsync()
    {
        JsonNode list = (await api.GetFromJsonAsync<JsonNode>(PodsPath))!;
        foreach (JsonNode wanted in list.Items("items").Where(static pod => pod.At("spec")["nodeName"] is not null))
        {
            string id = wanted.Text("metadata.uid");
            if (!_known.TryGetValue(id, out Known? known))
            {
                _known[id] = known = new Known(Start(wanted));
            }

            if (wanted.At("metadata")["deletionTimestamp"] is null)
            {
                await known.Pod.AssertAliveAsync();
                await ReportAsync(known);
            }
            else if ((known.Stopping ??= known.Pod.DeleteAsync()).IsCompleted)
            {
                await known.Stopping;
                await SendAsync(HttpMethod.Delete, $"{known.Pod.Name}?gracePeriodSeconds=0", content: null);
            }
        }
    }

    public async ValueTask DisposeAsync() => await Task.WhenAll(Started.Select(static pod => pod.DisposeAsync().AsTask()));

    private Pod Start(JsonNode wanted)
    {
        int ordinal = int.Parse(wanted.Text("metadata.name").Split('-')[^1], CultureInfo.InvariantCulture);
        Pod pod = new(_set, ordinal, network, images[wanted.Items("spec.containers").Single().Text("image")]);
        Started = [.. Started, pod];
        return pod;
    }

    private async Task ReportAsync(Known known)
    {
        bool isReady = known.Pod.IsReady;
        if (isReady != known.WasReady)
        {
            known.WasReady = isReady;
            object ready = new { type = "Ready", status = $"{isReady}", lastTransitionTime = DateTime.UtcNow };
            using JsonContent status = JsonContent.Create(
                new { status = new { phase = "Running", conditions = (object[])[ready] } },
                new MediaTypeHeaderValue("application/merge-patch+json"));
            await SendAsync(HttpMethod.Patch, $"{known.Pod.Name}/status", status);
        }
    }

    private async Task SendAsync(HttpMethod method, string path, HttpContent? content)
    {
        using HttpRequestMessage request = new(method, $"{PodsPath}/{path}") { Content = content };
        using HttpResponseMessage response = await api.SendAsync(request);
        Assert.True(response.IsSuccessStatusCode, await response.Content.ReadAsStringAsync());
    }

    private sealed record Known(Pod Pod)
    {
        public bool? WasReady { get; set; }

        public Task? Stopping { get; set; }
    }
}
