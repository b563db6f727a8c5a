using System.Text.Json;
using RaftOrleans.Consensus;

namespace RaftOrleans.Library.Tests.Typed.Contracts;

/// <summary>A group of one node with its log, on which one build after another starts.</summary>
internal sealed class StoredGroup
{
    private readonly List<LogEntry> _log = [];
    private readonly ContractRules _rules;
    private IStateMachine _machine;
    private Build _build;
    private Snapshot? _snapshot;

    /// <summary>Creates the group, and sends it the sample. A group of an earlier release records no contract.</summary>
    public StoredGroup(Build first, ContractRules? rules = null, bool records = true)
    {
        (_build, _rules) = (first, rules ?? ContractRules.Correct);
        _machine = first.Create(_rules);
        Agree(records);
        Append(first.Sample());
    }

    public string Shown => _build.Show(_machine);

    public PersistentState Disk => new(new HardState(1, NodeId.None), _snapshot, LogPosition.Start, _log);

    public NodeWords Words => HandlerAnswer.Read<NodeWords>(_machine.Query(MessageBytes.Write(TypedWords.Vocabulary, "{}"u8)));

    /// <summary>Why a node of a build does not start on the log; null if it starts.</summary>
    public string? RefusalOfLog(Build build) => RefusalOf(() => Start(build));

    /// <summary>Why a build does not read the present snapshot; null if it does.</summary>
    public string? RefusalOfSnapshot(Build build) => RefusalOf(() => FromSnapshot(build));

    /// <summary>What a build shows after it has read the present snapshot.</summary>
    public string FromSnapshot(Build build)
    {
        using MemoryStream snapshot = new();
        _machine.WriteSnapshot(snapshot);
        snapshot.Position = 0;
        IStateMachine machine = build.Create(_rules);
        machine.ReadSnapshot(snapshot);
        return build.Show(machine);
    }

    /// <summary>Starts a build on the log, and lets it announce itself as a silo does.</summary>
    public StoredGroup Deploy(Build build)
    {
        Assert.Null(RefusalOfLog(build));
        IStateMachine machine = build.Create(_rules);
        StateReplay.Run(Disk, _log.Count, machine);
        (_build, _machine) = (build, machine);
        Agree(records: true);
        return this;
    }

    /// <summary>Sends the sample of the running build.</summary>
    public StoredGroup Send()
    {
        Append(_build.Sample());
        return this;
    }

    /// <summary>Lets a node of the running build take a snapshot, from which later builds start.</summary>
    public StoredGroup TakeSnapshot()
    {
        RaftNode node = Start(_build);
        NodeOutput output = new();
        NodeId leader = NodeId.Of(2);
        node.Receive(new AppendEntries(leader, node.Id, 1, leader, _log[^1].Position, default, _log.Count, 0), TimeSpan.Zero);
        node.Collect(output);
        node.TakeSnapshot(TimeSpan.Zero);
        node.Collect(output);
        _snapshot = output.Write!.Snapshot;
        Assert.Equal(_log.Count, _snapshot!.Last.Index);
        return this;
    }

    /// <summary>Why a build cannot use the disk, as a restore does; null if it can.</summary>
    public string? RefusalOfReplay(Build build) => RefusalOf(() => StateReplay.Run(Disk, _log.Count, build.Create(_rules)));

    private static string? RefusalOf(Action start)
    {
        try
        {
            start();
            return null;
        }
        catch (NewerVersionException refusal)
        {
            return refusal.Message;
        }
    }

    private RaftNode Start(Build build) =>
        new(NodeId.Of(1), Membership.Of(NodeId.Of(1), NodeId.Of(2)), new RaftOptions(), Disk, build.Create(_rules), seed: 1, TimeSpan.Zero);

    private void Agree(bool records)
    {
        NodeWords words = Words;
        if (new VersionSurvey([(NodeId.Of(1), words)], words.Agreed, _rules).Decide(records) is { } next)
        {
            Append(MessageBytes.Write(TypedWords.Agree, JsonSerializer.SerializeToUtf8Bytes(next, MessageJson.Options), MessageForm.Released));
        }
    }

    private void Append(ReadOnlyMemory<byte> command)
    {
        _log.Add(new LogEntry(_log.Count + 1, term: 1, TimeSpan.Zero, EntryKind.Command, command));
        HandlerAnswer.ThrowIfRefused(_machine.Apply(_log.Count, command));
    }
}
