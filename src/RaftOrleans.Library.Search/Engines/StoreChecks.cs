namespace RaftOrleans.Library.Search;

/// <summary>The promises of a group whose nodes can have stores. A copy in memory applies each entry too, and all snapshots must have its bytes.</summary>
internal sealed class StoreChecks(ApplicationWorld run, RaftOptions options) : IStoreChecks
{
    public const string SameBytes = "same bytes";
    public const string WholeStart = "whole start";
    public const string TrueDamage = "true damage";
    public const string StoreKept = "store kept";
    public const string Swept = "swept";
    public const string OutsideTurns = "outside turns";
    private const string SmallLog = "small log";

    /// <summary>The limits of the log, as multiples of <see cref="IStateHome.LogBytes"/>, and what an entry counts beside its command.</summary>
    private const int LogsAfterSnapshot = 2, LogsBeforeSnapshot = 8, EntryOverhead = 100;

    /// <summary>The state after each entry.</summary>
    private readonly SortedDictionary<long, IStateView> _states = [];
    private ReplicatedState _copy = new(new DocumentStore(), SafetyRules.Standard);
    private long _applied;

    public ApplicationWorld Run => run;

    /// <param name="content">What the files of a node hold.</param>
    /// <param name="state">What it starts with.</param>
    public void Opened(PersistentState content, PersistentState state)
    {
        LogPosition last = state.Snapshot?.Last ?? LogPosition.Start;
        run.Require(last.Index >= Math.Max(content.LogBase.Index, content.Snapshot?.Last.Index ?? 0) && last.Term <= state.HardState.Term, WholeStart, () =>
            $"a node starts in term {state.HardState.Term} with a state to {last}, a file to {content.Snapshot?.Last}, and a log after {content.LogBase}");
    }

    /// <summary>Compares a saved snapshot. Its checksum would not do, because that of documents depends only on their size.</summary>
    public void Compare(Snapshot? saved)
    {
        if (saved is null)
        {
            return;
        }

        if (_states.TryGetValue(saved.Last.Index, out IStateView? state))
        {
            run.Require(saved.With(saved.ToBytes()).Data.Span.SequenceEqual(saved.With(state).Data.Span), SameBytes, () =>
                $"the snapshot to {saved.Last} differs from the state in memory after that entry");
        }
        else if (saved.Last.Index > _applied)
        {
            // A restored group begins here.
            (_copy, _applied) = (new ReplicatedState(new DocumentStore(), SafetyRules.Standard, saved.With(saved.ToBytes())), saved.Last.Index);
            _states[_applied] = _copy.Freeze();
        }
    }

    public void Stepped(RaftNode node, NodeOutput output)
    {
        foreach (LogEntry entry in output.Applied)
        {
            if (entry.Index == _applied + 1)
            {
                _copy.Apply(entry);
                _states[++_applied] = _copy.Freeze();
            }
        }

        if (node.CopyDifference is { } difference)
        {
            run.Fail(SameBytes, difference);
        }

        if (node.StateMachine is not DocumentStore { Home: { IsOpen: true } home })
        {
            return;
        }

        long covered = node.Snapshot?.Last.Index ?? 0;
        if (output.Loan is HandlerLoan { Entries.IsEmpty: false })
        {
            RequireSmall(node, covered, node.LastApplied, LogsAfterSnapshot * home.LogBytes);
        }

        if (output.Write?.Snapshot is { } taken && taken != output.Installed && covered - node.Log.Base.Index > options.SnapshotTrailing)
        {
            RequireSmall(node, node.Log.Base.Index, covered, LogsBeforeSnapshot * home.LogBytes);
        }
    }

    private void RequireSmall(RaftNode node, long after, long last, long limit)
    {
        long bytes = 0;
        for (long index = after + 1; index <= last; index++)
        {
            bytes += node.Log[index].Command.Length + EntryOverhead;
        }

        if (bytes > limit)
        {
            run.Fail(SmallLog, $"{node.Id} keeps {bytes} bytes for the entries {after + 1} to {last}, and the limit is {limit}");
        }
    }
}
