namespace RaftOrleans.Core;

/// <summary>
/// The client of one group, for every caller and in every world. It finds the leader, batches commands, repeats them in one session until
/// their outcome is known, and ends each call in time. Thread-safe.
/// </summary>
/// <remarks>
/// A call waits in its <see cref="Lane"/> until the window has room, and then travels in an <see cref="Attempt"/>. A slow attempt is not
/// repeated: the client probes the nodes, and repeats it only if the leader has changed or the attempt seems lost. Any attempt can bring
/// the answer. This file has the calls of applications, which throw if they fail.
/// </remarks>
internal sealed partial class GroupClient : IThreadPoolWorkItem
{
    /// <summary>How long the client's own session lives without a command. A later command opens another one.</summary>
    private static readonly TimeSpan SessionLifetime = TimeSpan.FromMinutes(10);

    private static readonly TimeSpan OpenWithin = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan CloseWithin = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan ExplainWithin = TimeSpan.FromSeconds(2);

    private readonly INodeTransport _transport;
    private readonly ClientRuntime _runtime;
    private readonly ClientOptions _options;
    private readonly long _startedAt;
    private readonly Lock _lock = new();

    // ---- Calls ------------------------------------------------------------------------------------------------------
    private readonly LinkedList<PendingCall> _open = [];
    private readonly Lane _commands;
    private readonly Lane _reads = new(maxAttempts: 1_024, maxCallsPerAttempt: 1) { IsForReads = true };
    private readonly Lane _staleReads = new(maxAttempts: 1_024, maxCallsPerAttempt: 1) { IsForReads = true };
    private readonly Lane _requests = new(maxAttempts: 256, maxCallsPerAttempt: 1);
    private readonly Lane[] _lanes;
    private int _undelivered; // answers that wait for a thread; their callers will probably call again at once
    private long _lonelyAttempts = LonelyAttempts; // attempts in a row with one command that overlapped with no other
    private bool _isPosted; // whether the client is queued to send
    private string? _stopReason;

    // ---- The group --------------------------------------------------------------------------------------------------
    private readonly LeaderTracker _tracker;
    private readonly LeaderSearch _search;
    private GroupShape? _shape;
    private TimeSpan _describedAt = TimeSpan.MinValue; // when the latest successful question for the shape was asked
    private bool _isDescribing;
    private SharedSession? _session;
    private bool _isOpening;
    private (Task<string> Text, TimeSpan At)? _explanation;
    private string? _lastFailure; // of the transport, since the last answer

    // ---- Time -------------------------------------------------------------------------------------------------------
    private readonly ITimer _timer;
    private readonly TimeSpan?[] _probedAt = new TimeSpan?[GroupSpecification.MaxNodes + 1]; // the oldest unanswered probe of each node
    private readonly TimeSpan?[] _heardAt = new TimeSpan?[GroupSpecification.MaxNodes + 1]; // when the latest answered probe was sent
    private TimeSpan _timerDue = TimeSpan.MaxValue;
    private TimeSpan _firstDeadline = TimeSpan.MaxValue;
    private TimeSpan _nextProbes = TimeSpan.MinValue;
    private TimeSpan _relayProbedAt = TimeSpan.MinValue;
    private Route? _unansweredRelay;

    public GroupClient(string name, INodeTransport transport, ClientRuntime runtime, ClientOptions options)
    {
        (Name, _transport, _runtime, _options) = (name, transport, runtime, options);
        _startedAt = Time.GetTimestamp();
        _tracker = new LeaderTracker(transport.IsAbsent);
        _search = new LeaderSearch(options.Searches, place => Later(() => SearchAfterAsync(place)));
        _commands = new Lane(options.Duties.LimitsCalls() ? options.MaxBatchesInFlight : int.MaxValue, options.MaxCommandsPerBatch);
        _lanes = [_requests, _commands, _reads, _staleReads];
        Floor = new VersionFloor(Time, options.Duties);

        // The ticks do not belong to the caller that has created the client.
        using (ExecutionContext.SuppressFlow())
        {
            _timer = Time.CreateTimer(static client => ((GroupClient)client!).OnTimer(), this, Never, Never);
        }
    }

    public string Name { get; }

    public TimeProvider Time => _runtime.Time;

    /// <summary>How long a call may take.</summary>
    public TimeSpan Timeout => _options.Timeout;

