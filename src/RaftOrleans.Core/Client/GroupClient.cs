namespace RaftOrleans.Core;

/// <summary>
/// The client of one group, for every caller and in every world. It finds the leader, batches commands, repeats them in one session until
/// their outcome is known, and ends each call in time. Thread-safe.
/// </summary>
/// <remarks>
/// This type has the kinds of calls, and <see cref="CallPump"/> carries them out. Those of applications throw if they fail. Those of
/// <see cref="IRaftGroup"/> return their outcome, and can address one node.
/// </remarks>
internal sealed class GroupClient
{
    private static readonly TimeSpan CloseWithin = TimeSpan.FromSeconds(1);

    private readonly CallPump _pump;
    private readonly ClientFailures _failures;

    public GroupClient(string name, INodeTransport transport, ClientRuntime runtime, ClientOptions options)
    {
        Name = name;
        Floor = new VersionFloor(runtime.Time, options.Duties);
        _pump = new CallPump(name, transport, runtime, options, Floor);
        _failures = new ClientFailures(name, _pump);
    }

    public string Name { get; }

    public ClientOptions Options => _pump.Options;

    public TimeProvider Time => _pump.Runtime.Time;

    /// <summary>How long a call may take.</summary>
    public TimeSpan Timeout => Options.Timeout;

    /// <inheritdoc cref="SearchBudget.Surveys"/>
    public AsyncGate? Surveys => Options.Searches?.Surveys;

    /// <summary>The floor for the ETags or tokens of this group.</summary>
    public VersionFloor Floor { get; }

    /// <summary>The monotonic clock of deadlines.</summary>
    public TimeSpan Now => _pump.Now;

    /// <summary>The calls that wait, the oldest first.</summary>
    public IReadOnlyList<PendingCall> OpenCalls
    {
        get
        {
            lock (_pump.Lock)
            {
                return _pump.Calls.Where(static _ => true);
            }
        }
    }

    /// <summary>Has a command applied once, in the session that all callers share.</summary>
    /// <param name="deadline">When to give up, by <see cref="Now"/>; null for <see cref="Timeout"/> from now.</param>
    /// <param name="floor">See <see cref="PendingCall.Floor"/>.</param>
    /// <returns>The answer of the state machine.</returns>
    /// <exception cref="TimeoutException">The time is up; the message says whether the command may still be applied.</exception>
    /// <exception cref="RaftException">The client is overloaded, the group rejects the command, or the outcome cannot be found out.</exception>
    public async Task<ReadOnlyMemory<byte>> SendAsync(
        ReadOnlyMemory<byte> command, CancellationToken cancellationToken, TimeSpan? deadline = null, long? floor = null)
    {
        PendingCall call =
            new(_pump) { Command = command, Floor = floor, UsesOwnSession = true, IsPatient = true, Deadline = deadline ?? Now + Timeout };
        ProposalAnswer answer = await WriteAsync(call, cancellationToken);
        return answer.Outcome == ProposalOutcome.Applied ? answer.Result : throw await _failures.OfAsync(call);
    }

    /// <summary>Has a command applied once in a session of the caller, which is never replaced.</summary>
    /// <returns>The answer; null if the session has ended, and with it all that this command may have done in its name.</returns>
    /// <inheritdoc cref="SendAsync(ReadOnlyMemory{byte}, CancellationToken, TimeSpan?, long?)"/>
    public async Task<ReadOnlyMemory<byte>?> SendAsync(
        SharedSession session, ReadOnlyMemory<byte> command, CancellationToken cancellationToken, TimeSpan? deadline = null)
    {
        PendingCall call = new(_pump) { Command = command, Session = session, IsPatient = true, Deadline = deadline ?? Now + Timeout };
        return await WriteAsync(call, cancellationToken) switch
        {
            { Outcome: ProposalOutcome.Applied } answer => answer.Result,
            { Outcome: ProposalOutcome.SessionExpired } or { Reason: ReplyReader.SessionEnded } => default(ReadOnlyMemory<byte>?),
            _ => throw await _failures.OfAsync(call),
        };
    }

    /// <summary>Opens a session for a caller that keeps it alive itself.</summary>
    /// <exception cref="LabException"><see cref="LabFailure.Conflict"/> if the group has too many sessions.</exception>
    /// <exception cref="TimeoutException">The time is up.</exception>
    public async Task<SharedSession> OpenSessionAsync(TimeSpan lifetime, CancellationToken cancellationToken)
    {
        PendingCall call = _pump.Session.NewOpening(lifetime, Now + Timeout);
        ProposalAnswer answer = await WriteAsync(call, cancellationToken);
        return answer.Outcome == ProposalOutcome.Applied
            ? new SharedSession(SessionOptions.NumberIn(answer))
            : throw await _failures.OfAsync(call);
    }

