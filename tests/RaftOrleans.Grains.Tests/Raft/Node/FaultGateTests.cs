using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RaftOrleans.Consensus;
using RaftOrleans.Lab;
using RaftOrleans.Simulation;

namespace RaftOrleans.Grains.Tests.Labs;

/// <summary>The silo of an application refuses the faults of the laboratory, and allows what operators need.</summary>
public sealed class FaultGateTests
{
    private static readonly NodeId One = NodeId.Of(1);
    private static readonly NodeId Two = NodeId.Of(2);
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    [Fact]
    [Tier(Tier.Gate)]
    public async Task A_silo_in_production_refuses_each_fault_and_allows_operations()
    {
        HostApplicationBuilder builder = TestApplication.Lone();
        builder.AddRaftSilo();
        builder.Services.AddRaftCounter("sold");
        using IHost host = builder.Build();
        await host.StartAsync();
        await host.Get<IRaftCounter>().AddAsync(1);
        await using OrleansLab lab = ActivatorUtilities.CreateInstance<OrleansLab>(host.Services);
        ILabGroup group = lab.Group("sold");
        GroupSpecification varied = new() { Name = "varied", Options = new Unchanged().ApplyTo(RaftOptions.Default) };

        foreach (Func<Task> fault in FaultsOf(group).Concat(ExperimentsOf(lab)).Append(() => lab.CreateGroupAsync(varied)))
        {
            LabException refusal = await Assert.ThrowsAsync<LabException>(fault);
            Assert.Equal(LabFailure.Unsupported, refusal.Reason);
            Assert.Contains("Raft:AllowFaults=true", refusal.Message, StringComparison.Ordinal);
        }

        Assert.All((await group.GetStatusAsync()).Nodes, static node => Assert.Equal(NodeHealth.Running, node.Health));
        await Task.WhenAll(
            group.HealAsync(), group.MendAsync(One, Two), group.ReleaseAsync(One, Two), group.SetLinkAsync(One, Two, LinkFaults.None),
            group.SetDiskAsync(One, DiskFaults.None), group.SetClockAsync(One, ClockFaults.None), group.SlowAsync(One, TimeSpan.Zero));
        await ((IFaultGroup)group).InjectAsync(new([new LinkFault.Mend(new(One, Two, OneWay: true, MessageTypes.Entries))]), default);
        await lab.HoldOf("sold").ResumeAsync();
        Assert.False((await lab.HoldOf("sold").GetStatusAsync()).IsPaused);
        NodeId follower = await TestGroup.Of(lab, "sold").FollowerAsync();
        await group.TakeSnapshotAsync(follower);
        await group.RestartAsync(follower);
        NodeId next = await ReplacedNode.ReplaceAsync(lab, group, follower, TestGroup.Patience);
        await group.TransferLeadershipAsync(next, TestGroup.Patience);
        Assert.Equal(2, await host.Get<IRaftCounter>().AddAsync(1));
        await host.StopAsync();
    }

    [Theory]
    [InlineData("silo", "Development", null, true)]
    [InlineData("silo", "Development", "false", false)]
    [InlineData("silo", "Production", "true", true)]
    [InlineData("silo lab", "Production", null, false)]
    [InlineData("provider", "Production", null, false)]
    [InlineData("provider", "Production", "true", true)]
    [InlineData("provider", "Development", null, true)]
    [InlineData("provider lab", "Production", null, true)]
    public void The_setting_and_the_environment_decide(string calls, string environment, string? setting, bool allows)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(new() { EnvironmentName = environment });
        builder.Configuration["Raft:AllowFaults"] = setting;
        foreach (string call in calls.Split(' '))
        {
            _ = call == "silo" ? builder.AddRaftSilo() : builder.UseOrleans(silo => _ = call == "lab" ? silo.AddRaftGrains() : silo.UseRaftReminders());
        }

        using IHost host = builder.Build();

        Assert.Equal(allows, Record.Exception(() => host.Get<FaultGate>().Require("crash a node")) is null);
    }

    private static Func<Task>[] ExperimentsOf(OrleansLab lab) =>
    [
        () => lab.HoldOf("sold").PauseAsync(),
        () => lab.HoldOf("sold").StepAsync(),
        () => lab.HoldOf("sold").FireAsync("sold", One),
        () => lab.Group("sold").SetLinkAsync(One, Two, new LinkFaults(Drop: 1) { Messages = MessageTypes.Entries }),
        () => lab.CreateGroupAsync(new GroupSpecification { Name = "bug", BrokenRule = "2", ExactSeed = 1 }),
    ];

    private static Func<Task>[] FaultsOf(ILabGroup group) =>
    [
        () => group.CrashAsync(One),
        () => group.PauseAsync(One),
        () => group.WipeAsync(One),
        () => group.LoseRecordsAsync(One),
        () => group.DuplicateAsync(One),
        () => group.StepDownAsync(One),
        () => group.CampaignAsync(One),
        () => group.SendRawAsync(new RequestVote(NodeId.Outside(1), One, 99, Two, LogPosition.Start, isPreVote: false, isForced: true)),
        () => group.PartitionAsync([[One], [Two]]),
        () => group.PartitionAsync(default(PartitionShape)),
        () => group.CutAsync(One, Two),
        () => group.ClogAsync(One, Two),
        () => group.SetLinkAsync(One, Two, new LinkFaults(Drop: 1)),
        () => group.SetDiskAsync(One, new DiskFaults(Corrupt: true)),
        () => group.SetClockAsync(One, new ClockFaults(Second)),
        () => group.SlowAsync(One, Second),
    ];

    private sealed class Unchanged : RaftVariant
    {
        public override string Name => "unchanged";
    }
}
