using System.Collections.Concurrent;
using Microsoft.Extensions.Hosting;
using RaftOrleans.Consensus;
using RaftOrleans.Lab;
using RaftOrleans.Lab.Contract;
using RaftOrleans.Testing;

namespace RaftOrleans.Grains.Tests.Cluster;

/// <summary>A group whose move to a new silo stalls, because that silo does not finish applying a command.</summary>
internal sealed class StalledMove
{
    private const string Group = "stalled";

    private readonly ConcurrentDictionary<string, TallyFaults> _faults = new(StringComparer.Ordinal);

    public void AddTo(HostApplicationBuilder host)
    {
        TallyFaults faults = FaultsOf(host.Configuration["Raft:Name"]!);
        host.Services.AddRaftStateMachine(new StateMachineDefinition { Name = Group, Summary = "Adds.", Create = () => new Tally(faults) });
        host.Services.AddServedGroup(new GroupSpecification { Name = Group, StateMachine = Group, Options = LibraryDefaults.Options });
    }

    /// <summary>Drains a silo to a new one, and lets another node fail while the move waits.</summary>
    public async Task AssertGivesWayAsync(KeptApplication application, int drained, int fresh)
    {
        IRaftGroup group = application.Any.Get<IRaftGroups>().Group(Group);
        await AddAsync(group);
        TaskCompletionSource released = new();
        FaultsOf(FoundedCluster.NameOf(fresh)).Applying = _ => released.Task.Wait();
        try
        {
            await application.StartAsync(fresh);
            await application.CommandAsync(cluster => cluster.DrainAsync(FoundedCluster.NameOf(drained)));
            ClusterReport waiting = await application.UntilAsync(
                static report => report.Summary.Contains($"a move in group '{Group}' waits for n", StringComparison.Ordinal)
                    && report.Summary.Contains("to catch up", StringComparison.Ordinal) && report.Repairs is [{ Group: Group }],
                "health names the stalled move");

            NodeRepair move = waiting.Repairs[0];
            NodeStatus wrong = (await Repeated.UntilAsync(() => group.GetStatusAsync(), static status => status.Nodes.All(static node => node.Silo is not null)))
                .Nodes.First(node => node.Silo != move.From && node.Silo != move.To);
            TallyFaults faults = FaultsOf(wrong.Silo!);
            int applied = 0;
            faults.Applying = _ => faults.Drift = applied++ == 0 ? 100 : 0;
            await AddAsync(group);

            await application.UntilAsync(
                async () => GroupMembers.Of((await group.GetStatusAsync()).Nodes) is var members
                    && members.IsVoter(wrong.Id.NextIncarnation()) && members.IsVoter(move.Node),
                "the node whose copy differs is replaced before the move ends");
        }
        finally
        {
            released.SetResult();
        }
    }

    private static async Task AddAsync(IRaftGroup group) =>
        await Repeated.UntilAsync(() => group.ProposeAsync("add"u8.ToArray(), within: TestGroup.Patience), static answer => answer.Outcome == ProposalOutcome.Applied);

    private TallyFaults FaultsOf(string silo) => _faults.GetOrAdd(silo, static _ => new TallyFaults());
}