    /// <summary>Answers a query.</summary>
    /// <exception cref="TimeoutException">The time is up.</exception>
    /// <exception cref="RaftException">The client is overloaded, or the state machine has thrown.</exception>
    public async Task<ReadAnswer> AskAsync(
        ReadOnlyMemory<byte> query, ReadConsistency consistency, CancellationToken cancellationToken, TimeSpan? deadline = null)
    {
        PendingCall call =
            new(_pump) { Query = new ReadRequest(query, consistency), IsPatient = true, Deadline = deadline ?? Now + Timeout };
        await _pump.Submit(call, cancellationToken);
        return call.IsLate ? throw await _failures.OfAsync(call) : call.Read.OrThrow();
    }

    /// <inheritdoc cref="INodeTransport.GetStatusAsync"/>
    public Task<GroupStatus> GetStatusAsync(CancellationToken cancellationToken) => _pump.Transport.GetStatusAsync(cancellationToken);

    /// <summary>Answers a linearizable query on which a lease depends, even if the client refuses other calls.</summary>
    /// <exception cref="LabException">The time is up, or the state machine has thrown.</exception>
    public async Task<ReadAnswer> AskUrgentlyAsync(ReadOnlyMemory<byte> query, TimeSpan deadline, CancellationToken cancellationToken)
    {
        ReadRequest read = new(query, ReadConsistency.Linearizable);
        PendingCall call = new(_pump) { Query = read, IsPatient = true, IsUrgent = true, Deadline = deadline };
        await _pump.Submit(call, cancellationToken);
        return call.IsLate ? throw new LabException(LabFailure.TimedOut, $"group '{Name}' did not answer in time") : call.Read.OrThrow();
    }

    /// <inheritdoc cref="IRaftGroup.ProposeAsync"/>
    public Task<ProposalAnswer> ProposeAsync(
        ReadOnlyMemory<byte> command, NodeId? via, TimeSpan within, CancellationToken cancellationToken) =>
        WriteAsync(new PendingCall(_pump) { Command = command, Deadline = After(within) }, via, cancellationToken);

    /// <summary>Has a command applied once in the client's own session, and also returns its place there.</summary>
    public async Task<(ProposalAnswer Answer, CommandHeader Header)> ProposeOnceAsync(ReadOnlyMemory<byte> command, TimeSpan within)
    {
        PendingCall call = new(_pump) { Command = command, UsesOwnSession = true, Deadline = After(within) };
        return (await WriteAsync(call, CancellationToken.None), call.Header);
    }

    /// <inheritdoc cref="IRaftGroup.RequestAsync"/>
    public Task<ProposalAnswer> RequestAsync(LeaderRequest request, NodeId? via, TimeSpan within, CancellationToken cancellationToken)
    {
        TimeSpan deadline = After(within);
        PendingCall call = request switch
        {
            SessionCommandRequest sent =>
                new(_pump) { Command = sent.Command, Header = new(sent.Session, sent.Sequence, sent.FirstOutstanding), Deadline = deadline },
            NamedCommandRequest named => new(_pump) { Command = named.Command, Header = CommandHeader.Of(named.Id), Deadline = deadline },
            _ => new(_pump) { Request = request, Deadline = deadline },
        };
        return request.Validate() is { } problem
            ? Task.FromException<ProposalAnswer>(new LabException(LabFailure.Invalid, problem))
            : WriteAsync(call, via, cancellationToken);
    }

    /// <inheritdoc cref="IRaftGroup.ReadAsync(ReadRequest, NodeId?, TimeSpan?, CancellationToken)"/>
    public async Task<ReadAnswer> ReadAsync(ReadRequest request, NodeId? via, TimeSpan within, CancellationToken cancellationToken)
    {
        PendingCall call = new(_pump) { Query = request, Deadline = After(within) };
        if (via is { } node)
        {
            return (await AskNodeAsync(call, node, cancellationToken))?.Read.OrThrow() ?? call.Read;
        }

        await _pump.Submit(call, cancellationToken);
        return call.Read.OrThrow();
    }

    /// <inheritdoc cref="ShapeLookup.CheckAsync"/>
    public ValueTask<NodeId> CheckAsync(NodeId node, int commandBytes, CancellationToken cancellationToken) =>
        _pump.Shape.CheckAsync(node, commandBytes, cancellationToken);

    /// <inheritdoc cref="ShapeLookup.Forget"/>
    public void Forget() => _pump.Shape.Forget();

    /// <summary>Passes on what the caller has learned in another way, which saves the next call a search.</summary>
    public void Hint(NodeId node, NodeHint hint)
    {
        lock (_pump.Lock)
        {
            node = node.WithoutIncarnation();
            if (hint == NodeHint.Silent)
            {
                _pump.Tracker.IsSilent(node, Now);
            }
            else if (hint == NodeHint.Running)
            {
                _pump.Tracker.MayAnswer(node);
            }
            else if (_pump.Tracker.Leader?.Node != node)
            {
                _pump.Tracker.Leads(new Route(node));
            }
        }
    }

