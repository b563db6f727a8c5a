namespace RaftOrleans.SystemTests;

/// <summary>Clusters across network namespaces.</summary>
[Collection(Clusters.OnHosts)]
[Tier(Tier.Long)]
public class ThreeHostsTests
{
    [NetworkNamespaceFact]
    public Task Silos_on_three_hosts_share_nothing_and_lose_nothing() => RunAsync("samples/ThreeHosts/run.sh");

    [NetworkNamespaceFact]
    public Task A_host_that_is_cut_off_ends_its_grains_before_the_others_activate_them() => RunAsync("samples/Carts/split.sh");

    private static async Task RunAsync(string path)
    {
        await using TestProcess script = new([Path.Combine(RepositoryTop.Find(), path)]);

        Assert.True(await script.ExitAsync($"the end of {path}", TestProcess.Deadline * 5) == 0, script.Printed);
        Assert.EndsWith("== done", script.Output, StringComparison.Ordinal);
    }
}
