namespace RaftOrleans.Simulation;

/// <summary>
/// Makes the calls that the clients of a run never make: weaker reads, late copies of commands, all uses of sessions, and orders of an
/// operator. They are in no history; the audit checks their answers.
/// </summary>
internal sealed class RareCaller(SimulatedGroup group, SearchPlan plan, GroupAudit audit, Func<bool> isOver)
{
    /// <summary>A list, in which a command that is applied twice shows.</summary>
    private const string Key = "rare";

    private readonly DeterministicRandom _random = group.World.RandomFor(RandomPurpose.Moves, 2);
    private readonly List<SessionCommand> _sent = [];

    /// <summary>What was committed at each of its calls.</summary>
    private readonly List<(TimeSpan Time, long Index)> _committed = [];
    private long _session;
    private long _sequence;

    public void Start() => group.World.After(plan.Options.HeartbeatInterval * _random.NextDouble(), Call);

    private void Call()
    {
        if (isOver())
        {
            return;
        }

        _committed.Add((group.World.Now, group.CommittedIndex));
        NodeId any = group.Members[_random.NextInt32(group.Members.Count)];
        NodeId leader = group.Leader?.Id ?? any;
        switch (_random.NextInt32(40))
        {
            case < 8: ReadBounded(any); break;
            case < 12: Read(any, ReadConsistency.Session, _random.NextInt64(group.CommittedIndex + 2)); break;
            case < 16: Read(any, ReadConsistency.Stale, 0); break;
            case < 24 when _session == 0: Open(leader); break;
            case < 24: Send(leader, NextInSession()); break;
            case < 27: Send(leader, SessionCommand.Of(new CommandId(_committed.Count, 1), NextCommand())); break;
            case < 34 when _sent.Count > 0: Send(leader, _sent[^(1 + _random.NextInt32(Math.Min(_sent.Count, 8)))]); break;
            case < 36 when _session != 0: group.KeepSessionAlive(leader, _session, static _ => { }); break;
            case 36 when _session != 0: group.CloseSession(leader, _session, static _ => { }); break;
            case 37 or 38: group.TakeSnapshot(any); break;
            case 39 when _random.Chance(0.3): group.StepDown(leader); break;
        }

        Start();
    }

    private void Read(NodeId node, ReadConsistency consistency, long minIndex) =>
        group.Read(node, new ReadRequest(KeyValueQuery.Get(Key), consistency) { MinIndex = minIndex }, static _ => { });

    /// <summary>Only the world knows what was committed at a time, and a slow clock makes an age seem shorter.</summary>
    private void ReadBounded(NodeId node)
    {
        TimeSpan age = plan.Options.ElectionTimeoutMax * _random.NextDouble();
        TimeSpan oldest = group.World.Now - (age * plan.Options.LeaseDriftBound);
        long needed = _committed.FindLast(known => known.Time <= oldest).Index;
        group.Read(node, new ReadRequest(KeyValueQuery.Get(Key), ReadConsistency.Bounded) { MaxAge = age }, answer =>
        {
            if (answer.Outcome == ReadOutcome.Answered && answer.Index < needed)
            {
                audit.Report(
                    "read index",
                    $"entry {needed} was committed more than {AuditedNode.InWords(age)} before a read with that maximum age",
                    $"{node} answers it as of entry {answer.Index}");
            }
        });
    }

    private void Open(NodeId node)
    {
        SessionOptions options = new(plan.Options.ElectionTimeoutMax * (1 + _random.NextInt32(8))) { Key = _random.NextInt32(2) };
        group.OpenSession(node, options, answer =>
        {
            if (answer.Outcome == ProposalOutcome.Applied)
            {
                (_session, _sequence) = (SessionOptions.NumberIn(answer), 0);
            }
        });
    }

    private SessionCommand NextInSession() => new(_session, ++_sequence, Math.Max(1, _sequence - _random.NextInt32(3)), NextCommand());

    private ReadOnlyMemory<byte> NextCommand() => KeyValueCommand.Append(Key, $"{_sent.Count}");

    private void Send(NodeId node, SessionCommand command)
    {
        _sent.Add(command);
        group.ProposeOnce(node, command, answer =>
        {
            if (answer.Outcome == ProposalOutcome.SessionExpired && command.Session == _session)
            {
                _session = 0;
            }
        });
    }
}
