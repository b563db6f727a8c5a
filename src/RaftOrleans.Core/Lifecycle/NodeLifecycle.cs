namespace RaftOrleans.Core;

/// <summary>Takes a node through opening, running, retrying, replacement and stop. All calls come in the node's turns.</summary>
/// <remarks>
/// <see cref="Enter"/> ends the process and begins a new generation. Work that has waited continues only in its own generation, which
/// settles every race between answers, timers and commands.
/// </remarks>
internal sealed class NodeLifecycle<TAnswer>(string name, INodeSurroundings<TAnswer> surroundings, LifecycleRules rules)
{
    /// <summary>After so many refills without success, the control may replace the node.</summary>
    private const int MaxRefills = 3;

    /// <summary>So many short lives in a row are a loop, which health reports also while the node runs.</summary>
    private const int LivesOfLoop = 3;

    private static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan MaxPause = TimeSpan.FromSeconds(16);
    private static readonly TimeSpan ShortLife = TimeSpan.FromSeconds(20);

    /// <summary>A node that has stopped for its copy asks until it is replaced, because a control that is about to end may have taken its request.</summary>
    private static readonly TimeSpan MarkAgainAfter = TimeSpan.FromSeconds(5);

    private Task _configuring = Task.CompletedTask;
    private int _generation;
    private int _refills;
    private (int Count, string Reason) _shortLives = (0, "");

    public NodePhase Phase { get; private set; }

    /// <summary>Null until its control has answered.</summary>
    public NodeMember? Member { get; private set; }

    /// <summary>Null unless it has failed. It stays while the node retries. Any thread may read it.</summary>
    public NodeFailure? Failure { get; private set; }

    /// <summary>Says why the node keeps failing; null if it does not.</summary>
    public string? Loop => _shortLives.Count >= LivesOfLoop ? $"it fails again and again: {_shortLives.Reason}" : null;

    /// <summary>Completes when no earlier process or work uses the disk. It never fails.</summary>
    public Task DiskIdle { get; private set; } = Task.CompletedTask;

    /// <summary>Forgets which member it is, asks its control, and starts unless it is held.</summary>
    public void Configure()
    {
        int generation = Forget(NodePhase.Asking);
        _configuring = IsCurrent(generation) ? ConfigureAsync(generation) : _configuring;
    }

    /// <summary>Completes when the latest <see cref="Configure"/> has ended, with or without success.</summary>
    public async Task SettleAsync()
    {
        while (!_configuring.IsCompleted)
        {
            await _configuring;
        }
    }

    /// <summary>Asks its control if it does not know which member it is.</summary>
    /// <returns>Whether it knows that then.</returns>
    public async Task<bool> TryConfigureAsync()
    {
        if (Member is null)
        {
            if (Phase != NodePhase.Asking)
            {
                Configure();
            }

            await SettleAsync();
        }

        return Member is not null;
    }

    /// <exception cref="LabException">Its control does not answer.</exception>
    public async Task RequireMemberAsync()
    {
        if (!await TryConfigureAsync())
        {
            throw Unavailable("could not get its configuration from its control; try again");
        }
    }

    /// <summary>Starts a process on request, whatever has ended the last one.</summary>
    /// <param name="isRestart">Whether a running process ends first.</param>
    /// <exception cref="LabException">It does not start, and no retry would help.</exception>
    public async Task StartAsync(bool isRestart)
    {
        isRestart &= Member is not null;
        await RequireMemberAsync();
        if (isRestart || Failure is not null || Phase is not (NodePhase.Opening or NodePhase.Running))
        {
            await OpenAsync(earlier: null);
        }
        else
        {
            await SettleAsync();
        }

        if (Failure is { Verdict: not NodeVerdict.Retry } failure)
        {
            throw Unavailable(Diagnostic.Because("does not start", failure.Reason));
        }
    }

