using System.Diagnostics;

namespace RaftOrleans.Grains;

/// <content>The work on its state, which runs outside its turns.</content>
internal sealed partial class NodeProcess
{
    /// <summary>Real time, because the grains' clock may stand still in a test.</summary>
    private static readonly Func<TimeSpan> WorkClock = static () => Stopwatch.GetElapsedTime(0);

    private bool _isLoanRunning;
    private TaskCompletionSource? _loanEnded;
    private Task _standbyWork = Task.CompletedTask;

    protected override bool LendsState => true;

    /// <summary>Writes the state of a process that is about to end, as evidence. Never fails.</summary>
    /// <returns>Null if the state cannot be written.</returns>
    public async Task<Snapshot?> WriteLastStateAsync()
    {
        if (Core is not { } core)
        {
            return null;
        }

        if (_isLoanRunning)
        {
            await (_loanEnded ??= new TaskCompletionSource()).Task;
        }
        else
        {
            // The caller ends the process first.
            await Task.Yield();
        }

        await _standbyWork;
        return await BackgroundWork.StartAsync(BackgroundWork.LargeBytes, core.TryWriteState);
    }

    protected override void Begin(SnapshotWork work) => _ = WorkAsync(work);

    protected override void Begin(StateLoan loan)
    {
        NodeTurns turns = _environment.Turns;
        _isLoanRunning = true;
        _environment.Work.Begin();
        BackgroundWork.Start(loan.Bytes, () =>
        {
            loan.Run(WorkClock);
            turns.Run(ran => OnLoanEnded((StateLoan)ran!), loan);
        });
    }

    private void OnLoanEnded(StateLoan loan)
    {
        _isLoanRunning = false;
        _environment.Work.End();
        _loanEnded?.TrySetResult();
        if (!HasEnded)
        {
            LoanDone(loan);
        }
    }

    private async Task WorkAsync(SnapshotWork work)
    {
        try
        {
            using PendingWork.Scope working = _environment.Work.Begin();
            Task running = BackgroundWork.StartAsync(work.EstimatedBytes, () =>
            {
                work.Run();
                return true;
            });
            _standbyWork = work is StandbyWork ? running : _standbyWork;
            await running;
        }
        catch (Exception error)
        {
            Failed("snapshot", error, isDisk: false);
            return;
        }

        if (!HasEnded)
        {
            WorkDone(work);
        }
    }
}