    /// <inheritdoc cref="SearchBudget.Surveys"/>
    public AsyncGate? Surveys => _options.Searches?.Surveys;

    /// <summary>The floor for the ETags or tokens of this group.</summary>
    public VersionFloor Floor { get; }

    /// <summary>The monotonic clock of deadlines.</summary>
    public TimeSpan Now => Time.GetElapsedTime(_startedAt);

    /// <summary>The calls that wait, the oldest first.</summary>
    public IReadOnlyList<PendingCall> OpenCalls
    {
        get
        {
            lock (_lock)
            {
                return [.. _open];
            }
        }
    }

    private static TimeSpan Never => System.Threading.Timeout.InfiniteTimeSpan;

    /// <summary>Has a command applied once, in the session that all callers share.</summary>
    /// <param name="deadline">When to give up, by <see cref="Now"/>; null for <see cref="Timeout"/> from now.</param>
    /// <param name="floor">See <see cref="PendingCall.Floor"/>.</param>
    /// <returns>The answer of the state machine.</returns>
    /// <exception cref="TimeoutException">The time is up; the message says whether the command may still be applied.</exception>
    /// <exception cref="RaftException">The client is overloaded, the group rejects the command, or the outcome cannot be found out.</exception>
    public async Task<ReadOnlyMemory<byte>> SendAsync(ReadOnlyMemory<byte> command, CancellationToken cancellationToken, TimeSpan? deadline = null, long? floor = null)
    {
        PendingCall call = new(this) { Command = command, Floor = floor, UsesOwnSession = true, IsPatient = true, Deadline = deadline ?? Now + Timeout };
        ProposalAnswer answer = await WriteAsync(call, cancellationToken);
        return answer.Outcome == ProposalOutcome.Applied ? answer.Result : throw await FailureAsync(call);
    }

    /// <summary>Has a command applied once in a session of the caller, which is never replaced.</summary>
    /// <returns>The answer; null if the session has ended, and with it all that this command may have done in its name.</returns>
    /// <inheritdoc cref="SendAsync(ReadOnlyMemory{byte}, CancellationToken, TimeSpan?, long?)"/>
    public async Task<ReadOnlyMemory<byte>?> SendAsync(
        SharedSession session, ReadOnlyMemory<byte> command, CancellationToken cancellationToken, TimeSpan? deadline = null)
    {
        PendingCall call = new(this) { Command = command, Session = session, IsPatient = true, Deadline = deadline ?? Now + Timeout };
        return await WriteAsync(call, cancellationToken) switch
        {
            { Outcome: ProposalOutcome.Applied } answer => answer.Result,
            { Outcome: ProposalOutcome.SessionExpired } or { Reason: SessionEnded } => default(ReadOnlyMemory<byte>?),
            _ => throw await FailureAsync(call),
        };
    }

    /// <summary>Opens a session for a caller that keeps it alive itself.</summary>
    /// <exception cref="LabException"><see cref="LabFailure.Conflict"/> if the group has too many sessions.</exception>
    /// <exception cref="TimeoutException">The time is up.</exception>
    public async Task<SharedSession> OpenSessionAsync(TimeSpan lifetime, CancellationToken cancellationToken)
    {
        PendingCall call = NewOpening(lifetime, Now + Timeout);
        ProposalAnswer answer = await WriteAsync(call, cancellationToken);
        return answer.Outcome == ProposalOutcome.Applied ? new SharedSession(SessionOptions.NumberIn(answer)) : throw await FailureAsync(call);
    }

    /// <summary>Answers a query.</summary>
    /// <exception cref="TimeoutException">The time is up.</exception>
    /// <exception cref="RaftException">The client is overloaded, or the state machine has thrown.</exception>
    public async Task<ReadAnswer> AskAsync(
        ReadOnlyMemory<byte> query, ReadConsistency consistency, CancellationToken cancellationToken, TimeSpan? deadline = null)
    {
        PendingCall call = new(this) { Query = new ReadRequest(query, consistency), IsPatient = true, Deadline = deadline ?? Now + Timeout };
        await Submit(call, cancellationToken);
        return call.IsLate ? throw await FailureAsync(call) : call.Read.OrThrow();
    }

    /// <inheritdoc cref="INodeTransport.GetStatusAsync"/>
    public Task<GroupStatus> GetStatusAsync(CancellationToken cancellationToken) => _transport.GetStatusAsync(cancellationToken);

