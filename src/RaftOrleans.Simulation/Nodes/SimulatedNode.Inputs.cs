namespace RaftOrleans.Simulation;

/// <content>What reaches it: calls, messages, its timer, its disk.</content>
public sealed partial class SimulatedNode
{
    /// <summary>A node may have to apply many entries in turns that take no time.</summary>
    private const int MostTimersAtOnce = 10_000;

    private TimeSpan _lastTimer;
    private int _timersAtOnce;

    internal NodeUplink? Uplink
    {
        get => field ??= NodeUplink.Of(_group.Settings.Network, _group.Settings.Layout);
        private set;
    }

    /// <inheritdoc cref="NodeHost.View"/>
    internal LeaderView? View => _host.View;

    internal bool HasOpenCalls => _host.HasOpenCalls;

    /// <summary>Hands the node an input, now or when the process resumes.</summary>
    /// <exception cref="ArgumentException">The node does not take this; the caller's mistake, and nothing has happened.</exception>
    internal void Input(string what, Action<RaftNode, TimeSpan> input) => Guarded(what, () => _host.Input(what, input));

    /// <inheritdoc cref="NodeHost.SavePast"/>
    internal bool? SavePast(bool waitsForCommit)
    {
        bool? isSaved = null;
        Guarded("snapshot", () => isSaved = _host.SavePast(waitsForCommit));
        return isSaved;
    }

    internal void Propose(ReadOnlyMemory<byte> command, Action<ProposalAnswer> answer)
    {
        if (_group.Audit is { } audit)
        {
            answer = (answered => audit.Answered(Id, command, answered)) + answer;
        }

        Guarded("propose", () => _host.Propose(new Proposer(answer), [command], int.MaxValue));
    }

    internal void Propose(IProposer caller, CommandBatch batch)
    {
        if (_group.Audit is { } audit)
        {
            caller = new AuditedProposer(caller, batch, audit, Id);
        }

        Guarded("propose", () => _host.Propose(caller, batch.Commands, _group.Settings.Options.MaxCommandBytes, batch.Headers));
    }

    /// <param name="call">Gets the node, the number of the call, and the time by the node's clock.</param>
    internal void Call(string what, Action<RaftNode, long, TimeSpan> call, Action<ProposalAnswer> answer)
    {
        if (_group.Settings.Guest is null)
        {
            _host.Ask(what, new Proposer(answer), call);
        }
        else
        {
            answer(ProposalAnswer.Refused(Core?.Leader ?? NodeId.None, $"nodes of users take reads and writes, and no '{what}'"));
        }
    }

    internal void Read(ReadRequest request, Action<ReadAnswer> answer) => Guarded("read", () =>
    {
        Action<ReadAnswer>? check = Core is null ? null : _group.Audit?.Reads(Id, request);
        if (!_host.Read(new Reader(check + answer), request))
        {
            answer(new ReadAnswer(ReadOutcome.NotLeader, 0, default, NodeId.None));
        }
    });

    /// <summary>A message arrives, unless its link was cut meanwhile or its receiver does not run.</summary>
    internal void Deliver(Message message, long epoch)
    {
        if (_group.IsLost(message, epoch))
        {
            bool isCut = IsExact && message.From.IsMember && _group.Link(message.From, message.To).HasLost(message, epoch);
            NoteLost(message, Core is null && !isCut ? "the receiver is down" : "its link was cut meanwhile");
            return;
        }

        _world.Deliveries++;
        _group.MessageArrived?.Invoke(message);
        _group.Inputs?.Arrived(message);
        _host.Receive(message);
    }

    /// <summary>The deadline that was set is reached; it may have moved meanwhile.</summary>
    internal void OnTimer(TimeSpan at)
    {
        if (at != _timerAt)
        {
            return;
        }

        _timerAt = _timerFor = TimeSpan.MaxValue;
        Tick(at);
    }

    private void Tick(TimeSpan at)
    {
        _timersAtOnce = at == _lastTimer ? _timersAtOnce + 1 : 0;
        _lastTimer = at;
        if (_timersAtOnce < MostTimersAtOnce)
        {
            _host.OnTimer();
        }
        else
        {
            _group.OnFailed(this, "timer", "the node keeps asking to be woken immediately, so time cannot advance");
            Crash();
        }
    }

    /// <summary>The time has come at which its disk has made durable what it was given.</summary>
    internal void OnDiskSync(long generation)
    {
        if (generation != _disk.Generation)
        {
            return;
        }

        if (_disk.StalledUntil > _world.Now)
        {
            _disk.IsHeld = true;
            return;
        }

        _host.OnSync();
    }

    /// <summary>
    /// Crashes a node of the user that fails at what a caller asked. The host takes exceptions from there for mistakes of the caller, and passes them on.
    /// </summary>
    private void Guarded(string what, Action call)
    {
        try
        {
            call();
        }
        catch (GuestFailedException failure)
        {
            _group.OnFailed(this, what, failure.Message);
            Crash();
        }
    }

    private sealed class Proposer(Action<ProposalAnswer> answered) : IProposer
    {
        public void Answer(int command, in ProposalAnswer answer) => answered(answer);
    }

    private sealed class AuditedProposer(IProposer caller, CommandBatch batch, GroupAudit audit, NodeId node) : IProposer
    {
        public void Answer(int command, in ProposalAnswer answer)
        {
            if (batch.Headers?[command] is { IsPlain: false } header)
            {
                audit.Answered(node, header.With(batch.Commands[command]), answer);
            }
            else
            {
                audit.Answered(node, batch.Commands[command], answer);
            }

            caller.Answer(command, answer);
        }
    }

    private sealed class Reader(Action<ReadAnswer> answered) : IReader
    {
        public void Answer(in ReadAnswer answer) => answered(answer);
    }
}
