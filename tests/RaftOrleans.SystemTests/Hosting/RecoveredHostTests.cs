using System.Runtime.InteropServices;

namespace RaftOrleans.SystemTests;

[Tier(Tier.Gate)]
public sealed class RecoveredHostTests : IDisposable
{
    private readonly TemporaryDirectory _data = new();

    public void Dispose() => _data.Dispose();

    [UnixFact]
    public async Task The_host_starts_with_its_data_after_the_recovery_of_a_damaged_log()
    {
        await using (TestProcess first = Programs.StartFree($"--data {_data.Path}"))
        {
            await first.ReadyAsync();
            await first.Client.WriteAsync("/api/set", new { key = "k", value = 42 });
            await first.Client.WriteAsync("/api/set", new { key = "later", value = "damaged here" });
            first.Signal(PosixSignal.SIGTERM);
            await first.ExitAsync();
        }

        string log = Path.Combine(_data.Path, "00000001.log");
        byte[] bytes = await File.ReadAllBytesAsync(log);
        bytes[bytes.AsSpan().IndexOf("damaged here"u8)] ^= 1;
        await File.WriteAllBytesAsync(log, bytes);
        await TestProcess.SucceedAsync(Programs.Command("RaftOrleans.Client", $"recover {_data.Path} --yes"));

        await using TestProcess recovered = Programs.StartFree($"--data {_data.Path}");
        await recovered.ReadyAsync();
        Assert.Equal(42, (await recovered.GetAsync("/api/get/k")).GetProperty("value").GetInt32());
    }

    [UnixFact]
    public async Task Without_its_shared_directory_the_host_restores_its_configured_groups_or_exits_with_2()
    {
        (string data, string shared) = (Path.Combine(_data.Path, "data"), Path.Combine(_data.Path, "shared"));
        string arguments = $"--data {data} --Raft:Cluster={shared} --Raft:Silos=1";
        await using (TestProcess first = Programs.StartFree(arguments))
        {
            await first.ReadyAsync();
            await first.Client.WriteAsync("/api/set", new { key = "k", value = 42 });
            await first.KillAsync();
        }

        Directory.Delete(shared, recursive: true);
        await TestProcess.SucceedAsync(Programs.Command("RaftOrleans.Client", $"recover {data} --yes"));
        await using (TestProcess refused = Programs.StartFree($"{arguments} --Groups:0:Name=other"))
        {
            Assert.Equal(2, await refused.ExitAsync());
            Assert.Contains("unknown: default; add them", refused.Errors, StringComparison.Ordinal);
        }

        await using TestProcess recovered = Programs.StartFree(arguments);
        await recovered.ReadyAsync();
        Assert.Equal(42, (await recovered.GetAsync("/api/get/k")).GetProperty("value").GetInt32());
    }
}
