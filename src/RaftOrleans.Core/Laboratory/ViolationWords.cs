using System.Text.RegularExpressions;

namespace RaftOrleans.Core;

/// <summary>A violation for a reader. Files keep the checker's own words, by which runs are compared.</summary>
internal static partial class ViolationWords
{
    /// <summary>Spells out positions such as <c>3@2</c>. Clients' values in the facts of linearizability stay as they are.</summary>
    public static string Spell(SafetyProperty property, string fact) =>
        property == SafetyProperty.Linearizability ? fact : Position().Replace(fact, "entry ${index} of term ${term}");

    public static string Of(Violation violation)
    {
        string facts = $"{RecordedNotes.MeaningOfCommit(violation.Fact)}, but {RecordedNotes.MeaningOfCommit(violation.Conflict)}";
        return $"{violation.Property} is violated, because {Spell(violation.Property, facts)}";
    }

    /// <summary>The violation that a step of a trace reports.</summary>
    public static string Of(TraceStep step) => Position().Replace(step.Why ?? "", "entry ${index} of term ${term}");

    public static LabEvent EventOf(Violation violation) =>
        new(0, violation.Time, "", LabEventKind.Violation, violation.Property.ToString(), NodeId.None, 0, Of(violation));

    public static void Violated(this StepRecorder trace, TimeSpan time, Violation violation) =>
        trace.Done(time, NodeId.None, TraceEvents.Violation, $"{violation.Property}: {violation.Fact}; but {violation.Conflict}");

    [GeneratedRegex(@"(entry )?\b(?<index>[0-9]+)@(?<term>[0-9]+)\b", RegexOptions.ExplicitCapture, Timeout.Infinite)]
    private static partial Regex Position();
}
