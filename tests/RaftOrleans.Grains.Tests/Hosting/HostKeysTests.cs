using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
using RaftOrleans.Consensus;
using RaftOrleans.Grains.Tests.Typed;
using RaftOrleans.Lab;

namespace RaftOrleans.Grains.Tests.Hosting;

/// <summary>An application takes the keys of <c>raft-silo</c>, too.</summary>
[Tier(Tier.Gate)]
public sealed class HostKeysTests
{
    [Theory]
    [InlineData("Raft:LostAfter=6s", 2_000, 3)]
    [InlineData("Raft:LostAfter=00:00:06", 2_000, 3)]
    [InlineData("Cluster:ProbeTimeout=00:00:04 Cluster:MissedProbes=5", 4_000, 5)]
    [InlineData("Cluster:MissedProbes=6", 5_000, 6)]
    [InlineData("Cluster:ProbeTimeout=4s Cluster:MissedProbes=6 Raft:LostAfter=6s", 1_000, 6)]
    public void Both_kinds_of_keys_set_the_probes(string keys, int milliseconds, int missed)
    {
        using IHost host = Build(keys);

        ClusterMembershipOptions membership = host.Get<IOptions<ClusterMembershipOptions>>().Value;
        Assert.Equal((TimeSpan.FromMilliseconds(milliseconds), missed), (membership.ProbeTimeout, membership.NumMissedProbesLimit));
        Assert.Equal((membership.ProbeTimeout, membership.ProbeTimeout), (membership.MinProbeTimeout, membership.MaxProbeTimeout));
    }

    [Theory]
    [InlineData("Storage:Provider=File Storage:Path=host", "host")]
    [InlineData("Storage:Provider=File Storage:Path=host Raft:Data=library", "library")]
    [InlineData("Storage:Provider=Memory Storage:Path=host", null)]
    [InlineData("Storage:Provider=S3 Storage:Path=uploads", null)]
    [InlineData("Storage:Path=uploads", null)]
    public void The_section_Storage_names_the_data_only_as_the_host_writes_it(string keys, string? data) =>
        Assert.Equal(data, new RaftSiloKeys(Builder(keys).Configuration, []).Read().Data);

    [Fact]
    public void The_cluster_and_its_storage_can_be_described_as_to_the_host()
    {
        using IHost host = Build("Cluster:Silos=5 Cluster:Placement=home Storage:Provider=Grain:disks");

        RaftGrainsOptions options = host.Get<IOptions<RaftGrainsOptions>>().Value;
        Assert.Equal((5, NodePlacement.Home, "disks"), (options.Silos, options.Placement, options.StorageProvider));
    }

    [Fact]
    public async Task Options_of_nodes_replace_the_defaults_and_leave_what_the_code_has_chosen()
    {
        HostApplicationBuilder builder = Builder(
            "Raft:ElectionTimeoutMax=00:00:02 Raft:HeartbeatInterval=70ms Raft:SnapshotEntries=77 Raft:PreVote=false"
            + " Orleans:Reminders:ProviderType=Raft Orleans:Reminders:Timeout=45s");
        builder.AddRaftSilo();
        builder.Services.AddRaftGroup<Hall>("usual", nodes: 1).AddRaftGroup<Hall>(new GroupSpecification { Name = "chosen", Nodes = 1 });
        using IHost host = builder.Build();
        await host.StartAsync();

        RaftOptions expected = LibraryDefaults.Options with
        {
            ElectionTimeoutMax = TimeSpan.FromSeconds(2),
            HeartbeatInterval = TimeSpan.FromMilliseconds(70),
            SnapshotEntries = 77,
            PreVote = false,
            StopWhenCopiesDiffer = true,
        };
        Assert.Equal(expected, await OptionsOfAsync("usual"));
        Assert.Equal(expected with { MaxCommandBytes = 16 << 20 }, await OptionsOfAsync("orleans-reminders"));
        Assert.Equal(RaftOptions.Default with { StopWhenCopiesDiffer = true }, await OptionsOfAsync("chosen"));
        await host.StopAsync();

        async Task<RaftOptions> OptionsOfAsync(string group)
        {
            await host.Get<StartStages>().WhenCreated(group).WaitAsync(TestGroup.Patience);
            return await host.Get<IRaftGroups>().Group(group).GetOptionsAsync();
        }
    }

    [Theory]
    [InlineData("Raft:LostAfter=5", "Raft:LostAfter is '5'; it must be a time such as 5s or 00:00:05")]
    [InlineData("Raft:ElectionTimeoutMin=300", "Raft:ElectionTimeoutMin is '300'; it must be a number with a unit")]
    [InlineData("Raft:ElectionTimeoutMin=2s", "Raft:ElectionTimeoutMax is 1000 ms; it must be ElectionTimeoutMin (2000 ms) to 1 h")]
    [InlineData("Raft:SnapshotEntries=many", "Raft:SnapshotEntries is 'many'; it must be a whole number")]
    [InlineData("Raft:ElectonTimeoutMin=1s", "did you mean Raft:ElectionTimeoutMin?")]
    [InlineData("Cluster:ProbeTimeout=2h", "Cluster:ProbeTimeout is '2h'; it must be 100ms to 1m")]
    [InlineData("Storage:Fsync=Often", "Storage:Fsync is 'Often'; it must be Batch")]
    public void A_wrong_value_is_named_by_its_key(string keys, string message) =>
        Assert.Contains(message, Assert.Throws<OrleansConfigurationException>(() => Build(keys)).Message, StringComparison.Ordinal);

    private static HostApplicationBuilder Builder(string keys) => TestApplication.Lone(
        [.. keys.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(static key => key.Split('=')).Select(static pair => (pair[0], pair[1]))]);

    private static IHost Build(string keys)
    {
        HostApplicationBuilder builder = Builder(keys);
        builder.AddRaftSilo();
        return builder.Build();
    }
}
