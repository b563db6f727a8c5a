using System.Diagnostics;

namespace RaftOrleans.Silo.Tests;

/// <summary>Clusters across network namespaces.</summary>
public class ThreeHostsTests
{
    [NetworkNamespaceFact]
    [Trait("Long", "all")]
    public Task Silos_on_three_hosts_share_nothing_and_lose_nothing() => RunAsync("samples/ThreeHosts/run.sh");

    [NetworkNamespaceFact]
    [Trait("Long", "all")]
    public Task A_host_that_is_cut_off_ends_its_grains_before_the_others_activate_them() => RunAsync("samples/Carts/split.sh");

    private static async Task RunAsync(string path)
    {
        ProcessStartInfo start = new(Path.Combine(RepositoryTop.Find(), path)) { RedirectStandardOutput = true, UseShellExecute = false };
        using Process script = Process.Start(start)!;

        string output = await script.StandardOutput.ReadToEndAsync();
        await script.WaitForExitAsync();

        Assert.True(script.ExitCode == 0, output);
        Assert.EndsWith("== done\n", output, StringComparison.Ordinal);
    }
}
