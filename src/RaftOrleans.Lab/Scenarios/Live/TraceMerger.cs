namespace RaftOrleans.Lab;

/// <summary>Merges the traces of several silos, each of which has its own clock and its own numbers for messages.</summary>
internal sealed class TraceMerger
{
    private readonly Dictionary<(int Silo, long Id), long> _numbers = [];

    /// <summary>The numbers of the messages in flight, by content: that is all that the receiving silo knows of them.</summary>
    private readonly Dictionary<TraceMessage, List<long>> _inFlight = [];
    private readonly Dictionary<TraceMessage, int> _unsent;

    private TraceMerger(IEnumerable<TraceStep> steps) => _unsent = steps.Where(Departs).CountBy(ContentOf).ToDictionary();

    /// <returns>All steps in the order of time, except that no message arrives before it was sent.</returns>
    public static IReadOnlyList<TraceStep> Merge(IReadOnlyList<RunObservation> observed)
    {
        Queue<TraceStep>[] silos = [.. observed.Select(static silo => new Queue<TraceStep>(silo.Steps))];
        TraceMerger merger = new(silos.SelectMany(static steps => steps));
        List<TraceStep> merged = [];
        TimeSpan time = TimeSpan.MinValue;
        while (silos.Where(static steps => steps.Count > 0).MinBy(steps => (merger.IsEarly(steps.Peek()), steps.Peek().Time)) is { } next)
        {
            TraceStep step = next.Dequeue();
            time = step.Time > time ? step.Time : time;
            merged.Add(step with { Time = time, Message = step.Message is { } message ? message with { Id = merger.Number(Array.IndexOf(silos, next), step) } : null });
        }

        return merged;
    }

    private static bool Departs(TraceStep step) => step is { Message: not null, Event: TraceEvents.Send or TraceEvents.Dup };

    private static TraceMessage ContentOf(TraceStep step) => step.Message! with { Id = null };

    private bool IsEarly(TraceStep step) =>
        step.Message is not null && !Departs(step) && _unsent.GetValueOrDefault(ContentOf(step)) > 0 && InFlight(step).Count == 0;

    private List<long> InFlight(TraceStep step) => _inFlight.TryGetValue(ContentOf(step), out List<long>? numbers) ? numbers : _inFlight[ContentOf(step)] = [];

    private long? Number(int silo, TraceStep step)
    {
        (int, long) local = (silo, step.Message!.Id ?? 0);
        List<long> inFlight = InFlight(step);
        if (Departs(step))
        {
            _numbers.TryAdd(local, _numbers.Count + 1);
            _unsent[ContentOf(step)]--;
            inFlight.Add(_numbers[local]);
            return _numbers[local];
        }

        if (inFlight.Count == 0)
        {
            return null;
        }

        long number = _numbers.TryGetValue(local, out long known) && inFlight.Contains(known) ? known : inFlight[0];
        inFlight.Remove(number);
        return number;
    }
}