    /// <summary>Becomes the member that its control has stored, unless it is at least this one.</summary>
    /// <exception cref="LabException">Its control does not name that member.</exception>
    public async Task RenewAsync(int incarnation)
    {
        bool wasAsking = Phase == NodePhase.Asking;
        await RequireMemberAsync();
        if (Member?.Id.Incarnation < incarnation && rules.ChecksMemberAfter(wasAsking))
        {
            Configure();
            await RequireMemberAsync();
            if (Member?.Id.Incarnation < incarnation)
            {
                throw Unavailable("has got an outdated configuration from its control; try again");
            }
        }

        await SettleAsync();
    }

    /// <summary>Gives a node that waits for a restore its first state.</summary>
    /// <param name="hasEntries">Whether its process has a state already.</param>
    /// <param name="write">Stores that state.</param>
    /// <exception cref="LabException">It is another member, or its disk has failed.</exception>
    public async Task SeedAsync(NodeMember seed, Func<bool> hasEntries, Func<Task> write)
    {
        await RequireMemberAsync();
        try
        {
            RequireSeed();
            if (!hasEntries())
            {
                await RestartAfterAsync(() =>
                {
                    RequireSeed();
                    return write();
                });
            }
        }
        catch (Exception error) when (error is not LabException)
        {
            throw Unavailable($"cannot store its state: {error.Message}");
        }

        void RequireSeed()
        {
            if (Member != seed)
            {
                throw Unavailable("does not wait for this state");
            }
        }
    }

    /// <summary>Ends the process, works on the disk, and continues even if that fails.</summary>
    public async Task RestartAfterAsync(Func<Task> work)
    {
        int generation = Enter(NodePhase.Waiting);
        try
        {
            await UseDiskAsync(work);
        }
        finally
        {
            if (IsCurrent(generation))
            {
                await ContinueAsync();
            }
        }
    }

    /// <summary>Works on the disk after all earlier users, and before the next process.</summary>
    public Task UseDiskAsync(Func<Task> work)
    {
        Task working = WorkAsync(DiskIdle);
        DiskIdle = EndOfAsync(working);
        return working;

        async Task WorkAsync(Task earlier)
        {
            await earlier;
            await work();
        }

        static async Task EndOfAsync(Task task) =>
            await task.ConfigureAwait(ConfigureAwaitOptions.ContinueOnCapturedContext | ConfigureAwaitOptions.SuppressThrowing);
    }

    public void Hold() => Enter(NodePhase.Held);

    /// <summary>Ends the process, and continues after a pause.</summary>
    public void Postpone() => Later(Enter(NodePhase.Waiting), RetryAfter, ContinueAsync);

    /// <summary>Ends the process and the membership.</summary>
    public void Retire() => Forget(NodePhase.Absent);

    public void Stop() => Forget(NodePhase.Stopped);

    /// <summary>The present process has ended by itself.</summary>
    public void Fail(Exception error, FailureSource source)
    {
        NodeFailure failure = rules.Judge(error, source);
        bool isRepeated = (failure.Verdict == NodeVerdict.Refill && Failure?.Verdict == NodeVerdict.Refill)
            || (error is MissingMachineException && Failure?.Error is MissingMachineException);
        Func<Task>? evidence = failure.Verdict == NodeVerdict.HandOver ? surroundings.TakeEvidence() : null;
        IRefillSite? site = failure.Verdict == NodeVerdict.Refill ? surroundings.NewRefillSite() : null;
        if (Phase == NodePhase.Running && failure.Verdict is NodeVerdict.Retry or NodeVerdict.Refill)
        {
            _shortLives = (_shortLives.Count + 1, failure.Reason);
        }

        int generation = Enter(NodePhase.Failed);
        Failure = site is not null && _refills < MaxRefills ? failure with { Stop = NodeStop.None } : failure;
        if (!isRepeated || (site is not null && _refills == MaxRefills))
        {
            surroundings.OnFailed(Failure);
        }

        switch (failure.Verdict)
        {
            case NodeVerdict.Retry:
                Later(generation, RetryAfter, () => OpenAsync(Failure));
                break;
            case NodeVerdict.Refill:
                TimeSpan pause = RetryAfter * Math.Min(Math.Pow(2, _refills - 1), MaxPause / RetryAfter);
                Later(generation, pause, () => RefillAsync(generation, site));
                break;
            case NodeVerdict.HandOver:
                _ = HandOverAsync(generation, evidence);
                break;
            default:
                // The next step is up to the control, the operator or the next activation.
                break;
        }
    }

