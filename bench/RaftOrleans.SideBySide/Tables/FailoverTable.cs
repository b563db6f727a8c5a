using static RaftOrleans.SideBySide.Markdown;

namespace RaftOrleans.SideBySide;

/// <summary>How long writes wait after <c>kill -9</c> of the leader.</summary>
/// <remarks>Each round has a new cluster, so the process that takes over has not run a leader's code for these writes.</remarks>
internal sealed class FailoverTable(Workspace workspace, int electionTimeout, double warmUpSeconds, double seconds)
{
    /// <summary>Each survivor starts a write every 10 ms, which is the resolution of the result.</summary>
    private const int CallsPerSecond = 200;

    private const double LeadInSeconds = 1;

    private readonly ElectionTimes _election = new(electionTimeout);

    public async Task WriteAsync(string[] names, int rounds)
    {
        List<Failover> all = [];
        List<string> systems = [.. Catalog.Groups.Intersect(names)];
        for (int round = 1; round <= rounds; round++)
        {
            foreach (string name in systems.ToArray())
            {
                Contender system = Catalog.Create(workspace, name, _election);
                if (await system.TryStartAsync())
                {
                    all.Add(await KillLeaderAsync(system));
                    await Console.Error.WriteLineAsync($"round {round}, {name}: first write after {Figure(all[^1].FirstWrite, 0)} ms");
                }
                else
                {
                    systems.Remove(name);
                }

                system.Dispose();
            }
        }

        if (all.Count > 0)
        {
            Write(all, rounds);
        }
    }

    private async Task<Failover> KillLeaderAsync(Contender system)
    {
        Job writes = Row.Command with { CallsPerSecond = CallsPerSecond };
        await system.PrepareAsync(writes);
        await system.RunAsync(writes with { Callers = 16, Seconds = warmUpSeconds });
        int leader = (await system.UntilLedAsync())[0].Leader!.Value;

        Task<PacedCall[]> pacing = system.Places.FindAll(place => place.Member != leader)
            .PaceAsync(writes with { Seconds = LeadInSeconds + seconds });
        await Task.Delay(TimeSpan.FromSeconds(LeadInSeconds));
        double killed = PacedCall.Now;
        system.Members[leader].Process.Kill();
        double sent = PacedCall.Now;
        PacedCall[] calls = await pacing;

        // A write that began before the signal may have been committed by the old leader.
        PacedCall[] later = Array.FindAll(calls, call => call.Began > sent && call.Failure is null);
        double first = later.Select(static call => call.Ended).DefaultIfEmpty(double.PositiveInfinity).Min();
        Sample nextSecond = new(later
            .Where(call => call.Began > first && call.Began < first + 1000)
            .Select(static call => call.Ended - call.Began));
        return new Failover(system, first - killed, nextSecond.Median, calls);
    }

    private void Write(List<Failover> all, int rounds)
    {
        Head(
            $"`SendAsync` and etcd's `Put` of {Row.Command.Bytes} B, {CallsPerSecond} a second, after `kill -9` of the leader;"
                + $" {Rounds(rounds)}. Elections time out after {_election.Min} to {_election.Max} ms.",
            ["system"],
            "first write, ms (range)", "p50 in the next second, ms", "longest call, ms", "failed, all rounds", "ratio to etcd", "goal");
        double etcd = new Sample(all.Where(static one => one.System is EtcdMembers).Select(static one => one.FirstWrite)).Median;
        List<string> notes = [];
        foreach (IGrouping<string, Failover> system in all.GroupBy(static one => one.System.Title))
        {
            Sample first = new(system.Select(static one => one.FirstWrite));
            string[] failures = [.. system.SelectMany(static one => one.Calls).Select(static call => call.Failure).OfType<string>()];
            bool isCompared = system.First().System is RaftSilos && double.IsFinite(etcd);
            Line(
                system.Key,
                first.MedianAndRange(0),
                Figure(new Sample(system.Select(static one => one.NextSecond).Where(double.IsFinite)).Median, 2),
                Figure(new Sample(system.Select(static one => one.Calls.Max(static call => call.Ended - call.Due))).Median, 0),
                $"{failures.Length:N0}",
                isCompared ? Figure(first.Median / etcd, 2) : "",
                isCompared ? "1 at most" : "");
            notes.AddRange(failures.Take(1).Select(failure => $"{system.Key}: {failure}"));
        }

        Notes(notes);
    }

    private sealed record Failover(Contender System, double FirstWrite, double NextSecond, PacedCall[] Calls);
}
