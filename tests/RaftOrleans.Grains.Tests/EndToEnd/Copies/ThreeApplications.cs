using Microsoft.Extensions.Hosting;
using RaftOrleans.Lab;
using RaftOrleans.Lab.Contract;
using RaftOrleans.Testing;

namespace RaftOrleans.Grains.Tests.Copies;

/// <summary>Three founding silos of an application with files. Each has groups of <see cref="Tally"/> with faults of its own.</summary>
internal sealed class ThreeApplications() : FoundedCluster(founders: 3, TestPorts.Take)
{
    private static readonly string[] Tallies = ["drifting", "asked", "unwritten", "versioned", "poisoned"];

    private readonly Dictionary<(int Silo, string Group), TallyFaults> _faults =
        Tallies.SelectMany(static group => Enumerable.Range(0, 3).Select(silo => (silo, group))).ToDictionary(static key => key, static _ => new TallyFaults());

    public IRaftGroup Group(string name) => Any.Get<IRaftGroups>().Group(name);

    public TallyFaults Faults(int silo, string group) => _faults[(silo, group)];

    public async Task<NodeStatus> NodeOnAsync(int silo, string group) => (await Group(group).GetStatusAsync()).Nodes.Single(node => node.Silo == NameOf(silo));

    /// <summary>Starts the node of a silo from its disk, as a start of the silo does.</summary>
    public async Task RestartAsync(int silo, string group) =>
        await Any.Get<IGrainFactory>().GetNode(group, (await NodeOnAsync(silo, group)).Id).Restart();

    protected override void Configure(HostApplicationBuilder builder, int silo)
    {
        base.Configure(builder, silo);
        builder.Services.AddRaftGroup<Stamps>("stamps");
        foreach (string group in Tallies)
        {
            builder.Services.AddRaftStateMachine(new StateMachineDefinition { Name = group, Summary = "Adds.", Create = () => new Tally(Faults(silo, group)) });
            builder.Services.AddServedGroup(new GroupSpecification { Name = group, StateMachine = group, Options = LibraryDefaults.Options });
        }
    }
}

/// <summary>A fixture must be public.</summary>
public sealed class SharedApplications : IAsyncLifetime
{
    internal ThreeApplications Silos { get; } = new();

    public async Task InitializeAsync()
    {
        await Silos.StartAsync(0, 1, 2);
        await Silos.UntilGroupsExistAsync();
    }

    public async Task DisposeAsync() => await Silos.DisposeAsync();
}

public sealed record Stamp : ICommand<int>;

public sealed class Stamps : IApply<Stamp, int>
{
    public int Count { get; set; }

    public DateTime Last { get; set; }

    public int Apply(Stamp command, long index)
    {
        Last = DateTime.UtcNow;
        return ++Count;
    }
}
