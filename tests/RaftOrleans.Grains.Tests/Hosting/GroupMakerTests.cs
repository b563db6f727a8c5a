using Microsoft.Extensions.Hosting;
using RaftOrleans.Testing;

namespace RaftOrleans.Grains.Tests.Hosting;

[Tier(Tier.Gate)]
public sealed class GroupMakerTests
{
    [Fact]
    [Tier(Tier.Long)]
    public async Task A_silo_that_waits_for_others_does_not_keep_activating_the_control_of_a_missing_group()
    {
        int toControl = 0, toList = 0;
        await using FoundedCluster silos = new(founders: 1, TestPorts.Take, ("Raft:Silos", "2"));
        silos.Application = host => host.UseOrleans(silo => silo.AddOutgoingGrainCallFilter(call =>
        {
            Interlocked.Add(ref toControl, call.MethodName == nameof(IControlGrain.Describe) ? 1 : 0);
            Interlocked.Add(ref toList, call.MethodName == nameof(IGroupDirectoryGrain.GetLastingGroups) ? 1 : 0);
            return call.Invoke();
        })).Services.AddRaftCounter("visits");
        await silos.StartAsync(0);

        await silos.UntilAsync(() => toControl + toList >= 10, "the silo has looked for its group ten times");

        // It asks the control only if the record is slow, and one slow question is sent four times at most.
        Assert.InRange(toControl, 0, 4);
        await silos.StartAsync(1);
        await silos.UntilGroupsExistAsync();
    }
}
