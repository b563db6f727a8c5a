namespace RaftOrleans.Lab.Dashboard;

/// <summary>One <see cref="StepHistory"/> per group that a browser shows. Recording costs time, so it ends with the last browser.</summary>
internal sealed class StepHistories(StateMachineRegistry machines)
{
    /// <summary>Longest run that is repeated for its past; that takes a few seconds.</summary>
    private const long MostEvents = 1_000_000;

    /// <summary>Most steps that wait until the past is complete.</summary>
    private const int MostWaiting = 200_000;

    private readonly Lock _lock = new();
    private readonly Dictionary<(ILab Lab, string Group, long Life), Shared> _all = [];

    /// <summary>Watches a group, which need not exist, until the result is disposed.</summary>
    /// <param name="life">Which of the groups with this name is meant.</param>
    /// <exception cref="LabException"><see cref="LabFailure.Unsupported"/> where the world cannot report steps.</exception>
    /// <remarks>
    /// One thread collects the past for all watchers, until the last one leaves. A watcher never waits to leave: its page would stop, and
    /// so would others.
    /// </remarks>
    public async Task<Watched> WatchAsync(ILab lab, string group, long life = 0, CancellationToken cancellation = default)
    {
        if (lab is not ITracingLab tracing)
        {
            throw new LabException(LabFailure.Unsupported, SpaceTimeTexts.NoSteps);
        }

        Shared? shared;
        lock (_lock)
        {
            if (!_all.TryGetValue((lab, group, life), out shared))
            {
                shared = _all[(lab, group, life)] = new Shared();
                CancellationToken ended = shared.Ended.Token;
                StepHistory history = shared.History;
                shared.Following = Task.Run(() => BeginAsync(lab, tracing, group, history, ended), CancellationToken.None);
            }

            shared.Watchers++;
        }

        Watched watched = new(shared.History, () => Leave((lab, group, life), shared));
        try
        {
            await shared.Following.WaitAsync(cancellation);
            return watched;
        }
        catch
        {
            watched.Dispose();
            throw;
        }
    }

    /// <summary>
    /// Follows the steps of the group. In a simulated world it first repeats the run elsewhere, to get the steps before this moment; new
    /// steps wait.
    /// </summary>
    private async Task<IDisposable> BeginAsync(
        ILab lab, ITracingLab tracing, string group, StepHistory history, CancellationToken cancellation)
    {
        Lock gate = new();
        List<TraceStep>? waiting = [];
        IDisposable following = await tracing.FollowAsync(group, Take, cancellation);
        try
        {
            TimeSpan past = lab.Capabilities.VirtualTime ? await TellPastAsync(lab, group, history, cancellation) : TimeSpan.MinValue;
            history.Begin = past == TimeSpan.MinValue ? lab.Now : TimeSpan.Zero;
            lock (gate)
            {
                waiting.Where(step => step.Time > past).ToList().ForEach(history.Take);
                waiting = null;
            }

            return following;
        }
        catch
        {
            following.Dispose();
            throw;
        }

        void Take(TraceStep step)
        {
            lock (gate)
            {
                if (waiting is null)
                {
                    history.Take(step);
                }
                else if (waiting.Count < MostWaiting)
                {
                    waiting.Add(step);
                }
            }
        }
    }

    /// <returns>The time up to which the history is complete.</returns>
    private async Task<TimeSpan> TellPastAsync(ILab lab, string group, StepHistory history, CancellationToken cancellation)
    {
        // An earlier group of the run may have had the same name.
        TimeSpan? created = null;
        try
        {
            if ((await lab.Clock.GetStatusAsync(cancellation)).Events <= MostEvents)
            {
                RunRecording run = await lab.Stepping.GetRecordingAsync(cancellation);
                created = run.Commands.LastOrDefault(one => one.Command is WorldCommand.CreateGroup && one.Command.Group == group)?.At;
                await run.TraceAsync(group, Tell, machines);
                history.EndPast();
                return run.Time;
            }
        }
        catch (LabException)
        {
            // The recording is incomplete, so there is no past.
        }

        return TimeSpan.MinValue;

        void Tell(TraceStep step)
        {
            cancellation.ThrowIfCancellationRequested();
            if (created is null || step.Time >= created)
            {
                history.Take(step);
            }
        }
    }

    private void Leave((ILab Lab, string Group, long Life) key, Shared shared)
    {
        lock (_lock)
        {
            if (--shared.Watchers > 0)
            {
                return;
            }

            _all.Remove(key);
        }

        _ = EndAsync(shared);
    }

    private static async Task EndAsync(Shared shared)
    {
        await shared.Ended.CancelAsync().ConfigureAwait(false);
        await ((Task)shared.Following).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (shared.Following.IsCompletedSuccessfully)
        {
            (await shared.Following.ConfigureAwait(false)).Dispose();
        }

        shared.Ended.Dispose();
    }

    public sealed class Watched(StepHistory history, Action leave) : IDisposable
    {
        private Action? _leave = leave;

        public StepHistory History { get; } = history;

        public void Dispose() => Interlocked.Exchange(ref _leave, null)?.Invoke();
    }

    private sealed class Shared
    {
        public StepHistory History { get; } = new();

        public CancellationTokenSource Ended { get; } = new();

        /// <summary>Completes with the past. Its result ends the recording when it is disposed.</summary>
        public Task<IDisposable> Following { get; set; } = null!;

        public int Watchers { get; set; }
    }
}
