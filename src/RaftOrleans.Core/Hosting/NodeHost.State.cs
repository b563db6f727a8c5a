namespace RaftOrleans.Core;

/// <content>Work on the state that may take long. It runs beside the node's turns, so it delays no heartbeat.</content>
internal abstract partial class NodeHost
{
    /// <summary>All work beside the node begins through it.</summary>
    public WorkGate Gate { get; } = new();

    /// <summary>Whether work on the state takes time in this world, so that the node must lend its state for it.</summary>
    protected abstract bool LendsState { get; }

    /// <summary>Does long work on a frozen state, beside all else, and then calls <see cref="WorkDone"/>.</summary>
    protected abstract void Begin(SnapshotWork work);

    /// <summary>The work is done. What the node will write is on the disk before it learns of that.</summary>
    protected void WorkDone(SnapshotWork work)
    {
        if (work.WillBeWritten)
        {
            Prepare(work.Snapshot, Tell);
        }
        else
        {
            Tell();
        }

        void Tell() => Input("snapshot", work, static (core, work, now) => core.SnapshotWorkDone(work, now), TraceEvents.Synced);
    }

    /// <summary>Runs a loan beside all else, and then calls <see cref="LoanDone"/>.</summary>
    protected abstract void Begin(StateLoan loan);

    /// <summary>The loan has run. What the node will write is on the disk before it gets its state back.</summary>
    protected void LoanDone(StateLoan loan)
    {
        if (loan.ToStore is { } snapshot)
        {
            Prepare(snapshot, ReturnState);
        }
        else
        {
            ReturnState();
        }
    }

    private void ReturnState() => Input("state", 0, static (core, _, now) => core.ReturnState(now), TraceEvents.Synced);
}
