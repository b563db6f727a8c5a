using System.Buffers;
using System.Text.Json;
using RaftOrleans.Consensus;

namespace RaftOrleans.Simulation.Tests;

/// <summary>
/// The node of this project as a node of the user. It shows how a node in C# is handed to the simulated world, and lets tests compare both ways.
/// </summary>
/// <remarks>Its disk is synchronous, so it waits for no write: what it sends leaves only when the disk has what it stored.</remarks>
internal sealed class BuiltInNode : IGuestNode
{
    private readonly NodeOutput _output = new();
    private readonly List<GuestSend> _sent = [];
    private readonly List<GuestReply> _replies = [];
    private RaftNode _node = null!;
    private long _shownTo;

    /// <inheritdoc/>
    public GuestOutput Handle(GuestInput input)
    {
        ArgumentNullException.ThrowIfNull(input);
        TimeSpan now = TimeSpan.FromTicks((long)Math.Round(input.Now * TimeSpan.TicksPerMillisecond));
        switch (input)
        {
            case GuestStart start:
                _node = new RaftNode(
                    NodeId.Parse(start.Id),
                    Membership.Of(start.Nodes.Select(NodeId.Parse)),
                    RaftOptions.Default with { SnapshotEntries = 0, SnapshotBytes = 0 },
                    start.Disk is { } disk ? Read(disk) : PersistentState.Empty,
                    new KeyValueStore(),
                    (ulong)start.Seed,
                    now);
                _shownTo = 0;
                break;
            case GuestReceived message:
                _node.Receive(MessageCodec.Decode(message.Body.GetProperty("bytes").GetBytesFromBase64()), now);
                break;
            case GuestRequest { Op: GuestKeyValues.Read } read:
                _node.Read(read.Id, KeyValueQuery.Get(read.Key), ReadConsistency.Linearizable, now);
                break;
            case GuestRequest write:
                _node.Propose(write.Id, GuestKeyValues.Instance.CommandOf(JsonSerializer.SerializeToElement(write, GuestJson.Options)), now);
                break;
            default:
                _node.Tick(now);
                break;
        }

        return Collect(now);
    }

    private GuestOutput Collect(TimeSpan now)
    {
        _sent.Clear();
        _replies.Clear();
        long changedFrom = _shownTo + 1;
        bool hasStored = false;
        do
        {
            _node.Collect(_output);
            _sent.AddRange(_output.Messages.Select(ToSend));
            _replies.AddRange(_output.Proposals.Select(ToReply));
            _replies.AddRange(_output.Reads.Select(ToReply));
            if (_output.Write is { } write)
            {
                hasStored = true;
                changedFrom = write.TruncateFrom > 0 ? Math.Min(changedFrom, write.TruncateFrom) : changedFrom;
                _node.StorageCompleted(write.Ticket, now);
            }
        }
        while (_output.Write is not null);

        _shownTo = _node.Log.LastIndex;
        return new GuestOutput
        {
            Send = [.. _sent],
            Reply = [.. _replies],
            Wake = _node.NextDeadline.TotalMilliseconds,
            Persist = hasStored ? Store() : null,
            Role = _node.Role switch { Role.Leader => "leader", Role.Follower => "follower", _ => "candidate" },
            Term = _node.Term,
            Vote = NameOf(_node.VotedFor),
            Leader = NameOf(_node.Leader),
            Commit = _node.CommitIndex,
            Log = hasStored ? new GuestLog(changedFrom, [.. EntriesFrom(changedFrom).Select(Show)]) : null,
            Knows = ["cas", "delete", "append"],
        };
    }

    private static PersistentState Read(JsonElement disk) => new(
        new HardState(disk.GetProperty("term").GetInt64(), NodeId.TryParse(disk.GetProperty("vote").GetString(), out NodeId vote) ? vote : NodeId.None),
        EntryCodec.DecodeRun(disk.GetProperty("log").GetBytesFromBase64()));

    private JsonElement Store()
    {
        ArrayBufferWriter<byte> log = new();
        EntryCodec.EncodeRun([.. EntriesFrom(1)], log);
        return JsonSerializer.SerializeToElement(new { term = _node.Term, vote = NameOf(_node.VotedFor), log = log.WrittenSpan.ToArray() });
    }

    private static string? NameOf(NodeId node) => node.IsNone ? null : $"{node}";

    private static GuestEntry Show(LogEntry entry) => new(
        entry.Term,
        GuestKeyValues.Instance.RequestOf(entry.Command) is { } request ? JsonSerializer.SerializeToElement(request, GuestJson.Options) : null);

    private static GuestReply ToReply((long Proposal, ProposalAnswer Answer) one)
    {
        bool isDone = one.Answer.Outcome == ProposalOutcome.Applied;
        JsonElement? value = isDone ? JsonSerializer.SerializeToElement(KeyValueResult.Parse(one.Answer.Result).Status == KeyValueStatus.Ok) : null;
        string outcome = isDone ? GuestJson.Done : one.Answer.Outcome == ProposalOutcome.Unknown ? GuestJson.Unknown : GuestJson.NotDone;
        return new GuestReply(one.Proposal, outcome, value, NameOf(one.Answer.Leader));
    }

    private static GuestReply ToReply((long Read, ReadAnswer Answer) one)
    {
        bool isDone = one.Answer.Outcome == ReadOutcome.Answered;
        string? value = isDone ? KeyValueResult.Parse(one.Answer.Result).Value : null;
        return new GuestReply(one.Read, isDone ? GuestJson.Done : GuestJson.NotDone, GuestJson.Parse(value), NameOf(one.Answer.Leader));
    }

    private IEnumerable<LogEntry> EntriesFrom(long index)
    {
        for (; index <= _node.Log.LastIndex; index++)
        {
            yield return _node.Log[index];
        }
    }

    private static GuestSend ToSend(Message message)
    {
        ArrayBufferWriter<byte> bytes = new();
        MessageCodec.Encode(message, bytes);
        return new GuestSend($"{message.To}", JsonSerializer.SerializeToElement(new { type = message.GetType().Name, bytes = bytes.WrittenSpan.ToArray() }));
    }
}
