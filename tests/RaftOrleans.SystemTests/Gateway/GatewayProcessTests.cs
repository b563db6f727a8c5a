using System.Runtime.InteropServices;
using System.Runtime.Versioning;

namespace RaftOrleans.SystemTests;

/// <summary>What the console leaves on the machine while it serves its own API over a gateway, and afterwards.</summary>
[UnsupportedOSPlatform("windows")]
[Tier(Tier.Long)]
public sealed class GatewayProcessTests(SiloFixture silo) : IClassFixture<SiloFixture>
{
    private const string Listening = "0A";
    private const UnixFileMode OnlyOwner = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    [LinuxFact]
    public async Task The_console_opens_no_port_and_leaves_no_directory()
    {
        string group = await silo.NewGroupAsync();
        using TemporaryDirectory temporary = new();
        await using TestProcess console = Programs.StartConsole(
            $"events --follow --timeout 1m --gateway {silo.Gateway} --group {group} --cluster-id {SiloFixture.ClusterId} --service-id {SiloFixture.ServiceId}",
            ("TMPDIR", temporary.Path));
        await console.UntilAsync(
            () => console.HasExited || Directory.EnumerateFiles(temporary.Path, "api", SearchOption.AllDirectories).Any(), "the console serves its API");

        string own = Assert.Single(Directory.GetDirectories(temporary.Path, "raft-*"));
        Assert.Equal(OnlyOwner, File.GetUnixFileMode(own));
        Assert.Empty(ListeningSockets(console.Id));

        console.Signal(PosixSignal.SIGINT);
        Assert.Equal(0, await console.ExitAsync());
        Assert.Empty(Directory.GetDirectories(temporary.Path, "raft-*"));
    }

    /// <summary>The TCP sockets of a process that wait for connections: their numbers, which the kernel lists with their state.</summary>
    private static IEnumerable<string> ListeningSockets(int process)
    {
        HashSet<string> own =
        [
            .. new DirectoryInfo($"/proc/{process}/fd").EnumerateFiles().Select(static file => file.LinkTarget ?? "")
                .Where(static target => target.StartsWith("socket:[", StringComparison.Ordinal))
                .Select(static target => target["socket:[".Length..^1]),
        ];
        return from file in (string[])["tcp", "tcp6"]
               from line in File.ReadLines($"/proc/{process}/net/{file}").Skip(1)
               let fields = line.Split(' ', StringSplitOptions.RemoveEmptyEntries)
               where fields[3] == Listening && own.Contains(fields[9])
               select fields[1];
    }
}

/// <summary>A test that reads what the kernel of Linux tells of a process.</summary>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class LinuxFactAttribute : FactAttribute
{
    public LinuxFactAttribute() => Skip = OperatingSystem.IsLinux() ? null : "reads /proc, which only Linux has";
}
