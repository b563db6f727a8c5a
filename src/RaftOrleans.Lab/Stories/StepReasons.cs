namespace RaftOrleans.Lab;

/// <summary>The reason that a step of a trace gives.</summary>
internal static class StepReasons
{
    extension(TraceStep step)
    {
        /// <summary>The reason of a node's remark.</summary>
        public TraceReason Reason => step.Cause ?? (step.Why is { } why ? StoredTraceText.ReasonOfStep(why) : TraceReason.None);

        public NetworkNote Network => RecordedNotes.NetworkNoteOf(step.Why);

        public bool IsHealing => step.Event == TraceEvents.Network && step.Network.Change == NetworkChange.Healed;

        public bool IsPreVote => step.Reason.IsPreVote;

        public bool IsAboutOldTerm => step.Reason.Code == TraceCode.OldTerm;

        public bool IsAboutOlderLog => step.Reason.Code == TraceCode.OlderLog;

        public bool IsAboutMismatch => step.Reason.Code == TraceCode.LogMismatch;

        /// <summary>The leader or candidate that its reason names, or <see cref="NodeId.None"/>.</summary>
        public NodeId NodeOfReason => step.Reason?.Node ?? NodeId.None;

        /// <summary>The candidate that the node ignores in favour of a leader, or null.</summary>
        public NodeId? IgnoredCandidate => step.Reason is { Code: TraceCode.LeaderHeard or TraceCode.LeasePromised } why ? why.Node : null;

        /// <summary>The membership to which the node returns, in words; or null.</summary>
        public string? EarlierMembership => step.Reason is { Code: TraceCode.RolledBack } why ? why.Text : null;
    }
}
