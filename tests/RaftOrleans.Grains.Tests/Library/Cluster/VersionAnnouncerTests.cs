using System.Collections.Concurrent;
using System.Diagnostics;
using Microsoft.Extensions.Hosting;
using RaftOrleans.Grains.Tests.Backup;
using RaftOrleans.Testing;

namespace RaftOrleans.Grains.Tests.Cluster;

[Tier(Tier.Gate)]
public sealed class VersionAnnouncerTests
{
    [Fact]
    public async Task A_silo_surveys_few_groups_at_a_time_while_their_controls_are_silent_and_all_of_them_afterwards()
    {
        const int groups = 150, atOnce = 16, secondsOfTurn = 5;
        ConcurrentDictionary<GrainId, bool> asked = new();
        TaskCompletionSource answers = new(TaskCreationOptions.RunContinuationsAsynchronously);
        await using FoundedCluster silo = new(founders: 0, TestPorts.Take);
        silo.Application = host =>
        {
            Enumerable.Range(0, groups).ToList().ForEach(number => host.Services.AddRaftGroup<BackedUpCluster.Sum>($"g{number}", nodes: 1));
            host.UseOrleans(orleans => orleans.AddOutgoingGrainCallFilter(async call =>
            {
                if (call.InterfaceMethod.DeclaringType == typeof(IControlGrain) && call.MethodName == nameof(IControlGrain.GetStatus))
                {
                    asked[call.TargetId] = true;
                    await answers.Task;
                }

                await call.Invoke();
            }));
        };
        Stopwatch running = Stopwatch.StartNew();
        await silo.StartAsync(0);
        await silo.UntilAsync(() => silo.Any.Get<SiloNodes>().LedGroups.Count == groups && !asked.IsEmpty, "all groups have leaders");

        Assert.InRange(asked.Count, 1, atOnce * (1 + (running.Elapsed.TotalSeconds / secondsOfTurn)));
        answers.SetResult();
        await silo.UntilAsync(() => asked.Count == groups, "all groups are surveyed");
    }
}