    /// <returns>The new generation.</returns>
    private int Enter(NodePhase phase)
    {
        int generation = ++_generation;
        (Phase, Failure) = (Phase == NodePhase.Stopped ? Phase : phase, null);
        Task closed = surroundings.CloseAsync();
        DiskIdle = DiskIdle.IsCompleted ? closed : Task.WhenAll(DiskIdle, closed);
        return generation;
    }

    private int Forget(NodePhase phase)
    {
        (Member, _refills, _shortLives) = (null, 0, (0, ""));
        return Enter(phase);
    }

    private bool IsCurrent(int generation) => generation == _generation && Phase != NodePhase.Stopped;

    private void Later(int generation, TimeSpan pause, Func<Task> work)
    {
        if (IsCurrent(generation))
        {
            surroundings.After(pause, () => _ = IsCurrent(generation) ? work() : null);
        }
    }

    private Task ContinueAsync()
    {
        if (Member is null)
        {
            return TryConfigureAsync();
        }

        if (!surroundings.IsHeld)
        {
            return OpenAsync(earlier: null);
        }

        Hold();
        return surroundings.OnReadyAsync();
    }

    private async Task ConfigureAsync(int generation)
    {
        try
        {
            TAnswer answer = await surroundings.AskControlAsync();
            if (IsCurrent(generation) && (Member = surroundings.Adopt(answer)) is not null)
            {
                await ContinueAsync();
            }
            else if (IsCurrent(generation))
            {
                Enter(NodePhase.Waiting);
            }
        }
        catch (Exception error)
        {
            surroundings.OnDelayed(NodePhase.Asking, error);
            if (IsCurrent(generation))
            {
                Postpone();
            }
        }
    }

    /// <param name="earlier">The failure that stands until the node runs.</param>
    private async Task OpenAsync(NodeFailure? earlier)
    {
        if (Member is null)
        {
            return;
        }

        int generation = Enter(NodePhase.Opening);
        Failure = earlier;
        try
        {
            await surroundings.OpenAsync(DiskIdle);
        }
        catch (Exception error) when (IsCurrent(generation))
        {
            Fail(error, FailureSource.Surroundings);
        }

        if (!IsCurrent(generation))
        {
            return;
        }

        (Phase, Failure, _refills) = (NodePhase.Running, null, 0);
        if (_shortLives.Count > 0)
        {
            Later(generation, ShortLife, () => Task.FromResult(_shortLives = (0, "")));
        }

        await surroundings.OnReadyAsync();
    }

    /// <summary>It opens the disk in any case, because the files may have been put back.</summary>
    private async Task RefillAsync(int generation, IRefillSite? site)
    {
        _refills++;
        try
        {
            await DiskIdle;
            if (site is not null && await StateRefill.FetchAsync(site, () => IsCurrent(generation)) is { } state && IsCurrent(generation))
            {
                await UseDiskAsync(() => site.WriteAsync(state));
            }
        }
        catch (Exception error)
        {
            surroundings.OnDelayed(NodePhase.Failed, error);
        }

        if (IsCurrent(generation))
        {
            await OpenAsync(Failure);
        }
    }

    /// <param name="evidence">Null once it is kept.</param>
    private async Task HandOverAsync(int generation, Func<Task>? evidence)
    {
        try
        {
            if (evidence is not null)
            {
                await UseDiskAsync(evidence);
                evidence = null;
            }

            if (IsCurrent(generation))
            {
                await surroundings.RequestReplacementAsync();
            }
        }
        catch (Exception error)
        {
            surroundings.OnDelayed(NodePhase.Failed, error);
        }

        Later(generation, MarkAgainAfter, () => HandOverAsync(generation, evidence));
    }

    private LabException Unavailable(string what) => new(LabFailure.Unavailable, $"{name} {what}");
}
