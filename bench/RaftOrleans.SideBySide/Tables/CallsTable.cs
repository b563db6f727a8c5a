using static RaftOrleans.SideBySide.Markdown;

namespace RaftOrleans.SideBySide;

internal sealed record Timing(double Seconds, int Rounds, double WarmUpSeconds, double IdleSeconds);

/// <summary>The calls of applications, side by side: one table each for grain storage, the other providers, and groups.</summary>
internal sealed class CallsTable(Workspace workspace, string[] systemNames, string[] rowNames, Timing timing, int states, FileInfo? otherBuild)
{
    /// <summary>Rounds that differ by this factor get a note.</summary>
    private const double Unsteady = 1.5;

    private readonly IdleTable? _idle = rowNames.Contains(IdleTable.RowName) ? new IdleTable(timing) : null;

    public async Task WriteAsync()
    {
        if (!systemNames.Any(HasWork))
        {
            throw new BenchmarkException("None of these systems takes part in these rows.");
        }

        // Only systems that are compared run together, because idle systems take processor time too.
        await CompareAsync(Catalog.AllStorages, Row.SmallState);
        await CompareAsync(Catalog.Providers, Row.SmallState);
        await CompareAsync(Catalog.Groups, Row.Command);
        _idle?.Write();
    }

    private static IEnumerable<string> NotesOn(Cell cell)
    {
        Sample rates = new(cell.Rounds.Select(static round => round.Rate));
        if (rates.Max >= Unsteady * rates.Min)
        {
            yield return $"{cell}: the rounds differ by {Figure(rates.Max / rates.Min, 1)} times.";
        }

        if (cell.Rounds.Find(static round => round.Failure is not null) is { } failed)
        {
            yield return $"{cell}: {failed.Failure}";
        }
    }

    private Row[] RowsOf(string system) => [.. Row.All.Where(row => rowNames.Contains(row.Name) && row.Systems.Contains(system))];

    private bool HasWork(string system) => RowsOf(system).Length > 0 || (_idle is not null && system != Catalog.Floor);

    private async Task CompareAsync(string[] names, Job usualJob)
    {
        Contender[] wanted = [.. names.Intersect(systemNames).Where(HasWork).Select(name => Catalog.Create(workspace, name))];
        wanted = [.. wanted, .. otherBuild is null ? [] : wanted.OfType<RaftSilos>().Select(ours => ours.In(otherBuild))];
        List<Contender> systems = [];
        foreach (Contender system in wanted)
        {
            if (await system.TryStartAsync())
            {
                systems.Add(system);
            }
        }

        foreach (Contender system in systems)
        {
            Job[] jobs = [.. RowsOf(system.Kind).Select(row => row.Job with { Stored = states }).DefaultIfEmpty(usualJob)];
            await system.StoreAsync(Catalog.AllStorages.Contains(system.Kind) ? states : 0);
            await system.WarmUpAsync(jobs, timing.WarmUpSeconds);
        }

        Cell[][] rows =
        [
            .. Row.All
                .Select(row => systems.Where(system => RowsOf(system.Kind).Contains(row)).Select(system => new Cell(row, system)).ToArray())
                .Where(static cells => cells.Length > 0),
        ];
        await MeasureAsync(rows);
        Write(rows);
        await WriteCostsAsync([.. rows.SelectMany(static cells => cells)]);
        await (_idle?.MeasureAsync([.. systems.Where(static system => system is not FloorProcesses)]) ?? Task.CompletedTask);

        // After a failure, the workspace stops them.
        Array.ForEach(wanted, static system => system.Dispose());
    }

    /// <summary>The systems take turns, each round in another order, so that a slow moment of the machine hits all of them.</summary>
    private async Task MeasureAsync(Cell[][] rows)
    {
        for (int number = 0; number < timing.Rounds; number++)
        {
            foreach (Cell[] cells in rows)
            {
                for (int turn = 0; turn < cells.Length; turn++)
                {
                    Cell cell = cells[(number + turn) % cells.Length];
                    Job job = cell.Row.Job with { Seconds = timing.Seconds, Stored = states };
                    Round round = await Round.MeasureAsync(workspace.Machine, cell.System, job);
                    cell.Rounds.Add(round);
                    await Console.Error.WriteLineAsync($"round {number + 1}, {cell.Row.Name}, {cell.System.Name}: {round.Rate:N0} calls/s");
                }
            }
        }
    }

