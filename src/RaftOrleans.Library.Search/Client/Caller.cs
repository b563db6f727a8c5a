namespace RaftOrleans.Library.Search;

/// <summary>The ways in which a caller can send a command.</summary>
internal enum CommandWay
{
    /// <summary>Without deduplication, so the client may repeat it only if it certainly went nowhere.</summary>
    Plain,

    /// <summary>With an id of the caller, who repeats it.</summary>
    Named,

    /// <summary>In a session of the caller, who repeats it.</summary>
    Session,

    /// <summary>In the client's own session, with the outcome as a value.</summary>
    Once,

    /// <summary>The same as applications call it, with exceptions.</summary>
    Send,
}

/// <summary>Makes one drawn call after the other, and records what it is told.</summary>
internal sealed class Caller(CallSite site, CallHistory history, GroupRequests requests)
{
    public const string Sessions = "sessions";

    private const int MaxTries = 3;

    private long _values;
    private long _session;
    private long _sequence;
    private bool _isClosed;

    /// <summary>The highest index in its answers, which its session reads must have.</summary>
    private long _index;
    private string? _lastRead;

    private DeterministicRandom Random => site.Random;

    private SearchPlan Plan => site.World.Plan.Nodes;

    public async Task RunAsync()
    {
        while (site.World.HasFaults)
        {
            await site.Process.DelayAsync(Random.NextTime(TimeSpan.Zero, Plan.FaultTime / 40));
            await (Random.NextInt32(20) switch
            {
                < 7 => WriteAsync(CommandWay.Plain),
                < 12 => WriteAsync((CommandWay)(1 + Random.NextInt32(4))),
                < 18 => ReadAsync((ReadConsistency)Random.NextInt32(5), Random.Chance(0.5) ? CallHistory.List : CallHistory.Register),
                18 => TendSessionAsync(),
                _ => requests.MakeAsync(site),
            });
        }
    }

    /// <summary>After the healing, every kind of command and read must succeed. The last read shows all that has happened.</summary>
    public async Task SucceedAsync()
    {
        foreach (CommandWay way in Enum.GetValues<CommandWay>())
        {
            await RepeatAsync(() => WriteAsync(way));
        }

        foreach (ReadConsistency consistency in Enum.GetValues<ReadConsistency>().Reverse())
        {
            await RepeatAsync(() => ReadAsync(consistency, CallHistory.List));
        }

        await RepeatAsync(() => ReadAsync(ReadConsistency.Linearizable, CallHistory.Register));
    }

    private async Task RepeatAsync(Func<Task<bool>> call)
    {
        while (!await call())
        {
            await site.Process.DelayAsync(Plan.Options.HeartbeatInterval);
        }
    }

    /// <returns>Whether it was applied.</returns>
    private async Task<bool> WriteAsync(CommandWay way)
    {
        if (way == CommandWay.Session && _session == 0 && !await OpenSessionAsync())
        {
            return false;
        }

        Operation write = DrawWrite();
        ReadOnlyMemory<byte> command = KeyValueClient.CommandOf(write.Function, write.Key, write.Value, write.From);
        ProposalAnswer answer = await SendAsync(way, command);
        history.Wrote(write, way, answer);
        _index = Math.Max(_index, answer.Index);
        return answer.Outcome == ProposalOutcome.Applied;
    }

    private Operation DrawWrite()
    {
        string value = $"{(site.Number * 1_000_000) + ++_values}";
        return Random.NextInt32(10) switch
        {
            < 7 => history.Begin(site.Number, OperationFunction.Append, CallHistory.List) with { Value = value },
            7 => history.Begin(site.Number, OperationFunction.Cas, CallHistory.Register) with { Value = value, From = _lastRead },
            _ => history.Begin(site.Number, OperationFunction.Write, CallHistory.Register) with { Value = value },
        };
    }

