using System.Text.Json;
using RaftOrleans.Consensus;
using RaftOrleans.Lab;
using RaftOrleans.Web;

namespace RaftOrleans.Client.Tests;

/// <summary>Follows every kind of fault from the console to a grain, into the status and into a saved scenario.</summary>
[Collection(nameof(GrainHost))]
[Tier(Tier.Gate)]
public sealed class FaultKindsTests(GrainHost host)
{
    private static readonly Type[] Kinds =
        Array.FindAll(typeof(Fault).Assembly.GetTypes(), static type => type.IsSubclassOf(typeof(Fault)) && !type.IsAbstract);

    /// <summary>Commands that end with the fault. Three kinds exist only in scenarios.</summary>
    private static readonly Dictionary<string, string?> Commands = new(StringComparer.Ordinal)
    {
        ["Crash"] = "crash n2",
        ["Restart"] = "restart n2",
        ["Pause"] = "pause n2",
        ["Resume"] = "pause n2; resume n2",
        ["Wipe"] = "wipe n2",
        ["StepDown"] = "force n1 follower",
        ["Campaign"] = "force n2 candidate",
        ["Duplicate"] = null,
        ["LoseRecords"] = null,
        ["Work"] = null,
        ["Slow"] = "slow n2 --step 1ms",
        ["Disk"] = "disk n2 --latency 1ms",
        ["Clock"] = "clock n2 --drift 1%",
        ["Partition"] = "partition n1,n3 n2",
        ["Shape"] = "partition --shape bridge --around n1",
        ["Isolate"] = "isolate n2",
        ["Heal"] = "heal",
        ["Cut"] = "cut n1 n2 --one-way --messages AppendEntries",
        ["Clog"] = "clog n1 n2 --one-way --messages Heartbeat",
        ["Release"] = "clog n1 n2; release n1 n2 --one-way --messages Entries",
        ["Disturb"] = "link n1 n2 --drop 10% --messages AER",
        ["Mend"] = "cut n1 n2; mend n1 n2 --one-way --messages PreVote",
    };

    public static TheoryData<string> Names => [.. Kinds.Select(static kind => kind.Name)];

    [Theory]
    [MemberData(nameof(Names))]
    public async Task A_fault_has_all_its_places(string kind)
    {
        Assert.True(Commands.TryGetValue(kind, out string? commands), $"give {kind} a command in this test");
        Assert.True(
            JsonSerializerOptions.Default.GetTypeInfo<Fault>().PolymorphismOptions!.DerivedTypes
                .Any(one => one.DerivedType.Name == kind),
            $"{kind} cannot travel between silos; give it a [JsonDerivedType] in its file");
        if (commands is null)
        {
            return;
        }

        ILabGroup group = await host.NewGroupAsync();
        Exception? refusal = await Record.ExceptionAsync(() => host.DoAsync(group, commands));
        Assert.True(refusal is null, $"{kind} needs a command of the console, and a route in ControlRoutes.cs: {refusal?.Message}");
        Fault fault = await LastFaultAsync(group);
        Assert.Equal(kind, fault.GetType().Name);
        Assert.Equal(JsonSerializer.Serialize(fault), JsonSerializer.Serialize(Copy(fault)));

        await (fault is MachineFault machine ? CheckStatusAsync(group, machine) : Task.CompletedTask);
        await CheckSavedAsync(group, fault);
        await host.Lab.DeleteGroupAsync(group.Name);
    }

    private static T Copy<T>(T value) => JsonSerializer.Deserialize<T>(JsonSerializer.Serialize(value))!;

    private static async Task<Fault> LastFaultAsync(ILabGroup group) =>
        (await ((IJournalOwner)group).ReadJournalAsync(CancellationToken.None)).Actions.Last(static one => one.Fault is not null).Fault!;

    private static async Task CheckStatusAsync(ILabGroup group, MachineFault fault)
    {
        NodeStatus faulty = fault.ApplyTo(new NodeStatus { Id = fault.Node, Health = NodeHealth.Running });
        Assert.True(Shows(faulty), "add it to MachineFault.InForce");
        Assert.True(Shows(Copy(faulty)), "its property of NodeStatus needs [JsonInclude]");
        Assert.True(Shows((await group.GetStatusAsync()).Node(fault.Node)), "add it to NodeFaults in FaultPlan.cs, in both directions");
        Assert.True(
            StatusTable.FaultsOf(NodeRow.From(faulty, Membership.None, TimeSpan.Zero)).Length > 0,
            "`raft status` lacks it; add it to NodeRow in Groups.cs, and to StatusTable.FaultsOf");

        bool Shows(NodeStatus node) => MachineFault.InForce(node).Contains(fault);
    }

    /// <summary>The saved scenario must inject the same fault in the simulator.</summary>
    private async Task CheckSavedAsync(ILabGroup group, Fault fault)
    {
        using TemporaryDirectory directory = new();
        string file = Path.Combine(directory.Path, "saved.yaml");
        Exception? refusal = await Record.ExceptionAsync(() => host.DoAsync(group, $"scenario save '{file}'"));
        Assert.True(refusal is null, $"'{fault.Step.Key}' needs a step in MachineSteps.cs or ScenarioGrammar.cs: {refusal?.Message}");

        SimulatedLab.Run(new SimulatedLabOptions(), async simulator =>
        {
            ScenarioResult result = await ScenarioRunner.RunAsync(
                simulator, ScenarioFile.Load(file), new() { Group = "replay", KeepGroup = true, RecordsAll = true });
            Assert.Equal(fault.Step.Fields, (await LastFaultAsync(simulator.Group("replay"))).Step.Fields);
            Assert.True(fault is not MachineFault || result.Trace.Any(static step => step.IsFaulty == true), "a report needs its Trace");
        });
    }
}