    private void Write(Cell[][] rows)
    {
        if (rows.Length == 0)
        {
            return;
        }

        Head(
            $"Calls of applications; {Rounds(timing.Rounds)} of {timing.Seconds} s.",
            ["call", "system"],
            "calls/s (range)", "p50, ms", "p99, ms", "CPU, us/call", "to disk, KB/call", "failed",
            "other load, % of a core");
        foreach (Cell cell in rows.SelectMany(static cells => cells))
        {
            Line(
                cell.Row.Title,
                cell.System.Title,
                new Sample(cell.Rounds.Select(static round => round.Rate)).MedianAndRange(0),
                Figure(cell.Median(static round => round.P50), 2),
                Figure(cell.Median(static round => round.P99), 1),
                Figure(cell.Median(static round => round.ProcessorMicroseconds), 0),
                Figure(cell.Median(static round => round.DiskKilobytes), 1),
                $"{cell.Rounds.Sum(static round => round.Failed):N0}",
                Figure(cell.Median(static round => round.OthersPercent), 0));
        }

        Notes([.. rows.SelectMany(static cells => cells).SelectMany(NotesOn)]);
        Head("The ratios of the rates, taken round by round.", ["call", "of", "to"], "ratio (range)", "goal");
        foreach (Cell[] cells in rows)
        {
            foreach (Cell ours in cells.Where(static cell => cell.System is RaftSilos && cell.System.Name == cell.System.Kind))
            {
                Array.ForEach(cells, other => WriteRatio(ours, other));
            }
        }
    }

    /// <summary>Compares one of our systems with the rivals, with its other build, and with the default settings.</summary>
    private void WriteRatio(Cell ours, Cell other)
    {
        Goal? goal = Array.Find(ours.Row.Goals, one => one.Applies(ours.System.Kind, other.System.Name));
        bool isOtherVariant = other.System is RaftSilos && other.System.Kind != ours.System.Kind && other.System.Name != Catalog.Raft;
        if (ours == other || (isOtherVariant && goal is null))
        {
            return;
        }

        // The floor is a limit for the latency; all other systems are compared by their rates.
        string ratio = ours.Rounds.Concat(other.Rounds).Any(static round => round.Failed > 0) ? "calls failed"
            : other.System is FloorProcesses ? $"p50: {ours.RatiosTo(other, static round => round.P50).MedianAndRange(2)}"
            : ours.RatiosTo(other, static round => round.Rate).MedianAndRange(2);
        Line(ours.Row.Title, ours.System.Name, other.System.Name, ratio, $"{goal?.Ratio}");
    }

    private async Task WriteCostsAsync(Cell[] cells)
    {
        if (cells.Length == 0)
        {
            return;
        }

        Head(
            "Counts for one call, in all processes of a system. Allocations are those of .NET; the others need root and tracefs.",
            ["call", "system"],
            "allocated, KB", "syncs", "socket sends", "thread switches");
        foreach (Cell cell in cells)
        {
            Costs costs = await Costs.CountAsync(cell.System, cell.Row.Job with { Seconds = timing.Seconds, Stored = states });
            Line(
                cell.Row.Title,
                cell.System.Name,
                Figure(costs.AllocatedBytes / 1024, 1),
                Figure(costs.Syncs, 2),
                Figure(costs.Sends, 2),
                Figure(costs.ThreadSwitches, 1));
        }
    }

    private sealed record Cell(Row Row, Contender System)
    {
        public List<Round> Rounds { get; } = [];

        public double Median(Func<Round, double> figure) => new Sample(Rounds.Select(figure)).Median;

        /// <summary>Compares round by round, because the speed of the machine changes more between rounds than within one.</summary>
        public Sample RatiosTo(Cell other, Func<Round, double> figure) =>
            new(Rounds.Zip(other.Rounds, (own, others) => figure(own) / figure(others)));

        public override string ToString() => $"{Row.Title}, {System.Title}";
    }
}
