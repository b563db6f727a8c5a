namespace RaftOrleans.Lab;

/// <summary>What each property promises, in one sentence for people.</summary>
internal static class SafetyPromises
{
    public static string Of(SafetyProperty property) => property switch
    {
        SafetyProperty.ElectionSafety => "Each term has at most one leader.",
        SafetyProperty.LeaderAppendOnly => "A leader never removes entries from its own log.",
        SafetyProperty.LogMatching => "Logs that share an entry are equal up to that entry.",
        SafetyProperty.LeaderCompleteness => "A new leader holds every entry that was committed before its election.",
        SafetyProperty.StateMachineSafety => "No two nodes apply different commands at the same index.",
        SafetyProperty.CommittedOnQuorum => "A committed entry never changes.",
        SafetyProperty.Monotonicity => "Terms, votes and commit indexes never go back, and the log's time does not jump.",
        SafetyProperty.SnapshotWithinApplied => "A snapshot covers only applied entries.",
        SafetyProperty.NodeIntegrity => "No node reaches a state that its code considers impossible.",
        SafetyProperty.Linearizability => "Clients see a single copy of the data, and each operation takes effect at one instant.",
        SafetyProperty.Liveness => "After the faults end, the group elects a leader and serves clients again.",
        SafetyProperty.Conformance => "Each step of a node follows the rules of the protocol.",
        SafetyProperty.Cost => "Without faults, a read, a write or a repair costs no more than the options and the logs explain.",
        _ => "",
    };
}
