namespace RaftOrleans.Core;

/// <content>Who has asked the node something and waits.</content>
internal abstract partial class NodeHost
{
    private readonly CallTable<(IProposer Caller, int Command, string What)> _proposers = new();
    private readonly CallTable<IReader> _readers = new();

    /// <summary>Whether callers or inputs wait for the process.</summary>
    protected bool IsWaitedFor => _proposers.Count > 0 || _readers.Count > 0 || _inbox.Count > 0;

    /// <summary>Who leads, as this node sees it; null if its process does not run.</summary>
    public LeaderView? View => IsRunning ? new LeaderView(Core!.Leader, Core.Term, IsIdle: _proposers.Count == 0) : null;

    /// <summary>Proposes commands, which are answered one by one. The process has room for all of them or for none.</summary>
    /// <param name="limit">Most bytes of a command. The lab has told its callers which are too large; here one must only not stop the node.</param>
    /// <param name="headers">The session or id of each command; empty if none has one.</param>
    public void Propose(IProposer caller, ReadOnlySpan<ReadOnlyMemory<byte>> commands, int limit, ReadOnlySpan<CommandHeader> headers = default)
    {
        if (!HasRoom)
        {
            for (int number = 0; number < commands.Length; number++)
            {
                caller.Answer(number, ProposalAnswer.Busy(NodeId.None));
            }

            return;
        }

        bool mustTurn = false;
        TimeSpan now = clock.Now;
        StepCause cause = new("propose", TraceEvents.Client, Why: "propose");
        for (int number = 0; number < commands.Length; number++)
        {
            ReadOnlyMemory<byte> command = commands[number];
            CommandHeader header = headers.IsEmpty ? default : headers[number];
            if (command.Length > limit || !header.IsValid)
            {
                caller.Answer(number, ProposalAnswer.Refused(
                    NodeId.None, header.IsValid ? $"a command may have at most {limit} bytes" : "its numbers must begin with 1"));
            }
            else if (commands.Length > 1 && Core is { } core && !IsBusy)
            {
                // Hundreds of commands come together under load: they share a turn, and the time.
                if (mustTurn)
                {
                    Took(cause);
                }

                Propose(core, _proposers.Add((caller, number, cause.What)), (command, header), now);
                mustTurn = true;
            }
            else
            {
                Ask<(ReadOnlyMemory<byte>, CommandHeader)>(cause.What, caller, number, (command, header), Propose, command.Length);
            }
        }

        if (mustTurn)
        {
            WantTurn(cause);
        }
    }

    /// <summary>Asks for something that is answered like a proposal.</summary>
    /// <param name="ask">Gets the node, the number of the call, and the time by the node's clock.</param>
    /// <param name="bytes">How much memory it holds while it waits.</param>
    /// <exception cref="ArgumentException">The node does not take this, and nothing has happened.</exception>
    public void Ask(string what, IProposer caller, Action<RaftNode, long, TimeSpan> ask, long bytes = 0)
    {
        if (HasRoom)
        {
            Ask(what, caller, 0, ask, static (core, call, ask, now) => ask(core, call, now), bytes);
        }
        else
        {
            caller.Answer(0, ProposalAnswer.Busy(NodeId.None));
        }
    }

    /// <summary>Asks the state machine something.</summary>
    /// <returns>False where the process has no room for it, or does not run; the caller then gets no answer.</returns>
    public bool Read(IReader caller, ReadRequest request)
    {
        if (Core is null || !HasRoom)
        {
            return false;
        }

        long call = _readers.Add(caller);
        Input(
            "read",
            (call, request),
            static (core, asked, now) => core.Read(asked.call, asked.request, now),
            TraceEvents.Client,
            request.Query.Length);
        return true;
    }

    private static void Propose(RaftNode core, long call, (ReadOnlyMemory<byte> Command, CommandHeader Header) proposal, TimeSpan now)
    {
        if (proposal.Header.IsPlain)
        {
            core.Propose(call, proposal.Command, now);
        }
        else
        {
            core.ProposeOnce(call, proposal.Header.With(proposal.Command), now);
        }
    }

