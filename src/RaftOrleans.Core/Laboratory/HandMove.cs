namespace RaftOrleans.Core;

/// <summary>One event that a user has stepped through or picked, as the journal of its group keeps it.</summary>
/// <param name="Time">The time of the group.</param>
/// <param name="Verb">What was done to a message.</param>
/// <param name="Which">The place of a message among those of its type on its link, from 1.</param>
/// <param name="By">The length of a delay.</param>
internal sealed record HandMove(TimeSpan Time, PendingKind Kind, MessageVerb Verb, MessageTypes Type, int Which, TimeSpan By)
{
    /// <param name="ahead">The pending events that were due before it.</param>
    public static GroupAction Of(PendingStep step, IEnumerable<PendingStep> ahead, TimeSpan now, MessageVerb verb, TimeSpan by)
    {
        int which = 1
            + ahead.Count(other => (other.Group, other.From, other.Node, other.Type) == (step.Group, step.From, step.Node, step.Type));
        PendingKind kind = step.Message is not null ? PendingKind.Message : step.IsWrite ? PendingKind.DiskSync : PendingKind.Timer;
        return new GroupAction(ActionKind.ByHand, [step.Node], [step.From]) { Move = new HandMove(now, kind, verb, step.Type, which, by) };
    }
}

internal enum MessageVerb
{
    Deliver,
    Drop,
    Delay,
    Duplicate,
}
