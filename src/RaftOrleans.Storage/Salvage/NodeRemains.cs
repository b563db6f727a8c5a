namespace RaftOrleans.Storage;

/// <summary>What is readable of the disk of one node.</summary>
/// <param name="Name">Its stream.</param>
/// <param name="Place">Its directory.</param>
internal sealed record NodeRemains(string Name, string Place)
{
    /// <summary>See <see cref="Coverage"/>.</summary>
    public long Life { get; set; }

    /// <inheritdoc cref="StoredNode.Owner"/>
    public int Owner { get; init; }

    /// <summary>The path by which an operator names it.</summary>
    public string Source { get; init; } = Name == FormerDisks.NodeOf(Name) ? Place : Path.GetFullPath(Name, Place);

    /// <summary>Null for a stream that is no disk of a node.</summary>
    public string? Group => FormerDisks.NodeOf(Name) is var node && node.LastIndexOf('/') is > 0 and var end ? node[..end] : null;

    /// <summary>The whole disk if its directory has no damage; otherwise null.</summary>
    public PersistentState? Intact { get; private init; }

    public List<Snapshot> Snapshots { get; private init; } = [];

    /// <summary>What is left of damaged snapshots.</summary>
    public List<PartialState> Parts { get; } = [];

    /// <summary>Pieces of its log, each without gaps.</summary>
    public IReadOnlyList<IReadOnlyList<LogEntry>> Runs { get; init; } = [];

    /// <summary>The node had a snapshot up to this entry, or further.</summary>
    public LogPosition LogBase { get; init; }

    /// <summary>The index at which its log ended, if that entry is not among the <see cref="Runs"/>; otherwise 0.</summary>
    public long LostEnd { get; init; }

    /// <summary>Whether its last changes may be lost without a trace.</summary>
    public bool MayBeLonger { get; set; }

    public bool HasStore { get; set; }

    public IEnumerable<LogPosition> SnapshotEnds => Snapshots.Select(static one => one.Last).Concat(Parts.Select(static one => one.Last));

    /// <summary>The last entry that it proves to be committed.</summary>
    public LogPosition Committed => SnapshotEnds.Append(LogBase).MaxBy(static end => end.Index);

    /// <summary>The highest index of which something is readable.</summary>
    public long Reach => Runs.SelectMany(static run => run.TakeLast(1)).Select(static entry => entry.Index)
        .Concat(SnapshotEnds.Select(static end => end.Index)).Append(0).Max();

    public bool HasData => Reach > 0 || Parts.Count > 0 || LogBase.Index > 0 || LostEnd > 0;

    public CopyHistory History => CopyHistory.Of(Life, Committed, Runs);

    /// <summary>The end of its data. Later entries, such as those of an election, hold no write.</summary>
    public CopyMark Mark =>
        Runs.SelectMany(static run => run).LastOrDefault(static entry => entry.Kind is EntryKind.Command or EntryKind.SessionCommand)
            is { } write && write.Index >= Committed.Index
            ? CopyMark.Of(Life, write)
            : new CopyMark(Life, Committed);

    public static NodeRemains Of(StoredNode node, string place, PersistentState disk) => new(node.Name, place)
    {
        Life = node.Life,
        Owner = node.Owner,
        Intact = disk,
        Snapshots = disk.Snapshot is null ? [] : [disk.Snapshot],
        Runs = [disk.Entries],
        LogBase = disk.LogBase,
        HasStore = disk.Snapshot?.Documents is not null,
    };
}