    private void Ask<T>(string what, IProposer caller, int number, T argument, Action<RaftNode, long, T, TimeSpan> ask, long bytes)
    {
        if (Core is null)
        {
            caller.Answer(number, ProposalAnswer.NotLeader(NodeId.None));
            return;
        }

        long call = _proposers.Add((caller, number, what));
        try
        {
            Input(
                what,
                (ask, call, argument),
                static (core, asked, now) => asked.ask(core, asked.call, asked.argument, now),
                TraceEvents.Client,
                bytes);
        }
        catch (ArgumentException)
        {
            _proposers.TryTake(call, out _);
            throw;
        }
    }

    /// <summary>Answers callers. One may end the process, and the numbers of its calls then belong to others.</summary>
    private void Answer(NodeOutput output, RaftNode core)
    {
        foreach ((long call, ProposalAnswer answer) in output.Proposals)
        {
            if (Core == core && _proposers.TryTake(duties.AnswersByNumber() ? call : FirstLike(call), out (IProposer Caller, int Command, string) waiting))
            {
                waiting.Caller.Answer(waiting.Command, answer);
            }
        }

        foreach ((long call, ReadAnswer answer) in output.Reads)
        {
            if (Core == core && _readers.TryTake(call, out IReader reader))
            {
                reader.Answer(answer);
            }
        }
    }

    /// <summary>The oldest call that asks for the same as another one.</summary>
    private long FirstLike(long call) => _proposers.First(static (one, other) => one.What == other.What, call);

    private void LoseCalls(NodeId leader)
    {
        foreach ((IProposer caller, int command, _) in _proposers.TakeAll())
        {
            caller.Answer(command, ProposalAnswer.Unknown(leader));
        }

        foreach (IReader reader in _readers.TakeAll())
        {
            reader.Answer(new ReadAnswer(ReadOutcome.NotLeader, 0, default, NodeId.None));
        }
    }
}

/// <summary>Gets the answers to commands and other changes.</summary>
internal interface IProposer
{
    /// <param name="command">Which of the caller's commands is answered.</param>
    void Answer(int command, in ProposalAnswer answer);
}

/// <summary>Gets the answer to a read.</summary>
internal interface IReader
{
    void Answer(in ReadAnswer answer);
}

/// <summary>Waiting calls by small numbers that are used again, so that no command allocates anything here.</summary>
internal sealed class CallTable<T>
{
    private readonly Stack<int> _free = new();

    /// <summary>The order is that of the calls; 0 for a free place.</summary>
    private (long Order, T Call)[] _places = new (long, T)[1];
    private int _used;
    private long _lastOrder;

    public int Count => _used - _free.Count;

    /// <summary>The number of the call that has waited longest of those that are like one; -1 for none.</summary>
    public long First(Func<T, T, bool> isLike, long call)
    {
        int first = -1;
        for (int place = 0; call < _used && place < _used; place++)
        {
            bool isOlder = _places[place].Order > 0 && (first < 0 || _places[place].Order < _places[first].Order);
            first = isOlder && isLike(_places[place].Call, _places[call].Call) ? place : first;
        }

        return first;
    }

    public int Add(T call)
    {
        if (!_free.TryPop(out int place))
        {
            place = _used++;
            if (place == _places.Length)
            {
                Array.Resize(ref _places, place * 2);
            }
        }

        _places[place] = (++_lastOrder, call);
        return place;
    }

    public bool TryTake(long number, out T call)
    {
        if (number < 0 || number >= _used || _places[number].Order == 0)
        {
            call = default!;
            return false;
        }

        call = _places[number].Call;
        _places[number] = default;
        _free.Push((int)number);
        return true;
    }

    /// <summary>Takes all calls, in their order.</summary>
    public List<T> TakeAll()
    {
        List<(long Order, T Call)> all = new(Count);
        for (int place = 0; place < _used; place++)
        {
            long order = _places[place].Order;
            if (TryTake(place, out T call))
            {
                all.Add((order, call));
            }
        }

        all.Sort(static (one, other) => one.Order.CompareTo(other.Order));
        return all.ConvertAll(static taken => taken.Call);
    }
}
