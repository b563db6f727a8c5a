namespace RaftOrleans.Core;

/// <content>What reaches the node: at once, or in turn where its process is frozen or slow.</content>
internal abstract partial class NodeHost
{
    /// <summary>Bytes of waiting messages and commands, after which no more may come.</summary>
    public const long MostWaitingBytes = 64 << 20;

    private readonly Queue<(StepCause Cause, Action<RaftNode, TimeSpan> Input, long Bytes)> _inbox = new();
    private long _waitingBytes;
    private bool _isWorking;

    /// <summary>Whether the process waits for its disk (<see cref="WaitsForDisk"/>).</summary>
    private bool _isBlocked;

    /// <summary>Whether an input that comes now has to wait: for the process to continue, or for those before it.</summary>
    protected bool IsBusy => IsPaused || StepTime > TimeSpan.Zero || _isBlocked || (_isWorking && _inbox.Count > 0);

    /// <summary>Whether the process gets no input while its disk is at work.</summary>
    protected virtual bool WaitsForDisk => false;

    /// <summary>Whether messages and calls may still come. Commands of users and answers of the disk are never refused.</summary>
    protected bool HasRoom => !IsBusy || (_inbox.Count < MostWaiting && _waitingBytes < MostWaitingBytes);

    /// <summary>A message has arrived.</summary>
    public void Receive(Message message)
    {
        StepCause cause = new("receive", TraceEvents.Recv, message);
        if (!IsBusy)
        {
            Handle(message, static (core, message, now) => core.Receive(message, now), cause);
        }
        else if (HasRoom)
        {
            Wait(message, static (core, message, now) => core.Receive(message, now), cause, MessageCodec.EstimateSize(message));
        }
        else
        {
            Lost(message, "the process is behind, and had no room for it");
        }
    }

    /// <summary>Hands the node an input, now or when the process continues.</summary>
    /// <exception cref="ArgumentException">The node does not take this; the caller's mistake, and nothing has happened.</exception>
    public void Input(string what, Action<RaftNode, TimeSpan> input) =>
        Input(what, input, static (core, input, now) => input(core, now), TraceEvents.Control);

    /// <summary>The same with what the input is made of apart from it, so that what clients ask all the time makes no closure.</summary>
    /// <param name="bytes">How much memory it holds while it waits.</param>
    protected void Input<T>(string what, T argument, Action<RaftNode, T, TimeSpan> input, string happened, long bytes = 0)
    {
        StepCause cause = new(what, happened, Why: what);
        if (Core is not null && IsBusy)
        {
            Wait(argument, input, cause, bytes);
        }
        else if (Core is not null)
        {
            input(Core, argument, clock.Now);
            WantTurn(cause);
        }
    }

    /// <summary>The same for what comes from the process itself.</summary>
    protected void HandleInTurn<T>(T argument, Action<RaftNode, T, TimeSpan> input, StepCause cause)
    {
        if (IsBusy)
        {
            Wait(argument, input, cause);
        }
        else
        {
            Handle(argument, input, cause);
        }
    }

    /// <summary>The time has passed that the process takes for some inputs. Those it has not come to when it ends are lost.</summary>
    protected void Work(int inputs)
    {
        _isWorking = false;
        if (IsRunning && !_isBlocked && _inbox.Count > 0)
        {
            HandleWaiting("late", Math.Min(inputs, _inbox.Count));
            if (_inbox.Count > 0)
            {
                WorkLater();
            }
        }
    }

    /// <summary>How long the process takes for every input; zero for no time, as usual.</summary>
    protected abstract TimeSpan StepTime { get; }

    /// <summary>Most inputs that may wait when another message or call comes.</summary>
    protected abstract int MostWaiting { get; }

    /// <summary>How many of the inputs that wait share a turn; at least 1. The number must not affect safety.</summary>
    protected virtual int NextBatch(int waiting) => 1;

    /// <summary>Calls <see cref="Work"/> with the number of inputs after a time.</summary>
    protected abstract void WorkAfter(TimeSpan time, int inputs);

    /// <summary>A message is lost, because the inbox is full.</summary>
    protected abstract void Lost(Message message, string why);

    /// <summary>Apart from the callers, so that an input that is handled at once makes no closure.</summary>
    private void Wait<T>(T argument, Action<RaftNode, T, TimeSpan> input, StepCause cause, long bytes = 0) =>
        Wait((core, now) => input(core, argument, now), cause, bytes);

    private void Wait(Action<RaftNode, TimeSpan> input, StepCause cause, long bytes = 0)
    {
        _inbox.Enqueue((cause, input, bytes));
        _waitingBytes += bytes;
        WorkLater();
    }

    /// <summary>Comes to the inputs that wait when the process has time for them.</summary>
    private void WorkLater()
    {
        if (!_isWorking && IsRunning && !_isBlocked)
        {
            _isWorking = true;
            int inputs = NextBatch(_inbox.Count);
            WorkAfter(StepTime * inputs, inputs);
        }
    }

    /// <summary>Has the node take some of the inputs that wait, and then a turn.</summary>
    private void HandleWaiting(string what, int inputs)
    {
        for (int more = inputs - 1; Core is not null; more--)
        {
            (StepCause cause, Action<RaftNode, TimeSpan> input, long bytes) = _inbox.Dequeue();
            _waitingBytes -= bytes;

            // The step of a timeout depends on the node's reaction, so it is made afterwards.
            if (more <= 0 || cause.Event == TraceEvents.Tick)
            {
                Handle(input, static (core, input, now) => input(core, now), cause with { What = what });
                return;
            }

            if (Take(what, input, static (core, input, now) => input(core, now), clock.Now))
            {
                Took(cause);
            }
        }
    }

    private void Handle<T>(T argument, Action<RaftNode, T, TimeSpan> input, StepCause cause)
    {
        if (Take(cause.What, argument, input, clock.Now))
        {
            WantTurn(cause);
        }
    }

    /// <param name="argument">Passed to the input, so that it needs no closure: this runs at every event.</param>
    private bool Take<T>(string what, T argument, Action<RaftNode, T, TimeSpan> input, TimeSpan now)
    {
        if (Core is null)
        {
            return false;
        }

        try
        {
            input(Core, argument, now);
            return true;
        }
        catch (DiskFailedException error)
        {
            // The content of the disk is unknown now, so the process ends.
            Failed(what, error.InnerException ?? error, isDisk: true);
        }
        catch (Exception error) when (IsOfNode(error))
        {
            Failed(what, error, isDisk: false);
        }

        return false;
    }
}
