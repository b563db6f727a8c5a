using System.Collections.Concurrent;
using System.Diagnostics;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using RaftOrleans.Grains.Tests.Providers;
using RaftOrleans.Testing;

namespace RaftOrleans.Grains.Tests.Telemetry;

/// <summary>A listener hears the whole process, so no other test may run meanwhile.</summary>
[CollectionDefinition(nameof(IdleTraceTests), DisableParallelization = true)]
[Collection(nameof(IdleTraceTests))]
[Tier(Tier.Long)]
public sealed class IdleTraceTests
{
    private static readonly ActivitySource Requests = new(nameof(IdleTraceTests));

    private readonly ConcurrentQueue<Activity> _recorded = new();
    private readonly SkippingTime _time = new();

    [Fact]
    public Task An_idle_silo_records_no_span_and_follows_a_request() => CheckAsync(silos: 1, quietFor: TimeSpan.FromMilliseconds(700));

    /// <remarks>The time covers a period of Orleans' probes, which do not follow the clock of the grains.</remarks>
    [Fact]
    public Task An_idle_cluster_records_no_span_and_follows_a_request() => CheckAsync(silos: 3, quietFor: TimeSpan.FromSeconds(6));

    private async Task CheckAsync(int silos, TimeSpan quietFor)
    {
        using ActivityListener listener = new()
        {
            // The runtime reports new connections, and silos on a stalled machine connect again.
            ShouldListenTo = static source => !source.Name.StartsWith("Experimental.System.Net.", StringComparison.Ordinal),
            Sample = static (ref ActivityCreationOptions<ActivityContext> _) => ActivitySamplingResult.AllDataAndRecorded,
            ActivityStopped = span =>
            {
                // Orleans traces the probes and the load of its silos with or without this library.
                if (span.Recorded && !span.OperationName.StartsWith("IMembershipService/", StringComparison.Ordinal)
                    && span.GetTagItem("orleans.rpc.target_id")?.ToString()?.StartsWith("sys.svc.load-publisher/", StringComparison.Ordinal) != true)
                {
                    _recorded.Enqueue(span);
                }
            },
        };
        ActivitySource.AddActivityListener(listener);
        await using FoundedCluster cluster = new(
            silos, TestPorts.Take, ("Orleans:GrainStorage:Default:ProviderType", "Raft"), ("Orleans:GrainStorage:Default:Groups", "1"),
            ("Orleans:GrainDirectory:Default:ProviderType", "Raft"), ("Orleans:Reminders:ProviderType", "Raft"));
        cluster.Application = host => host.UseOrleans(orleans => _time.AddTo(orleans.AddActivityPropagation().Services));
        int[] all = [.. Enumerable.Range(0, silos)];
        await cluster.StartAsync(all);

        // The first request starts timers and loops, which must not continue its trace.
        await FollowRequestAsync(cluster[0]);
        await UntilQuietAsync(Array.ConvertAll(all, silo => cluster[silo]), quietFor);
        await FollowRequestAsync(cluster[silos - 1]);
    }

    private async Task FollowRequestAsync(IHost host)
    {
        using Activity request = Requests.StartActivity("request")!;
        await host.Get<IGrainFactory>().GetGrain<INotebook>("traced").WriteAsync("line");

        Activity[] trace = [.. _recorded.Where(activity => activity.TraceId == request.TraceId)];
        Assert.Contains(trace, static activity => activity.Kind == ActivityKind.Server && activity.OperationName.Contains("Notebook", StringComparison.Ordinal));
        Assert.Contains(trace, static activity => activity.OperationName == RaftActivities.Commit);
    }

    /// <summary>The start of a cluster has spans, and its end is not known. Periodic spans never leave a gap.</summary>
    private async Task UntilQuietAsync(IHost[] hosts, TimeSpan quietFor)
    {
        using CancellationTokenSource late = new(TestGroup.Patience + (3 * quietFor));
        string[] last = [];
        bool isNew = true;
        for (long since = Stopwatch.GetTimestamp(); Stopwatch.GetElapsedTime(since) < quietFor;)
        {
            Assert.False(late.IsCancellationRequested, $"the cluster keeps recording spans, lately {string.Join(", ", last)}");
            _recorded.Clear();

            // Each quiet time includes a period of the keeper and of the metrics.
            _time.Skip(isNew ? TimeSpan.FromSeconds(30) : TimeSpan.Zero);
            await Task.WhenAll(hosts.Select(static host => host.Get<HealthCheckService>().CheckHealthAsync()).Append(Task.Delay(100)));
            isNew = !_recorded.IsEmpty;
            if (isNew)
            {
                since = Stopwatch.GetTimestamp();
                last = [.. _recorded.Select(static activity => $"{activity.Source.Name} {activity.OperationName}").Concat(last).Distinct().Take(10)];
            }
        }
    }
}