    /// <summary>Closes the shared session, so that the group need not remember it until it expires.</summary>
    public async Task CloseAsync()
    {
        SharedSession? session;
        lock (_lock)
        {
            (session, _session) = (_session, null);
        }

        try
        {
            if (session is not null)
            {
                await RequestAsync(new CloseSessionRequest(session.Number), via: null, CloseWithin, CancellationToken.None);
            }
        }
        catch (LabException)
        {
            // The session expires instead.
        }
    }

    /// <summary>Ends all calls, and all later ones, as if their time were up.</summary>
    /// <param name="reason">Follows the group's name in the message.</param>
    public void Stop(string reason)
    {
        lock (_lock)
        {
            _stopReason = reason;
            while (_open.First is { } first)
            {
                Expire(first.Value);
            }
        }
    }

    /// <summary>The exception for a call whose time is up. It says what the group lacks.</summary>
    /// <param name="outcome">What became of a command, or empty.</param>
    public async Task<Exception> LateAsync(string outcome) => _options.Late(_stopReason is { } reason
        ? $"group '{Name}' {reason}{outcome}"
        : FormattableString.Invariant($"group '{Name}' did not answer within {Timeout.TotalSeconds} s: {await ExplainAsync()}{outcome}"));

    /// <summary>The same for a command that no node can have got.</summary>
    public async Task<Exception> NotAppliedAsync() => (await LateAsync("; the command was not applied")).AsNotApplied();

    private PendingCall NewOpening(TimeSpan lifetime, TimeSpan deadline) => new(this)
    {
        Request = new OpenSessionRequest(lifetime) { Key = _options.Duties.UsesKeys() ? _runtime.NextRandom(SessionOptions.MaxKey) : 0 },
        IsPatient = true,
        Deadline = deadline,
    };

    private async Task<Exception> FailureAsync(PendingCall call)
    {
        bool isCommand = call.Query is null && call.Request is null;
        if (call.IsLate && isCommand && call.Unanswered <= 0)
        {
            return await NotAppliedAsync();
        }

        return call.IsLate ? await LateAsync(isCommand ? "; the command may still be applied" : "")
            : call.Answer.Outcome == ProposalOutcome.Unknown ? new OutcomeUnknownException(Name, call.Answer.Reason ?? SessionEnded)
            : new LabException(LabFailure.Conflict, $"group '{Name}' refused the {(isCommand ? "command" : "session")}: {call.Answer.Reason}");
    }

    /// <summary>Thousands of calls can time out together. They share one question for the status.</summary>
    private Task<string> ExplainAsync()
    {
        TaskCompletionSource<string> text = new();
        lock (_lock)
        {
            if (_explanation is { } recent && (!recent.Text.IsCompleted || Now - recent.At < TimeSpan.FromSeconds(1)))
            {
                return recent.Text;
            }

            _explanation = (text.Task, Now);
        }

        Later(async () => text.SetResult(await FindReasonAsync()));
        return text.Task;
    }

    private async Task<string> FindReasonAsync()
    {
        if (_options.Searches is { Searching: > SearchBudget.MaxExplained and var groups })
        {
            return $"this process waits for the leaders of {groups} groups; `raft cluster` shows what they lack";
        }

        try
        {
            TimeSpan late = Now + ExplainWithin;
            Task<GroupStatus> AskAsync() => Now < late ? _transport.GetStatusAsync(CancellationToken.None) : throw new TimeoutException();
            Task<GroupStatus> asking = _options.Searches?.Explanations.RunAsync(AskAsync, CancellationToken.None) ?? AskAsync();
            GroupStatus status = await asking.WaitAsync(ExplainWithin, Time);
            return GroupTrouble.Explain(status, _lastFailure is { } failure
                ? $"and calls to it fail: {failure}"
                : $"and is overloaded, has a slow disk, or cannot be reached from here or by a {QuorumLack.Noun(status.Variant)}");
        }
        catch (Exception failure)
        {
            return failure is LabException { Reason: LabFailure.NotFound }
                ? _options.WhyMissing
                : $"its nodes do not report their status: {failure.Message}";
        }
    }

    /// <summary>Starts rare work on a thread that holds no lock and belongs to no grain. The work must not throw.</summary>
    private void Later(Func<Task> work) => _runtime.Post(new Work(work), isUrgent: false);

    private sealed class Work(Func<Task> work) : IThreadPoolWorkItem
    {
        public void Execute() => _ = work();
    }
}
