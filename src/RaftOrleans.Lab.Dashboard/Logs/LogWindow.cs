namespace RaftOrleans.Lab.Dashboard;

/// <summary>The visible part of a group's logs.</summary>
/// <param name="First">Index of the first column.</param>
public sealed record LogWindow(long First, int Columns, IReadOnlyList<LogRow> Rows)
{
    public long Last => First + Columns - 1;

    /// <summary>The leader's log, with which the others are compared; null while no node leads.</summary>
    public LogRow? Reference { get; } = ReferenceOf(Rows.Select(static row => row.Node)) is { } node ? Rows.First(row => row.Node == node) : null;

    public Membership Members { get; } = GroupMembers.Of(Rows.Select(static row => row.Node));

    /// <summary>
    /// The running leader of the highest term, or null. Without one, no log is the right one: several can win an election, and the
    /// longest may not be among them (paper, section 5.4.1).
    /// </summary>
    public static NodeStatus? ReferenceOf(IEnumerable<NodeStatus> nodes) =>
        nodes.Where(static node => node is { Health: NodeHealth.Running, Role: Role.Leader }).MaxBy(static node => node.Term);

    /// <summary>The same part at an earlier moment. Of the entries that came after the status, only a leader has its own.</summary>
    public LogWindow At(GroupStatus status) => new(
        First,
        Columns,
        [.. Rows.Where(row => status.Nodes.Any(node => node.Id == row.Node.Id)).Select(row => row.Before(status.Node(row.Node.Id), status.Time))]);

    public LogCell Cell(LogRow row, long index)
    {
        LogLine? line = row.At(index);

        // A node in a later term takes nothing from this leader any more.
        LogRow? leader = Reference?.Node.Term >= row.Node.Term ? Reference : null;
        LogCellState state = line switch
        {
            null when index < row.Node.FirstIndex => LogCellState.Compacted,
            null when row.Problem is null && index <= leader?.Node.LastIndex => LogCellState.Missing,
            null => LogCellState.Empty,
            _ when leader?.At(index) is { } expected => expected.Term == line.Term ? LogCellState.Same : LogCellState.Different,

            // The leader may have appended an entry of its own term since its status was read.
            _ when index > leader?.Node.LastIndex && line.Term != leader.Node.Term => LogCellState.Different,
            _ => LogCellState.Same,
        };
        return new LogCell(state, line) { IsUnsynced = line is not null && row.Node.HasOnlyInMemory(index) };
    }
}

/// <summary>The visible part of a node's log.</summary>
/// <param name="Lines">Without gaps; fewer than there are columns if the node does not hold them all.</param>
/// <param name="Problem">Why the log cannot be read, or null.</param>
public sealed record LogRow(NodeStatus Node, IReadOnlyList<LogLine> Lines, string? Problem = null)
{
    public LogLine? At(long index)
    {
        long place = Lines.Count == 0 ? -1 : index - Lines[0].Index;
        return place >= 0 && place < Lines.Count ? Lines[(int)place] : null;
    }

    internal LogRow Before(NodeStatus node, TimeSpan time)
    {
        LogLine[] lines =
        [
            .. Lines.TakeWhile(line => line.Timestamp <= time && (line.Index <= node.LastIndex || (node.Role == Role.Leader && line.Term == node.Term)))
                .Select(line => line with { Committed = line.Committed && line.Index <= node.CommitIndex }),
        ];
        return this with { Node = lines is [.., var last] ? node with { LastIndex = last.Index } : node, Lines = lines };
    }
}

public readonly record struct LogCell(LogCellState State, LogLine? Line)
{
    /// <summary>Whether the entry is only in the node's memory, so that it does not count for a commit yet.</summary>
    internal bool IsUnsynced { get; init; }
}

/// <summary>A place of a log, compared with <see cref="LogWindow.Reference"/>.</summary>
public enum LogCellState
{
    /// <summary>There is no entry, as expected.</summary>
    Empty,

    Same,

    /// <summary>Another entry, which a leader will replace.</summary>
    Different,

    /// <summary>No entry yet, but the reference has one.</summary>
    Missing,

    /// <summary>The entry is part of the node's snapshot.</summary>
    Compacted,
}

/// <summary>A mark below an entry: the progress of a node, by its own knowledge or by the leader's.</summary>
/// <param name="Class">CSS class.</param>
internal sealed record LogMark(string Letter, string Class, long Index, string Words)
{
    /// <param name="leader">The leader, or null.</param>
    public static IReadOnlyList<LogMark> Of(NodeStatus node, NodeStatus? leader)
    {
        List<LogMark> marks = [];
        if (node.Health is NodeHealth.Running or NodeHealth.Paused)
        {
            marks.Add(new LogMark("C", "commit", node.CommitIndex, LogTexts.Commit(node.Id, node.CommitIndex)));
            marks.Add(new LogMark("A", "applied", node.LastApplied, LogTexts.Applied(node.Id, node.LastApplied)));
        }

        if (leader?.Peers.FirstOrDefault(peer => peer.Id == node.Id) is { } known)
        {
            marks.Add(new LogMark("M", "match", known.MatchIndex, LogTexts.Match(leader.Id, node.Id, known.MatchIndex)));
            marks.Add(new LogMark("N", "next", known.NextIndex, LogTexts.Next(leader.Id, node.Id, known.NextIndex)));
        }

        return marks;
    }
}

/// <summary>The visible columns of the logs. A view at the end stays there while the logs grow.</summary>
/// <param name="Total">Number of all columns.</param>
/// <param name="Columns">Number of visible columns.</param>
/// <param name="First">Index of the first visible column.</param>
/// <param name="IsAtEnd">Whether the newest entries stay visible.</param>
public sealed record LogPlace(long Total, int Columns, long First, bool IsAtEnd)
{
    /// <summary>Browsers draw nothing wider than 17 to 33 million pixels, but a log may be wider.</summary>
    private const double MaxWidth = 16_000_000;

    /// <summary><see cref="First"/> of a view at the end.</summary>
    public long LastFirst => Math.Max(1, Total - Columns + 1);

    /// <summary>The scroll position, from 0 to 1.</summary>
    public double Fraction => LastFirst == 1 ? 0 : (First - 1) / (double)(LastFirst - 1);

    public static LogPlace Start { get; } = new(1, 10, 1, IsAtEnd: true);

    /// <summary>The same place after the logs or the room for them have changed.</summary>
    public LogPlace With(long total, int columns)
    {
        LogPlace place = this with { Total = total, Columns = columns };
        return place with { First = IsAtEnd ? place.LastFirst : Math.Min(First, place.LastFirst) };
    }

    public LogPlace AtFraction(double fraction)
    {
        long first = 1 + (long)Math.Round(Math.Clamp(fraction, 0, 1) * (LastFirst - 1));
        return this with { First = first, IsAtEnd = first == LastFirst };
    }

    /// <summary>A place with the entry in the middle; the same place if the entry is visible.</summary>
    public LogPlace Showing(long index)
    {
        if (index >= First && index < First + Columns)
        {
            return this;
        }

        long first = Math.Clamp(index - (Columns / 2), 1, LastFirst);
        return this with { First = first, IsAtEnd = first == LastFirst };
    }

    /// <summary>Width of all columns in pixels, at most what browsers can draw.</summary>
    public double Width(double column) => Math.Min(Total * column, MaxWidth);

    /// <summary>How many times too wide the columns are for a browser; 1 if they fit.</summary>
    public double Crowding(double column) => Total * column / Width(column);
}
