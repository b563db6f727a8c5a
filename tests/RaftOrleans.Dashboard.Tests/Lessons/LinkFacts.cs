using RaftOrleans.Verification;

namespace RaftOrleans.Dashboard.Tests;

/// <summary>The faults of each link, as a trace has recorded them up to a change of the network.</summary>
internal sealed class LinkFacts
{
    private readonly Dictionary<string, string[]> _faults = new(StringComparer.Ordinal);

    /// <param name="steps">The latest first.</param>
    private LinkFacts(IEnumerable<TraceStep> steps)
    {
        foreach (string[] part in steps.Where(IsChange).SelectMany(static step => step.Faults!.Split("; ")).Select(Halves))
        {
            _faults.TryAdd(part[0], part[^1].Split([" + ", ", "], StringSplitOptions.None));
        }

        static string[] Halves(string part) => part.Split(": ", 2);
    }

    /// <summary>The links after each change in a step of a lesson. One step may tell a fault and its end.</summary>
    public static IEnumerable<LinkFacts> AfterChanges(TraceFacts facts) =>
        facts.Now.Where(IsChange).Select(step => new LinkFacts(facts.Before(step)));

    /// <summary>The fault is in the words of the trace, such as <c>cut</c> or <c>delay 40ms</c>.</summary>
    public bool Has(string from, string to, string fault) => _faults.TryGetValue($"{from}>{to}", out string[]? all) && all.Contains(fault);

    private static bool IsChange(TraceStep step) => step is { Event: TraceEvents.Network, Faults: not null };
}
