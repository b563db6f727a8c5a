using Microsoft.Extensions.DependencyInjection;
using RaftOrleans.Testing;
using Xunit.Abstractions;

namespace RaftOrleans.Grains.Tests.EndToEnd.Majority;

/// <summary>The eighth guarantee while two random faults are in force.</summary>
/// <remarks><c>RAFT_LONG_TESTS=all</c> tries every pair of kinds. Otherwise the seed draws some.</remarks>
[Tier(Tier.Long)]
public sealed class FaultPairTests(ITestOutputHelper output)
{
    private static readonly RaftTestFaults[] Kinds = [.. Enum.GetValues<RaftTestFaults>().Where(static kind => int.IsPow2((int)kind))];

    public static TheoryData<int, RaftTestFaults, RaftTestFaults> Pairs()
    {
        // A round never has two joins or two wipes.
        (int Silos, RaftTestFaults One, RaftTestFaults Other)[] all =
        [
            .. from silos in (int[])[3, 5]
               from one in Kinds
               from other in Kinds
               where one < other || (one == other && one is not (RaftTestFaults.Join or RaftTestFaults.Wipe))
               select (silos, one, other),
        ];
        new Random(LongTests.Seed).Shuffle(all);
        TheoryData<int, RaftTestFaults, RaftTestFaults> pairs = [];
        all.Take(LongTests.Count(4, 20, all.Length)).ToList().ForEach(pair => pairs.Add(pair.Silos, pair.One, pair.Other));
        return pairs;
    }

    [Theory]
    [MemberData(nameof(Pairs))]
    public async Task A_connected_majority_serves_on_its_silos(int count, RaftTestFaults one, RaftTestFaults other)
    {
        await using RaftTestSilos silos = await RaftTestSilos.StartAsync(count, DirectCalls.AddTo);
        await silos.WaitUntilHealthyAsync();

        // No node moves, so the homes stay true.
        await silos[0].Services.GetRequiredService<IRaftCluster>().SetMaintenanceAsync(isOn: true);
        Dictionary<string, RaftTestSilo[]> homes = [];
        foreach (string group in DirectCalls.GroupsOf(silos[0]))
        {
            homes[group] = [.. (await silos.Group(group).GetStatusAsync()).Nodes.Select(silos.SiloOf)];
        }

        List<(PlannedSiloFault Fault, Task Done)> injected = [];
        foreach (PlannedSiloFault fault in Draw(count, one, other))
        {
            output.WriteLine($"{fault.Code} await Task.Delay({fault.Milliseconds});");
            injected.Add((fault, fault.Inject(silos)));
            injected[^1].Done.Ignore();
            await Task.Delay(fault.Milliseconds);
        }

        // The nodes of a silo count once it has started, so the groups are tried before and after that.
        await RequireServiceAsync(silos, homes);
        await Task.WhenAll(injected.Where(fault => CanComplete(silos, fault.Fault)).Select(static fault => fault.Done));
        await RequireServiceAsync(silos, homes);
    }

    private static PlannedSiloFault[] Draw(int silos, RaftTestFaults one, RaftTestFaults other) => Enumerable
        .Range(((int)one * 1_000) + (int)other, 1_000)
        .Select(seed => new Testing.SiloFaultPlan(seed, silos, one | other).DrawRound())
        .First(round => round.Select(static fault => fault.Kind).Order().SequenceEqual([one, other]));

    /// <summary>Orleans admits a silo only if it reaches all others, and a majority of the founders must run.</summary>
    private static bool CanComplete(RaftTestSilos silos, PlannedSiloFault fault) =>
        fault.Kind is RaftTestFaults.Restart or RaftTestFaults.Join
        && (fault.Silos is [var restarted] ? restarted : silos.Count - 1) is var starting
        && silos.All(silo => silos.Hosts.Network.AreLinked(starting, silo.Number));

    private static bool IsInMajority(RaftTestSilos silos, RaftTestSilo silo, RaftTestSilo[] homes) =>
        silo.IsRunning && homes.Count(home => home.IsRunning && silos.Hosts.Network.AreLinked(silo.Number, home.Number)) > homes.Length / 2;

    private async Task RequireServiceAsync(RaftTestSilos silos, Dictionary<string, RaftTestSilo[]> homes)
    {
        (string Group, RaftTestSilo Silo)[] owed =
            [.. from one in homes from silo in one.Value where IsInMajority(silos, silo, one.Value) select (one.Key, silo)];
        output.WriteLine($"{owed.Length} nodes are in a connected majority");
        await Task.WhenAll(owed.Select(async node =>
        {
            try
            {
                await DirectCalls.WriteAndReadAsync(node.Silo, node.Group).WaitAsync(node.Silo.Process!.Killed);
            }
            catch (Exception failure)
            {
                // Orleans may have declared a silo dead meanwhile.
                Assert.False(
                    IsInMajority(silos, node.Silo, homes[node.Group]),
                    $"{node.Group} on {node.Silo.Name}: {failure}\n{silos.Hosts.Describe()}");
            }
        }));
    }
}