    private Task<ProposalAnswer> SendAsync(CommandWay way, ReadOnlyMemory<byte> command)
    {
        (GroupClient client, CallArguments with) = (site.Client, site.Draw());
        return way switch
        {
            CommandWay.Plain => site.WriteAsync(with, token => client.ProposeAsync(command, with.Via, with.Within, token)),
            CommandWay.Named => RequestAgainAsync(new NamedCommandRequest(new CommandId(site.World.Now.Ticks + 1, site.Number), command)),
            CommandWay.Session => SendInSessionAsync(command),
            CommandWay.Once => site.WriteAsync(
                with with { CancelAfter = null }, async _ => (await client.ProposeOnceAsync(command, with.Within)).Answer),
            _ => site.WriteAsync(with, async token =>
                ProposalAnswer.Applied(0, await client.SendAsync(command, token, client.Now + with.Within), NodeId.None)),
        };
    }

    /// <summary>A refusal of a repetition says nothing about the calls before it.</summary>
    private async Task<ProposalAnswer> RequestAgainAsync(LeaderRequest request)
    {
        ProposalAnswer first = await site.RequestAsync(request);
        for (int tries = 1; tries < MaxTries && first.Outcome == ProposalOutcome.Unknown; tries++)
        {
            if (await site.RequestAsync(request) is { Outcome: ProposalOutcome.Applied } applied)
            {
                return applied;
            }
        }

        return first;
    }

    private async Task<ProposalAnswer> SendInSessionAsync(ReadOnlyMemory<byte> command)
    {
        _sequence++;
        return NoteSession(await RequestAgainAsync(new SessionCommandRequest(_session, _sequence, _sequence, command)));
    }

    private async Task<bool> OpenSessionAsync()
    {
        // Some sessions expire between two calls. After the healing, one must last long enough for a command.
        TimeSpan lifetime = site.World.HasFaults && Random.Chance(0.5) ? Plan.Options.ElectionTimeoutMax : TimeSpan.FromMinutes(1);
        long key = Random.Chance(0.5) ? 0 : site.Process.NextRandom(SessionOptions.MaxKey);
        ProposalAnswer answer = await site.RequestAsync(new OpenSessionRequest(lifetime) { Key = key });
        if (answer.Outcome == ProposalOutcome.Applied)
        {
            (_session, _sequence, _isClosed) = (SessionOptions.NumberIn(answer), 0, false);
        }

        return _session != 0;
    }

    private async Task TendSessionAsync()
    {
        if (_session == 0)
        {
            await OpenSessionAsync();
        }
        else if (_isClosed || Random.Chance(0.5))
        {
            NoteSession(await site.RequestAsync(new KeepSessionAliveRequest(_session)));
        }
        else
        {
            _isClosed = (await site.RequestAsync(new CloseSessionRequest(_session))).Outcome == ProposalOutcome.Applied;
        }
    }

    private ProposalAnswer NoteSession(ProposalAnswer answer)
    {
        site.World.Require(
            !_isClosed || answer.Outcome != ProposalOutcome.Applied, Sessions, () => $"session {_session} serves after it was closed");
        if (answer.Outcome == ProposalOutcome.SessionExpired)
        {
            _session = 0;
        }

        return answer;
    }

    /// <returns>Whether it was answered.</returns>
    private async Task<bool> ReadAsync(ReadConsistency consistency, string key)
    {
        // Other runs force elections and set clocks forward, which leases do not survive.
        consistency = consistency == ReadConsistency.Lease && Plan.LeaseReads == 0 ? ReadConsistency.Linearizable : consistency;
        ReadRequest request = new(KeyValueQuery.Get(key), consistency)
        {
            MaxAge = consistency == ReadConsistency.Bounded ? Random.NextTime(TimeSpan.Zero, Plan.Options.ElectionTimeoutMax) : default,
            MinIndex = consistency == ReadConsistency.Session ? _index : 0,
        };
        (GroupClient client, CallArguments with) = (site.Client, site.Draw());
        bool isOfApplication = consistency is not (ReadConsistency.Bounded or ReadConsistency.Session) && Random.Chance(0.3);
        Operation read = history.Begin(site.Number, OperationFunction.Read, key);
        ReadAnswer? answer = await site.ReadAsync(with, token => isOfApplication
            ? client.AskAsync(request.Query, consistency, token, client.Now + with.Within)
            : client.ReadAsync(request, with.Via, with.Within, token));
        if (answer is not { } answered)
        {
            return false;
        }

        string? value = history.Read(read, request, answered);
        (_index, _lastRead) = (Math.Max(_index, answered.Index), key == CallHistory.Register ? value : _lastRead);
        return true;
    }
}
