using System.Text;

namespace RaftOrleans.Verification;

/// <summary>
/// What a client may rely on within its own session, which is less than linearizability (Terry and others, 1994), and that nothing is done
/// twice (Raft dissertation, section 6.3). A session is everything that one client asks one key.
/// </summary>
internal enum SessionGuarantee
{
    /// <summary>A read sees the earlier writes of the same client, or something later.</summary>
    ReadYourWrites,

    /// <summary>A read sees what the same client has read before, or something later.</summary>
    MonotonicReads,

    /// <summary>Writes of one client take effect in the order in which it made them.</summary>
    MonotonicWrites,

    /// <summary>A write takes effect after the write whose value the same client has read before.</summary>
    WritesFollowReads,

    /// <summary>An acknowledged write takes effect once, a failed one never, one of unknown outcome at most once.</summary>
    ExactlyOnce,
}

/// <summary>The result for one guarantee.</summary>
/// <param name="Judged">The number of judged cases (pairs of operations, or observed values), at least up to the first violation.</param>
/// <param name="Violation">The first violation, or null.</param>
internal sealed record GuaranteeResult(SessionGuarantee Guarantee, long Judged, GuaranteeViolation? Violation)
{
    /// <summary>False if there is a violation. True is no proof, because only certain cases count as violations.</summary>
    public bool Holds => Violation is null;
}

/// <summary>Operations that contradict a guarantee, in the order of the story, with the reason in a sentence.</summary>
internal sealed record GuaranteeViolation(IReadOnlyList<Operation> Operations, string Why)
{
    /// <summary>The violation in a few lines, for people.</summary>
    public override string ToString()
    {
        var text = new StringBuilder(Why);
        foreach (Operation operation in Operations)
        {
            text.Append($"\n  {operation}");
        }

        return text.ToString();
    }
}

/// <summary>Counts the cases of one guarantee and keeps the first violation.</summary>
internal sealed class GuaranteeTally
{
    public long Judged { get; private set; }

    public GuaranteeViolation? Violation { get; private set; }

    public void Hold() => Judged++;

    public void Break(string why, params Operation[] operations) => Judge(holds: false, why, operations);

    public void Judge(bool holds, string why, params Operation[] operations)
    {
        Judged++;
        Violation ??= holds ? null : new GuaranteeViolation(operations, why);
    }
}

/// <summary>
/// Judges the session guarantees and exactly once. They say less than linearizability, and can be judged where it does not hold or is
/// unknown: for stale reads, and for histories that are too hard.
/// </summary>
/// <remarks>
/// <para>Only certain violations are reported. A read may have seen any write of its value that it can have seen. One write is before
/// another only if it was answered before the other was called, which is the order of their entries in the log. Beyond that, only appended
/// lists and successful cas show the order of two writes. So values that are written once, and lists, allow many judgements, and repeated
/// values few: see <see cref="GuaranteeResult.Judged"/>.</para>
/// <para>The cost is that of sorting the operations, and for lists that of reading them.</para>
/// </remarks>
internal static class GuaranteeChecker
{
    /// <summary>Judges all guarantees, in the order of <see cref="SessionGuarantee"/>.</summary>
    public static IReadOnlyList<GuaranteeResult> Check(OperationHistory history)
    {
        ArgumentNullException.ThrowIfNull(history);
        var tallies = Enum.GetValues<SessionGuarantee>().ToDictionary(guarantee => guarantee, guarantee => new GuaranteeTally());
        foreach (IGrouping<string, Operation> key in history.Operations.GroupBy(operation => operation.Key, StringComparer.Ordinal))
        {
            var writes = new KeyWrites(key, history.NullIsAbsent);
            ReadGuarantees.Check(writes, tallies[SessionGuarantee.ReadYourWrites], tallies[SessionGuarantee.MonotonicReads]);
            WriteGuarantees.Check(
                writes,
                tallies[SessionGuarantee.MonotonicWrites],
                tallies[SessionGuarantee.WritesFollowReads],
                tallies[SessionGuarantee.ExactlyOnce]);
        }

        return [.. tallies.Select(tally => new GuaranteeResult(tally.Key, tally.Value.Judged, tally.Value.Violation))];
    }
}
