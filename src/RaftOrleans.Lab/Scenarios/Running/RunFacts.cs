namespace RaftOrleans.Lab;

/// <summary>Reads the facts of a run by hand while it happens, from the trace of either world.</summary>
internal sealed class RunFacts(ScenarioRun run)
{
    private readonly FactReader _reader = new();
    private readonly List<TraceStep> _unread = [];

    /// <summary>How many steps of each silo have been read.</summary>
    private int[] _read = [];

    /// <summary>Takes a step of a node in this process, on any thread.</summary>
    public void Add(TraceStep step)
    {
        lock (_unread)
        {
            _unread.Add(step);
        }
    }

    /// <summary>The facts since the last call.</summary>
    public async Task<IReadOnlyList<NodeFact>> TakeAsync()
    {
        if (run.Watch is { } watch)
        {
            IReadOnlyList<RunObservation> silos = await run.OutsideAsync(watch.ReadAsync);
            RunObservation[] news =
                [.. silos.Select((silo, place) => silo with { Steps = [.. silo.Steps.Skip(_read.ElementAtOrDefault(place))] })];
            _read = [.. silos.Select(static silo => silo.Steps.Count)];
            return _reader.Read(TraceMerger.Merge(news));
        }

        lock (_unread)
        {
            IReadOnlyList<NodeFact> facts = _reader.Read(_unread);
            _unread.Clear();
            return facts;
        }
    }
}
