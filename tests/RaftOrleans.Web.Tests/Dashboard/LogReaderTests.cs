using NSubstitute;
using RaftOrleans.Consensus;
using RaftOrleans.Lab;
using RaftOrleans.Lab.Dashboard;

namespace RaftOrleans.Web.Tests;

/// <summary>Logs of a million entries: what is seen is read, and nothing else.</summary>
public sealed class LogReaderTests
{
    private const long Million = 1_000_000;
    private const long Difference = 654_321;

    private readonly ILabGroup _group = Substitute.For<ILabGroup>();
    private readonly NodeStatus _leader = Node(1, Role.Leader);
    private readonly NodeStatus _other = Node(2, Role.Follower);
    private long _read;

    public LogReaderTests() => _group.ReadLogAsync(default, default, default, default).ReturnsForAnyArgs(call =>
    {
        (NodeId node, long from, int count) = (call.ArgAt<NodeId>(0), call.ArgAt<long>(1), call.ArgAt<int>(2));
        _read += count;
        return [.. Enumerable.Range(0, count).Select(place => Line(node, from + place))];
    });

    [Fact]
    public async Task Only_what_is_seen_is_read_and_only_once()
    {
        LogReader reader = new(_group);
        GroupStatus status = new("default", TimeSpan.Zero, [_leader, _other]);
        LogWindow window = await reader.ReadAsync(status, Difference - 10, 20);
        await reader.ReadAsync(status, Difference - 10, 20);

        Assert.Equal(40, _read);
        Assert.Equal(LogCellState.Same, window.Cell(window.Rows[1], Difference - 1).State);
        Assert.Equal(LogCellState.Different, window.Cell(window.Rows[1], Difference).State);
        Assert.Equal(LogCellState.Same, window.Cell(window.Rows[0], Difference).State);
    }

    [Fact]
    public async Task The_first_difference_is_found_with_a_few_entries()
    {
        Assert.Equal(Difference, await new LogReader(_group).FindDifferenceAsync(_other, _leader));
        Assert.InRange(_read, 2, 50);
        Assert.Equal(0, await new LogReader(_group).FindDifferenceAsync(_leader, _leader));
    }

    private static NodeStatus Node(int number, Role role) => new()
    {
        Id = NodeId.Of(number),
        Health = NodeHealth.Running,
        Role = role,
        Term = 3,
        LastIndex = Million,
        CommitIndex = Difference - 1,
    };

    private static LogLine Line(NodeId node, long index) => new(
        index, index < Difference ? 1 : node.Number == 1 ? 3 : 2, TimeSpan.Zero, EntryKind.Command, $"SET x {index}", index < Difference);
}
