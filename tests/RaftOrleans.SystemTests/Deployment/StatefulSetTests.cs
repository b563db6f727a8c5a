using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Xunit.Abstractions;

namespace RaftOrleans.SystemTests.Deployment;

/// <summary>Plays the controller and the service for the StatefulSet of the sample.</summary>
[Collection(Clusters.InContainers)]
[Tier(Tier.Long)]
public sealed class StatefulSetTests(ITestOutputHelper output)
{
    /// <summary>Below the 15 minutes after which the sample stops waiting, so a pod that only gives up fails the test.</summary>
    private static readonly TimeSpan Deadline = TimeSpan.FromMinutes(5);

    private readonly JsonNode _set = Manifest.Read(Manifest.Shop).Single(static item => item.Text("kind") == "StatefulSet");
    private readonly Pod[] _pods = new Pod[TestHosts.Count];
    private readonly List<Pod> _created = [];
    private readonly ConcurrentQueue<(string Order, Pod Pod)> _acknowledged = new();
    private readonly ConcurrentQueue<string> _failed = new();
    private readonly Stopwatch _time = Stopwatch.StartNew();

    [NetworkNamespaceFact]
    public async Task A_rollout_loses_nothing_and_a_pod_gets_traffic_while_another_is_gone()
    {
        using ContainerNetwork network = new();
        using CancellationTokenSource stop = new();
        Task ordering = Task.CompletedTask;
        try
        {
            Pod[] first = [.. Enumerable.Range(0, _set.Number("spec.replicas")).Select(ordinal => Create(ordinal, network))];
            ordering = OrderAsync(stop.Token);
            await ServesAsync(first);

            // The controller replaces the next pod as soon as the previous one is ready.
            for (int ordinal = _pods.Length - 1; ordinal >= 0; ordinal--)
            {
                await _pods[ordinal].DeleteAsync().WaitAsync(Deadline);
                Pod pod = Create(ordinal, network);
                await UntilAsync(() => pod.IsReady, $"{pod.Name} is ready", _pods);
            }

            await ServesAsync(_pods);
            Assert.Empty(_failed);

            await LoseOnePodAndRestartAnotherAsync(network);

            await stop.CancelAsync();
            await ordering;
            foreach (Pod pod in _pods)
            {
                Assert.Empty(_acknowledged.Select(static done => done.Order).Except((await pod.Http.GetFromJsonAsync<string[]>("/orders"))!));
            }

            output.WriteLine($"{_acknowledged.Count} orders were acknowledged; {_failed.Count} failed while pods were lost");
        }
        finally
        {
            await stop.CancelAsync();
            await ordering;
            await Task.WhenAll(_created.Select(static pod => pod.DisposeAsync().AsTask()));
        }
    }

    private async Task LoseOnePodAndRestartAnotherAsync(ContainerNetwork network)
    {
        await _pods[0].LoseAsync();
        await _pods[1].LoseAsync();
        await ServesAsync(Create(1, network));

        // The controller begins a rollout although a pod is missing. Only the hook keeps the majority.
        Task deleting = _pods[2].DeleteAsync();
        int before = _acknowledged.Count;
        await UntilAsync(() => _acknowledged.Count >= before + 100, "the majority has lasted for 100 more orders", _pods[1..]);
        Assert.False(deleting.IsCompleted);

        Create(0, network);
        await deleting.WaitAsync(Deadline);
        Create(2, network);
        await ServesAsync(_pods);
    }

    private Pod Create(int ordinal, ContainerNetwork network)
    {
        _created.Add(_pods[ordinal] = new Pod(_set, ordinal, network));
        return _pods[ordinal];
    }

    private Task ServesAsync(params Pod[] pods) => UntilAsync(
        () => pods.All(pod => _acknowledged.Any(done => done.Pod == pod)), $"{string.Join(", ", pods.Select(static pod => pod.Name))} took orders", pods);

    private async Task UntilAsync(Func<bool> condition, string what, Pod[] running)
    {
        for (TimeSpan start = _time.Elapsed; !condition(); await Task.Delay(100))
        {
            await Task.WhenAll(running.Select(static pod => pod.AssertAliveAsync()));
            if (_time.Elapsed - start > Deadline)
            {
                Assert.Fail($"waited too long until {what}\n{string.Join('\n', _pods.Select(static pod => pod.Log))}");
            }
        }

        output.WriteLine($"{_time.Elapsed.TotalSeconds:F0} s: {what}");
    }

    /// <summary>Sends up to ten orders a second to the pods that are ready, and never retries one.</summary>
    private async Task OrderAsync(CancellationToken stop)
    {
        for (int number = 0; !stop.IsCancellationRequested; number++)
        {
            if (_pods.Where(static pod => pod.IsReady).ToArray() is [_, ..] ready)
            {
                (string order, Pod pod) = ($"order-{number}", ready[number % ready.Length]);
                try
                {
                    using HttpResponseMessage response = await pod.Http.PutAsync($"/orders/{order}", content: null, stop);
                    response.EnsureSuccessStatusCode();
                    _acknowledged.Enqueue((order, pod));
                }
                catch (HttpRequestException failure)
                {
                    _failed.Enqueue($"{order} on {pod.Name}: {failure.Message}");
                }
                catch (OperationCanceledException)
                {
                    return;
                }
            }

            await Task.Delay(100, CancellationToken.None);
        }
    }
}
