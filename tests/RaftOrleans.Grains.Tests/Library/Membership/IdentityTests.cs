using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans.Configuration;
using RaftOrleans.Grains.Tests.Typed;
using RaftOrleans.Testing;

namespace RaftOrleans.Grains.Tests.Silos;

/// <summary>Slips of an operator on real silos, each followed by the legitimate step that looks most like it.</summary>
[Tier(Tier.Gate)]
public sealed class IdentityTests
{
    [Fact]
    public async Task A_copy_at_another_address_is_refused_while_the_original_runs_and_starts_once_it_has_stopped()
    {
        await using FoundedCluster silos = await StartAsync(founders: 1);
        await silos.StopAsync();
        Copy(silos.DataOf(0), silos.DataOf(1));
        await silos.StartAsync(0);
        string seat = $"127.0.0.1:{TestPorts.Take(1)[0]}";
        (string, string)[] copy = [("Raft:Name", "silo-0"), ("Raft:Members", seat), ("Raft:Self", seat)];

        Assert.Matches($"is a copy of that of 'silo-0': the founding silo at {silos.Members} .*:{silos.PortOf(1)}", await RefusalAsync(silos, 1, copy));
        (string, string)[] forwarded = [("Raft:Name", "silo-0"), ("Raft:Self", silos.Members), ("Raft:Port", $"{silos.PortOf(0)}"), ("Raft:Listen", "127.0.0.2")];
        Assert.Contains("is a copy", await RefusalAsync(silos, 1, forwarded), StringComparison.Ordinal);
        await RequireSoldAsync(silos, 0);

        await silos.StopAsync();
        await silos.StartAsync(1, copy);
        await RequireSoldAsync(silos, 1);
    }

    [Fact]
    public async Task A_clone_of_one_of_three_founders_is_refused_and_all_three_restart_with_each_others_addresses()
    {
        await using FoundedCluster silos = new(founders: 3, TestPorts.Take) { Application = static host => host.Services.AddRaftGroup<Hall>("opera") };
        await silos.StartAsync(0, 1, 2);
        await silos[0].Get<IRaftGroup<Hall>>().SendAsync(new Reserve("A1", "eve"));
        await silos[2].Get<Admission>().Admitted;
        await silos.StopAsync(2);
        Copy(silos.DataOf(2), silos.DataOf(3));
        await silos.StartAsync(2);

        Assert.Contains($"the founding silo at {silos.SelfOf(2)}", await RefusalAsync(silos, 3, ("Raft:Name", "silo-2")), StringComparison.Ordinal);

        await silos.StopAsync();
        string members = $"{silos.SelfOf(1)},{silos.SelfOf(2)},{silos.SelfOf(0)}";
        await Task.WhenAll(Enumerable.Range(0, 3).Select(silo =>
            silos.StartAsync(silo, [("Raft:Members", members), ("Raft:Self", silos.SelfOf((silo + 1) % 3)), ("Raft:Port", $"{silos.PortOf((silo + 1) % 3)}")])));
        await RequireSoldAsync(silos, 2);
    }

    [Fact]
    public async Task A_copy_of_the_list_of_running_silos_is_refused_and_another_path_to_the_list_is_not()
    {
        using TemporaryDirectory shared = new();
        await using FoundedCluster silos = await StartAsync(founders: 0, ("Raft:Cluster", shared.At("list")));
        await silos.StartAsync(1);
        Copy(Path.Combine(shared.At("list"), "raft"), Path.Combine(shared.At("copy"), "raft"));
        Action<HostApplicationBuilder>? usual = silos.Application;
        silos.Application += static host => host.Services.Configure<ClusterMembershipOptions>(static quick => quick.IAmAliveTablePublishTimeout = TimeSpan.FromMilliseconds(100));

        Assert.Matches("is a copy: the silos 'silo-.' at .* still run", await RefusalAsync(silos, 2, ("Raft:Cluster", shared.At("copy")), ("Raft:LostAfter", "1s")));

        silos.Application = usual;
        await silos.StartAsync(2, [("Raft:Cluster", shared.At("list") + Path.DirectorySeparatorChar)]);
        await RequireSoldAsync(silos, 2);
    }

