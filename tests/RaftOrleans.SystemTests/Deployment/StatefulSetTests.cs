using System.Diagnostics;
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
    private readonly Customers _customers = new();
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
            ordering = _customers.OrderAsync(() => _pods, stop.Token);
            await ServesAsync(first);

            // The controller replaces the next pod as soon as the previous one is ready.
            for (int ordinal = _pods.Length - 1; ordinal >= 0; ordinal--)
            {
                await _pods[ordinal].DeleteAsync().WaitAsync(Deadline);
                Pod pod = Create(ordinal, network);
                await UntilAsync(() => pod.IsReady, $"{pod.Name} is ready", _pods);
            }

            await ServesAsync(_pods);
            Assert.Empty(_customers.Failed);

            await LoseOnePodAndRestartAnotherAsync(network);

            await stop.CancelAsync();
            await ordering;
            await _customers.AssertNoOrderIsLostAsync(_pods);
            output.WriteLine(
                $"{_customers.Acknowledged.Count} orders were acknowledged; {_customers.Failed.Count} failed while pods were lost");
        }
        finally
        {
            await stop.CancelAsync();
            await ordering;
            await Task.WhenAll(_created.Select(static pod => pod.DisposeAsync().AsTask()));
        }
    }

    [NetworkNamespaceFact]
    public async Task A_signal_ends_the_wait_of_a_pod_that_is_needed()
    {
        using ContainerNetwork network = new();
        try
        {
            Pod[] pods = [.. Enumerable.Range(0, _set.Number("spec.replicas")).Select(ordinal => Create(ordinal, network))];
            await UntilAsync(() => pods.All(static pod => pod.IsReady), "all pods are ready", pods);
            await pods[0].DeleteAsync().WaitAsync(Deadline);

            Assert.Equal("this silo has begun to stop", await pods[1].InterruptHookAsync());
        }
        finally
        {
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
        int before = _customers.Acknowledged.Count;
        await UntilAsync(() => _customers.Acknowledged.Count >= before + 100, "the majority has lasted for 100 more orders", _pods[1..]);
        Assert.False(deleting.IsCompleted);

        Create(0, network);
        await deleting.WaitAsync(Deadline);
        Create(2, network);
        await ServesAsync(_pods);
    }

    private Pod Create(int ordinal, ContainerNetwork network)
    {
        _created.Add(_pods[ordinal] = new Pod(_set, ordinal, network, RepositoryTop.OutputOf("Shop")));
        return _pods[ordinal];
    }

    private Task ServesAsync(params Pod[] pods) => UntilAsync(
        () => pods.All(_customers.WereServedBy), $"{string.Join(", ", pods.Select(static pod => pod.Name))} took orders", pods);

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
}
