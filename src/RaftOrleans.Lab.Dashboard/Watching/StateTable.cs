namespace RaftOrleans.Lab.Dashboard;

/// <summary>The state machines of a group's nodes, side by side.</summary>
public sealed record StateTable(IReadOnlyList<StateColumn> Nodes, IReadOnlyList<StateRow> Rows, bool HasMore)
{
    public const int MaxRows = 200;

    /// <param name="states">By node; null for one that cannot be asked.</param>
    public static StateTable Of(
        IReadOnlyList<StateColumn> columns, IReadOnlyList<IReadOnlyDictionary<string, string>?> states, bool hasMore)
    {
        string[] names = [.. states.SelectMany(state => state?.Keys ?? []).Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal)];
        return new StateTable(columns, [.. names.Take(MaxRows).Select(RowOf)], hasMore || names.Length > MaxRows);

        StateRow RowOf(string name) => new(name, [.. states.Select(state => state is null ? null : state.GetValueOrDefault(name) ?? "")]);
    }
}

/// <param name="Applied">Index of the last applied entry.</param>
/// <param name="Problem">Why the node cannot be asked, or null.</param>
public sealed record StateColumn(NodeId Node, long Applied, string? Problem);

/// <param name="Values">JSON by node: empty for an absent key, null for a node that cannot be asked.</param>
public sealed record StateRow(string Name, IReadOnlyList<string?> Values)
{
    public string Usual { get; } = Values.OfType<string>().GroupBy(value => value, StringComparer.Ordinal)
        .OrderByDescending(group => group.Count()).Select(group => group.Key).FirstOrDefault("");

    public bool IsDifferent => Values.OfType<string>().Distinct(StringComparer.Ordinal).Skip(1).Any();
}

/// <summary>Reads the state machine of every member. It asks a node again only when that has applied more.</summary>
internal sealed class StateTableReader(ILab lab, ILabGroup group)
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(1);

    private readonly Dictionary<NodeId, HeldState> _known = [];

    public async Task<StateTable> ReadAsync(GroupStatus status)
    {
        List<StateColumn> columns = [];
        List<HeldState?> states = [];

        // A removed node keeps what it had, and that is no difference between copies.
        Membership members = GroupMembers.Of(status.Nodes);
        foreach (NodeStatus node in status.Nodes.Where(node => members.Contains(node.Id)))
        {
            HeldState? known = _known.GetValueOrDefault(node.Id);
            if (node.Health == NodeHealth.Running && known?.Applied != node.LastApplied && await AskAsync(node.Id) is { } now)
            {
                known = _known[node.Id] = now;
            }

            columns.Add(new StateColumn(node.Id, known?.Applied ?? 0, node.Health == NodeHealth.Running ? null : ClusterTexts.HealthOf(node)));

            // A paused process keeps its state; a crashed one has nothing but its disk.
            states.Add(node.Health is NodeHealth.Running or NodeHealth.Paused ? known : null);
        }

        return StateTable.Of(columns, [.. states.Select(static state => state?.Members)], states.Exists(static state => state is { HasMore: true }));
    }

    private async Task<HeldState?> AskAsync(NodeId node)
    {
        try
        {
            ReadRequest rests = new(default, ReadConsistency.Stale);
            return await WholeState.ReadAsync(lab, group, rests, node, Patience, StateTable.MaxRows) is { Answer.Outcome: ReadOutcome.Answered } page
                ? new HeldState(
                    page.Answer.Index, page.State.ToDictionary(member => member.Key, member => member.Value.GetRawText(), StringComparer.Ordinal), page.HasMore)
                : null;
        }
        catch (LabException)
        {
            // The node has ended or is too slow right now: the next look asks it again.
            return null;
        }
    }

    /// <param name="Applied">The index of the answer: the node may have applied more since its status was read.</param>
    private sealed record HeldState(long Applied, IReadOnlyDictionary<string, string> Members, bool HasMore);
}
