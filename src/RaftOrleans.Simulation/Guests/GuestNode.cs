using System.Text.Json;

namespace RaftOrleans.Simulation;

/// <summary>A node of the user in a simulated process. It hands inputs on, and shows the world what comes back.</summary>
internal sealed class GuestNode : GuestRaftNode
{
    private readonly IGuestNode _node;
    private readonly World _world;
    private readonly GuestCommands _commands;
    private readonly NodeId[] _group;
    private readonly GuestDisk _disk;

    /// <summary>Most entries that are looked at for the one of a write.</summary>
    private const int MostCommittedAtOnce = 1000;

    /// <summary>The requests that are not answered yet, with the command of each; null for a read.</summary>
    private readonly Dictionary<long, (long Call, ReadOnlyMemory<byte>? Command)> _asked = [];

    /// <summary>The message that the node is handling, or null.</summary>
    private GuestMessage? _received;

    private long _lastRequest;

    /// <summary>The operations that it knows.</summary>
    private string[] _known = [GuestKeyValues.Read, GuestKeyValues.Write];

    /// <exception cref="GuestFailedException">The node has failed, or its answer makes no sense.</exception>
    public GuestNode(
        IGuestNode node,
        World world,
        GuestCommands commands,
        NodeId id,
        Membership founders,
        RaftOptions options,
        PersistentState state,
        IStateMachine machine,
        ulong seed,
        TimeSpan now)
        : base(id, founders, options, state, machine, seed, now)
    {
        (_node, _world, _commands, _group) = (node, world, commands, [.. founders.All]);

        JsonElement? stored = GuestJson.Parse(state.Document);
        _disk = new GuestDisk(stored);

        // Programs in any language can hold half of the numbers.
        long ownSeed = (long)(seed >> 33);
        Handle(new GuestStart(Milliseconds, $"{id}", [.. _group.Select(member => $"{member}")], ownSeed, stored));
    }

    /// <summary>Whether it has told its log, so that it can be checked.</summary>
    public bool ShowsLog { get; private set; }

    private double Milliseconds => Now.TotalMilliseconds;

    protected override void OnTimer() => Handle(new GuestTimer(Milliseconds));

    protected override void OnCommand(long call, ReadOnlyMemory<byte> command)
    {
        if (_commands.RequestOf(command) is { } request && _known.Contains(request.Op))
        {
            Ask(call, request, command);
        }
        else
        {
            Answer(call, ProposalAnswer.Refused(Leader, $"this node supports only these operations: {string.Join(", ", _known)}"));
        }
    }

    private protected override void Take(Message message)
    {
        if (message is GuestMessage own)
        {
            _received = own;
            Handle(new GuestReceived(Milliseconds, $"{own.From}", GuestJson.Parse(own.Body)!.Value));
            _received = null;
        }
    }

    private protected override void Take(long read, in ReadRequest request)
    {
        if (request.Consistency != ReadConsistency.Stale && _commands.RequestOf(request) is { } asked)
        {
            Ask(read, asked, command: null);
        }
        else
        {
            // What it has told of its log is all that there is to look at.
            Answer(read, new ReadAnswer(ReadOutcome.Answered, LastApplied, StateMachine.Query(request.Query), Leader));
        }
    }

    private void Ask(long call, GuestRequest request, ReadOnlyMemory<byte>? command)
    {
        _asked[++_lastRequest] = (call, command);
        Handle(request with { Now = Milliseconds, Id = _lastRequest });
    }

    private void Handle(GuestInput input)
    {
        GuestOutput output;
        try
        {
            output = _node.Handle(input with { RunTime = _world.Now });
        }
        catch (Exception failure) when (failure is not (GuestFailedException or OutOfMemoryException))
        {
            throw new GuestFailedException($"{failure.GetType().Name}: {failure.Message}", failure);
        }

        try
        {
            Adopt(output);
        }
        catch (Exception wrong) when (wrong is FormatException or ArgumentException)
        {
            throw new GuestFailedException(
                $"its answer is invalid: {MachineFailures.ReasonOf(wrong)}; its answer was {GuestJson.Shorten(output)}", wrong);
        }
    }