    /// <summary>Ends the calls that have a token as if their time were up, for a caller with a clock of its own.</summary>
    /// <returns>False if there is none. A call to a single node does not wait here.</returns>
    public bool ExpireCallsOf(CancellationToken cancellationToken)
    {
        lock (_pump.Lock)
        {
            List<PendingCall> calls = _pump.Calls.Where(call => call.Cancellation.Token == cancellationToken);
            calls.ForEach(_pump.Calls.Expire);
            return calls.Count > 0;
        }
    }

    /// <summary>Whether most nodes have answered a recent probe. If calls wait all the same, the group is electing.</summary>
    public bool ReachesMajority(TimeSpan within)
    {
        lock (_pump.Lock)
        {
            return _pump.Prober.HasHeardMajority(Now - within);
        }
    }

    /// <param name="waitingElsewhere">Calls that the caller has accepted and not passed on yet.</param>
    /// <exception cref="RaftOverloadedException">There is no room for one more call.</exception>
    public void RequireRoom(int waitingElsewhere)
    {
        lock (_pump.Lock)
        {
            if (_pump.Calls.Count + waitingElsewhere >= Options.MaxWaitingCalls)
            {
                throw new RaftOverloadedException(Name, Options.MaxWaitingCalls);
            }
        }
    }

    /// <summary>Runs work on a thread that holds no lock and belongs to no grain. The work must not throw.</summary>
    public void Run(Action work) => _pump.Later(() =>
    {
        work();
        return Task.CompletedTask;
    });

    /// <summary>Closes the shared session, so that the group need not remember it until it expires.</summary>
    public async Task CloseAsync()
    {
        SharedSession? session;
        lock (_pump.Lock)
        {
            session = _pump.Session.Leave();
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
    public void Stop(string reason) => _pump.Stop(reason);

    /// <summary>From now on, calls <see cref="Stop"/> when calls have waited for a time in which the group has served none.</summary>
    /// <remarks>Each call begins that time anew, and resumes a client that has stopped.</remarks>
    /// <param name="silence">The time; a group that is known to be slow gets more.</param>
    public void StopWhenSilent(TimeSpan silence, string reason) => _pump.StopWhenSilent(silence, reason);

    /// <inheritdoc cref="ClientFailures.LateAsync"/>
    public Task<Exception> LateAsync(string outcome) => _failures.LateAsync(outcome);

    /// <inheritdoc cref="ClientFailures.NotAppliedAsync"/>
    public Task<Exception> NotAppliedAsync() => _failures.NotAppliedAsync();

    private TimeSpan After(TimeSpan within) => within > TimeSpan.MaxValue - Now ? TimeSpan.MaxValue : Now + within;

    private Task<ProposalAnswer> WriteAsync(PendingCall call, NodeId? via, CancellationToken cancellationToken) =>
        via is { } node ? WriteToNodeAsync(call, node, cancellationToken) : WriteAsync(call, cancellationToken);

    private Task<ProposalAnswer> WriteAsync(PendingCall call, CancellationToken cancellationToken) =>
        RaftActivities.AreListenedTo && Options.IsTraced ? FollowAsync(call, cancellationToken) : _pump.Submit(call, cancellationToken);

    private Task<ProposalAnswer> FollowAsync(PendingCall call, CancellationToken cancellationToken) =>
        RaftActivities.FollowAsync(Name, () =>
        {
            call.Parent = RaftActivities.CurrentParent;
            return _pump.Submit(call, cancellationToken);
        });

    private Task<ProposalAnswer> WriteToNodeAsync(PendingCall call, NodeId node, CancellationToken cancellationToken) =>
        RaftActivities.FollowAsync(
            Name, async () => await AskNodeAsync(call, node, cancellationToken) is { } reply ? reply[0] : ProposalAnswer.Unknown(NodeId.None));

    /// <summary>Sends a call to one node, once.</summary>
    /// <returns>Null if the node has not answered in time; it may have received the call.</returns>
    private async Task<NodeReply?> AskNodeAsync(PendingCall call, NodeId node, CancellationToken cancellationToken)
    {
        TimeSpan within = TimeSpan.FromMilliseconds(Math.Clamp((call.Deadline - Now).TotalMilliseconds, 0, int.MaxValue));
        await CheckAsync(node, call.Command.Length, cancellationToken);
        call.Parent = RaftActivities.CurrentParent;
        NodeReply reply;
        try
        {
            Route route = new(node.WithoutIncarnation());
            Attempt attempt = new(_pump.Lanes.Requests, route, [call], Now) { Batch = AttemptBuilder.BatchOf([call]) };
            reply = await attempt.SendAsync(_pump.Transport).WaitAsync(within, Time, cancellationToken);
        }
        catch (Exception) when (!cancellationToken.IsCancellationRequested)
        {
            return null;
        }

        if (reply.Reach == NodeReach.NoGroup)
        {
            Forget();
            throw new LabException(LabFailure.NotFound, $"there is no group '{Name}'");
        }

        return reply.Reach == NodeReach.Reached
            ? reply
            : throw new LabException(LabFailure.Unavailable, Diagnoses.Crashed($"node {node} of group '{Name}'"));
    }
}
