namespace RaftOrleans.Verification;

/// <summary>Notes what one node does, for a <see cref="RemoteJudge"/>. A note costs only as much as its step has changed.</summary>
internal sealed class NodeWitness
{
    private readonly List<NodeNote> _notes = [];

    /// <summary>The log as the judge knows it.</summary>
    private RaftLog _told = new();

    public void Started(RaftNode node)
    {
        _told = new RaftLog();
        _notes.Add(NoteOf(node) with { Disk = LogShape.Of(node.Log) });
    }

    public void Stepped(RaftNode node, NodeOutput output) => _notes.Add(NoteOf(node) with
    {
        Output = OutputView.Of(output),
        Applied = [.. output.Applied],
        Promises = [.. output.Messages.Select(OutputView.PromiseOf)],
    });

    public void Stored(NodeId node, LogShape log) => _notes.Add(new NodeNote(node) { Disk = log });

    public void Failed(NodeId node, string input, Exception error) =>
        _notes.Add(new NodeNote(node) { Input = input, Error = $"{error.GetType().Name}: {error.Message}" });

    public NodeNote[] Take()
    {
        NodeNote[] taken = [.. _notes];
        _notes.Clear();
        return taken;
    }

    private NodeNote NoteOf(RaftNode node)
    {
        RaftLog log = node.Log;
        long same = Math.Max(log.Base.Index, Math.Min(log.LastIndex, _told.LastIndex));
        while (same > log.Base.Index && log[same] != _told[same])
        {
            same--;
        }

        LogChange change = new(log.Base, same, [.. log.SlicesFrom(same + 1).SelectMany(static slice => slice.ToArray())]);
        change.ApplyTo(_told);
        return new NodeNote(node.Id) { View = NodeView.Of(node) with { Log = null! }, Change = change };
    }
}

/// <summary>A start, a step, a finished write or a failure of a node. Only the properties of its kind are set.</summary>
internal sealed record NodeNote(NodeId Node)
{
    public NodeView? View { get; init; }

    public LogChange? Change { get; init; }

    /// <summary>Null for a start.</summary>
    public OutputView? Output { get; init; }

    public LogEntry[] Applied { get; init; } = [];

    public HardState[] Promises { get; init; } = [];

    public LogShape? Disk { get; init; }

    public string? Input { get; init; }

    public string? Error { get; init; }
}

/// <param name="Kept">The last index that has not changed.</param>
/// <param name="Entries">All entries after it.</param>
internal sealed record LogChange(LogPosition Base, long Kept, LogEntry[] Entries)
{
    public void ApplyTo(RaftLog log)
    {
        if (Kept == Base.Index)
        {
            log.ResetTo(Base);
        }
        else if (Kept < log.LastIndex)
        {
            log.TruncateFrom(Kept + 1);
        }

        log.CompactTo(Base.Index);
        Array.ForEach(Entries, log.Append);
    }
}

/// <summary>Which entries a log holds.</summary>
/// <param name="Base">A snapshot stands for the entries up to this index.</param>
/// <param name="TermEnds">The last entry of each term, latest first.</param>
internal sealed record LogShape(long Base, IReadOnlyList<LogPosition> TermEnds)
{
    public static LogShape Of(RaftLog log)
    {
        List<LogPosition> ends = [];
        for (long index = log.LastIndex; index >= log.FirstIndex; index = log.FirstIndexOfTermAt(index) - 1)
        {
            ends.Add(log[index].Position);
        }

        return new LogShape(log.Base.Index, ends);
    }

    public bool Holds(LogPosition entry) =>
        entry.Index <= Base || TermEnds.LastOrDefault(end => end.Index >= entry.Index).Term == entry.Term;
}
