using System.Diagnostics;

namespace RaftOrleans.SideBySide;

/// <summary>What many groups of three cost in one host with files. All calls go over HTTP.</summary>
internal static class GroupsTable
{
    private static readonly TimeSpan IdleTime = TimeSpan.FromSeconds(15);

    public static async Task WriteAsync(TextWriter output, Workspace workspace, string program, int groups)
    {
        using ProcessSet processes = new(workspace, "groups");
        using HostProcess host = new(processes, "host", program, "--data", Path.Combine(processes.Home, "data"));
        output.WriteLine($"| {groups:N0} groups of three | measured |\n|---|---:|");
        output.WriteLine($"| the empty host is ready | {await SecondsAsync(host.StartAsync):0.0} s |");
        output.WriteLine($"| groups created | {groups / await SecondsAsync(() => host.CreateGroupsAsync(groups)):N0} a second |");

        // The host has the group 'default', too.
        await host.UntilLeadersAsync(silos => silos[0].Asleep > groups);
        TimeSpan before = host.ProcessorTime;
        await Task.Delay(IdleTime);
        output.WriteLine($"| idle | {(host.ProcessorTime - before) / IdleTime:0.000} cores, {host.Megabytes:N0} MB |");

        List<double> writes = [];
        for (int group = 0; group < Math.Min(groups, 500); group++)
        {
            writes.Add(1_000 * await SecondsAsync(() => host.SetAsync(group, 1)));
            await Task.Delay(5);
        }

        writes.Sort();
        output.WriteLine($"| a write to a sleeping group, median and 99th percentile | {writes[writes.Count / 2]:0.0} and {writes[writes.Count * 99 / 100]:0.0} ms |");
        foreach (string path in (string[])["/api/groups?limit=100", "/api/groups", "/metrics"])
        {
            output.WriteLine($"| `GET {path}` | {await SecondsAsync(() => host.Http.GetByteArrayAsync(path)):0.00} s |");
        }

        host.Kill();
        double restart = await SecondsAsync(host.StartAsync) + await SecondsAsync(() => host.UntilLeadersAsync(silos => silos[0].All > groups));
        output.WriteLine($"| all led again after `kill -9`, the start of the process included | {restart:0.0} s |");
    }

    private static async Task<double> SecondsAsync(Func<Task> work)
    {
        long start = Stopwatch.GetTimestamp();
        await work();
        return Stopwatch.GetElapsedTime(start).TotalSeconds;
    }
}