    private void Adopt(GuestOutput output)
    {
        if (output.Knows is { } more)
        {
            _known = [GuestKeyValues.Read, GuestKeyValues.Write, .. more];
        }

        if (output.Wake is { } wake)
        {
            WakeAt(GuestJson.TimeOf(wake));
        }

        if (output.Log is { } log)
        {
            if (log.From < 1 || log.From > Log.LastIndex + 1)
            {
                throw new FormatException($"log.from is {log.From}, and the log ended with {Log.LastIndex}");
            }

            ShowsLog = true;
            ShowLog(log.From, [.. log.Entries.Select(entry => (entry.Term, _commands.KindOf(entry.Command), _commands.CommandOf(entry.Command)))]);
        }

        HardState state = output.Term is { } term ? new HardState(GuestJson.TermOf(term), Member("vote", output.Vote)) : new HardState(Term, VotedFor);
        Show(GuestJson.RoleOf(output.Role) ?? Role, state, output.Term is null ? Leader : Member("leader", output.Leader));
        if (output.Commit is { } commit)
        {
            ShowCommitted(commit >= 0 ? commit : throw new FormatException($"commit is {commit}; it must be 0 or more"));
        }

        if (output.Persist is { } document)
        {
            Store(_disk.Store(document, output.Keep));
        }

        foreach (GuestSend sent in output.Send)
        {
            NodeId to = Member("send.to", sent.To);
            if (to.IsNone || to == Id)
            {
                throw new FormatException($"send.to is {to}; it must be another node");
            }

            string type = GuestJson.TypeOf(sent.Body);
            bool isReply = _received is { IsReply: false } received && to == received.From && type.StartsWith(received.Type, StringComparison.Ordinal);
            SendWhenDurable(new GuestMessage(Id, to, Term, isReply ? _received!.Type : type, sent.Body.GetRawText(), isReply, VotedFor));
        }

        foreach (GuestReply reply in output.Reply)
        {
            Answer(reply);
        }
    }

    /// <summary>Passes an answer on. A node may answer twice, or after its client has given up; only the first counts.</summary>
    private void Answer(GuestReply reply)
    {
        if (reply.Id < 1 || reply.Id > _lastRequest)
        {
            throw new FormatException($"reply.id is {reply.Id}, and there was no such request");
        }

        NodeId leader = Member("reply.leader", reply.Leader);
        bool isDone = GuestJson.IsDone(reply.Outcome);
        if (!_asked.Remove(reply.Id, out (long Call, ReadOnlyMemory<byte>? Command) asked))
        {
            return;
        }

        if (asked.Command is not { } command)
        {
            Answer(asked.Call, new ReadAnswer(isDone ? ReadOutcome.Answered : ReadOutcome.NotLeader, CommitIndex, _commands.ReadResultOf(reply.Value), leader));
        }
        else
        {
            Answer(asked.Call, isDone ? ProposalAnswer.Applied(IndexOf(command), _commands.ResultOf(reply.Value), leader)
                : reply.Outcome == GuestJson.Unknown ? ProposalAnswer.Unknown(leader)
                : ProposalAnswer.NotLeader(leader));
        }
    }

    /// <summary>The index of a committed command. A node may commit several at once, and need not show its log; then it is the last one.</summary>
    private long IndexOf(ReadOnlyMemory<byte> command)
    {
        for (long index = CommitIndex; index > Math.Max(0, CommitIndex - MostCommittedAtOnce); index--)
        {
            if (Log[index].Command.Span.SequenceEqual(command.Span))
            {
                return index;
            }
        }

        return CommitIndex;
    }

    private NodeId Member(string where, string? name) => name is null ? NodeId.None
        : NodeId.TryParse(name, out NodeId id) && _group.Contains(id) ? id
        : throw new FormatException($"{where} is '{name}'; it must be one of {string.Join(", ", _group)}");
}

/// <summary>A node of the user has ended, does not answer, or answers what cannot be.</summary>
public sealed class GuestFailedException(string message, Exception? cause = null) : InvalidOperationException(message, cause)
{
    /// <summary>The message without the lines of standard error that it quotes; null unless a program has failed.</summary>
    internal string? WithoutStandardError { get; init; }
}
