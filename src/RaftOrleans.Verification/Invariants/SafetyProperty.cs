namespace RaftOrleans.Verification;

/// <summary>What must hold at every moment, whatever network, disks and processes do (paper, figure 3).</summary>
public enum SafetyProperty
{
    /// <summary>At most one leader is elected in a term (paper, section 5.2).</summary>
    ElectionSafety,

    /// <summary>A leader never removes entries of its own log (paper, section 5.3).</summary>
    LeaderAppendOnly,

    /// <summary>Two logs with an entry of the same index and term are equal up to it (paper, section 5.3).</summary>
    LogMatching,

    /// <summary>A leader holds every entry committed in earlier terms (paper, section 5.4).</summary>
    LeaderCompleteness,

    /// <summary>No two nodes apply different commands at one index (paper, section 5.4.3).</summary>
    StateMachineSafety,

    /// <summary>A committed entry never changes, and is on the disks of a majority when it is committed.</summary>
    CommittedOnQuorum,

    /// <summary>
    /// Term, commit and applied index of a running node never go back. No node forgets a term or vote that others know. The time of the log
    /// does not jump between two leaders while sessions are open.
    /// </summary>
    Monotonicity,

    /// <summary>A snapshot covers only applied entries (paper, section 7).</summary>
    SnapshotWithinApplied,

    /// <summary>A node handles every valid input without reaching a state that its own code considers impossible.</summary>
    NodeIntegrity,

    /// <summary>Clients see a single copy, and each operation takes effect at one moment (Herlihy and Wing, 1990).</summary>
    Linearizability,

    /// <summary>After all faults are healed, a leader is elected, clients read and write again, and all logs become equal.</summary>
    Liveness,

    /// <summary>
    /// Each step of a node is one that the protocol allows, given the messages that it has taken, its disk and its clock.
    /// </summary>
    Conformance,

    /// <summary>
    /// Without faults, a read, a write or a repair takes no more time, terms, messages and bytes than the options explain.
    /// </summary>
    Cost,
}

/// <summary>A violated property, with the two facts that conflict and the time when this was noticed.</summary>
public sealed record Violation(SafetyProperty Property, TimeSpan Time, string Fact, string Conflict)
{
    private readonly Uncompared<string> _scene;
    private readonly Uncompared<IReadOnlyList<long>> _entries;

    /// <summary>The indexes of the entries that it names.</summary>
    internal IReadOnlyList<long> Entries { get => _entries.Value ?? []; init => _entries = new(value); }

    /// <summary>The events and the state behind it, which a failed assertion should print. Null unless it is of a held group.</summary>
    internal string? Scene { get => _scene.Value; init => _scene = new(value); }

    /// <inheritdoc/>
    public override string ToString() => Scene is null
        ? $"{Property} at {Time.TotalSeconds:F6} s: {Fact}; but {Conflict}"
        : $"{Property} at {Time.TotalSeconds:F3} s: {Fact}; but {Conflict}{(Scene.Length == 0 ? "" : $"\n{Scene}\n")}";
}

/// <summary>The disks of a group, seen from outside.</summary>
public interface IDurableLogs
{
    /// <summary>Whether an entry would survive a crash of a node.</summary>
    bool Holds(NodeId node, LogPosition position);
}