    [Fact]
    public async Task A_running_name_and_a_running_log_are_refused_and_files_take_only_a_new_name()
    {
        await using FoundedCluster silos = await StartAsync(founders: 1);
        await silos.StartAsync(1, 2);
        await silos.UntilAsync(async () => await KnowsLogAsync(1) && await KnowsLogAsync(2), "the cluster knows both logs");
        await Task.WhenAll(silos.StopAsync(1), silos.StopAsync(2));
        Copy(silos.DataOf(1), silos.DataOf(3));
        await silos.StartAsync(1);

        string[] refusals = await Task.WhenAll(RefusalAsync(silos, 3), RefusalAsync(silos, 4, ("Raft:Name", "silo-1")));
        Assert.Matches($"the data in .* belongs to the silo 'silo-1', which runs at 127.0.0.1:{silos.PortOf(1)}; this is 'silo-3'", refusals[0]);
        Assert.Contains("its name belongs to the silo 'silo-1'", refusals[1], StringComparison.Ordinal);

        await silos.StopAsync(1);
        Assert.Matches("belongs to the silo 'silo-1' .* but this is 'silo-2'", await RefusalAsync(silos, 1, ("Raft:Name", "silo-2")));
        await silos.StartAsync(1, [("Raft:Name", "renamed")]);
        await RequireSoldAsync(silos, 1);

        async Task<bool> KnowsLogAsync(int silo) =>
            (await silos[0].Get<FoundingGroup>().Documents.ReadAsync(FileDisks.NameOf(silos[silo].Get<WriteAheadLog>().Id))).Version != 0;
    }

    [Theory]
    [Tier(Tier.Long)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Another_cluster_ID_is_refused_until_all_silos_have_stopped(bool isOfReleasedVersion)
    {
        await using FoundedCluster silos = await StartAsync(founders: 1);
        if (isOfReleasedVersion)
        {
            GroupDocuments shared = silos[0].Get<FoundingGroup>().Documents;
            Assert.True(await shared.RemoveAsync(IdentityCheck.SharedName, (await shared.ReadAsync(IdentityCheck.SharedName)).Version));
        }

        Assert.Matches("its ClusterId is 'green', .* the cluster 'raft', whose silo 'silo-0' runs", await RefusalAsync(silos, 1, ("Orleans:ClusterId", "green")));

        await silos.StopAsync();
        await Task.WhenAll(silos.StartAsync(1, [("Orleans:ClusterId", "green")]), silos.StartAsync(0, [("Orleans:ClusterId", "green")]));
        await RequireSoldAsync(silos, 1);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public async Task A_silo_that_must_not_found_starts_only_with_its_volume(int founders)
    {
        await using FoundedCluster silos = await StartAsync(founders);
        await silos.StopAsync();
        (string, string) forbidden = ("Raft:AllowFounding", "false");

        Exception refusal = await Assert.ThrowsAsync<OrleansConfigurationException>(() => silos.StartAsync(0, [forbidden, ("Raft:Data", silos.PathOf("mount point"))]));

        Assert.Contains("it would found a new, empty cluster", refusal.Message, StringComparison.Ordinal);
        await silos.StartAsync(0, [forbidden]);
        await RequireSoldAsync(silos, 0);
    }

    [Fact]
    public async Task A_silo_without_its_members_is_refused_with_its_files_and_without_them()
    {
        await using FoundedCluster silos = await StartAsync(founders: 1);
        await silos.StopAsync();
        (string, string)[] forgotten = [("Raft:Members", ""), ("Raft:Self", "none")];

        Assert.Contains("neither Raft:Members nor Raft:Cluster", await RefusalAsync(silos, 0, forgotten), StringComparison.Ordinal);

        Assert.Contains("would run alone", await RefusalAsync(silos, 1, [.. forgotten, ("Raft:Silos", "")]), StringComparison.Ordinal);
    }

    private static async Task<FoundedCluster> StartAsync(int founders, params (string, string)[] settings)
    {
        FoundedCluster silos = new(founders, TestPorts.Take, [("Raft:Silos", "1"), .. settings])
        {
            Application = static host => host.Services.AddRaftGroup<Hall>("opera", nodes: 1),
        };
        await silos.StartAsync(0);
        await silos[0].Get<IRaftGroup<Hall>>().SendAsync(new Reserve("A1", "eve"));
        return silos;
    }

    private static async Task RequireSoldAsync(FoundedCluster silos, int silo) => Assert.Equal(["A1"], (await silos[silo].Get<IRaftGroup<Hall>>().AskAsync(new WhatIsSold())).Keys);

    /// <summary>Also checks that the refusal leaves the data of the silo as it was.</summary>
    private static async Task<string> RefusalAsync(FoundedCluster silos, int silo, params (string, string)[] settings)
    {
        string[] before = ContentOf(silos.DataOf(silo));
        Exception refusal = await Assert.ThrowsAsync<OrleansConfigurationException>(() => silos.StartAsync(silo, settings));
        Assert.Equal(before, ContentOf(silos.DataOf(silo)));
        return refusal.Message;
    }

    private static string[] ContentOf(string directory) => Directory.Exists(directory) && LogInspection.Of(directory) is var log
        ? [.. log.Documents.Select(static one => $"{one.Key} {Convert.ToHexString(one.Value.Span)}"), .. log.Nodes.Select(static node => $"{node.Name} {node.State!.HardState}")]
        : [];

    private static void Copy(string from, string to)
    {
        Directory.CreateDirectory(to);
        foreach (string file in Directory.GetFiles(from).Where(static file => Path.GetExtension(file) is not ("" or ".tmp")))
        {
            File.Copy(file, Path.Combine(to, Path.GetFileName(file)));
        }
    }
}
