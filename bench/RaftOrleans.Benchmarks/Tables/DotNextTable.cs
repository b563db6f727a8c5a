namespace RaftOrleans.Benchmarks;

/// <summary>One group of node grains in a silo, side by side with one group of dotNext.</summary>
internal static class DotNextTable
{
    private const string RamDisk = "/dev/shm";

    private const string Notes = """

        - On disk, RaftOrleans answers after a majority has synced the entry. Its three nodes share the log of their silo, and so its syncs.
        - dotNext 6.12.2 answers after the leader has synced the entry. Followers acknowledge it without waiting for their sync.
          Each node has its own files. A row shows the faster of two configurations of its log.
        - In memory, dotNext drops the payloads and has no state machine. RaftOrleans keeps them for each node, and takes snapshots.
          That log of dotNext is not meant for data and can be slower than its files in RAM, which are the closer comparison.
        """;

    private static readonly int[] Callers = [1, 16, 64, 256];

    public static async Task WriteAsync(TextWriter output, Schedule schedule, string disk)
    {
        await output.WriteLineAsync($"""
            {schedule}

            | storage | callers | RaftOrleans | dotNext | ratio | log of dotNext | failed, RaftOrleans / dotNext |
            |---|---:|---:|---:|---:|---|---:|
            """);
        await WriteRowsAsync(output, schedule, "memory", null);
        if (Directory.Exists(RamDisk))
        {
            await WriteRowsAsync(output, schedule, "files in RAM", RamDisk);
        }

        await WriteRowsAsync(output, schedule, "disk", disk);
        await output.WriteLineAsync(Notes);
    }

    private static async Task WriteRowsAsync(TextWriter output, Schedule schedule, string storage, string? directory)
    {
        using ScratchDirectory? files = directory is null ? null : new(directory);
        await using SiloCluster cluster = new(silos: 1);
        IRaftGroups silo = await cluster.StartAsync(files);
        GrainGroups group = new(count: 1);
        await group.CreateAsync(silo, silos: 1);

        await using DotNextGroups peers = new();
        DotNextLog[] logs = files is null ? [DotNextLog.InMemory] : DotNextLog.InFiles(files, Callers[^1]);
        Write[] contenders = [group.Through(silo), .. await Task.WhenAll(logs.Select(peers.StartAsync))];
        await schedule.WarmUpAsync(contenders, callers: 16);
        foreach (int callers in Callers)
        {
            Throughput[] results = await schedule.MeasureAsync(contenders, callers);
            Throughput ours = results[0];
            (Throughput theirs, DotNextLog log) = results.Skip(1).Zip(logs).MaxBy(static pair => pair.First.Median);
            await output.WriteLineAsync(
                $"| {storage} | {callers} | {ours} | {theirs} | {ours.Median / theirs.Median:N2} | {log.Name} |"
                + $" {ours.Failed:N0} / {theirs.Failed:N0} |");
        }

        await group.DeleteAsync(silo);
    }
}
