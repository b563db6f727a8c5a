namespace RaftOrleans.Benchmarks;

/// <summary>Many groups, with and without TCP between the nodes and to the callers.</summary>
internal static class SiloTable
{
    private const int Groups = 100;
    private const int Callers = 256;

    private const string Notes = """

        - All silos and the client share one process, its cores and one disk. With three silos, each group has one node on each.
        - Records in memory are spread over the silos. With three silos, most writes to them cross TCP, too.
        """;

    public static async Task WriteAsync(TextWriter output, Schedule schedule, string disk)
    {
        await output.WriteLineAsync($"""
            {schedule} {Callers} callers share {Groups} groups.

            | silos | storage | callers in a silo | callers through a gateway | failed |
            |---:|---|---:|---:|---:|
            """);
        foreach (int silos in (int[])[1, Workload.Nodes])
        {
            await output.WriteLineAsync(await MeasureRowAsync(schedule, silos, null));
            using ScratchDirectory files = new(disk);
            await output.WriteLineAsync(await MeasureRowAsync(schedule, silos, files));
        }

        await output.WriteLineAsync(Notes);
    }

    private static async Task<string> MeasureRowAsync(Schedule schedule, int silos, ScratchDirectory? files)
    {
        await using SiloCluster cluster = new(silos);
        IRaftGroups silo = await cluster.StartAsync(files);
        GrainGroups groups = new(Groups);
        await groups.CreateAsync(silo, silos);

        Write[] contenders = [groups.Through(silo), groups.Through(await cluster.ConnectAsync())];
        await schedule.WarmUpAsync(contenders, Callers);
        Throughput[] results = await schedule.MeasureAsync(contenders, Callers);
        await groups.DeleteAsync(silo);
        return $"| {silos} | {(files is null ? "memory" : "files")} | {results[0]} | {results[1]} |"
            + $" {results.Sum(static result => result.Failed):N0} |";
    }
}
