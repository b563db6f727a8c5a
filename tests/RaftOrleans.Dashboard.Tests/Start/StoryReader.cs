using RaftOrleans.Consensus;
using RaftOrleans.Lab;
using RaftOrleans.Lab.Dashboard;

namespace RaftOrleans.Dashboard.Tests;

/// <summary>Reads the story of a group in virtual time, as a page does: a look every few milliseconds.</summary>
internal sealed class StoryReader(SimulatedLab lab, ILabGroup group)
{
    private static readonly TimeSpan Period = TimeSpan.FromMilliseconds(4);

    private readonly StartStory _story = new();
    private readonly LogReader _logs = new(group);
    private readonly List<LabEvent> _events = [];
    private LogWindow? _window;
    private long _number;
    private int _written;

    /// <summary>Every sentence with the group at its first moment, in order.</summary>
    public List<(string Sentence, GroupSample Sample, LogWindow Logs)> Told { get; } = [];

    public StartScene Scene { get; private set; } = StartScene.Empty;

    public StartGroup Group { get; private set; } = null!;

    public IReadOnlyList<LabEvent> Events => _events;

    public void Guess(NodeId node) => _story.Guess(node);

    public async Task LookAsync()
    {
        await foreach (LabEvent happened in group.EventsAsync(_events.Count == 0 ? 0 : _events[^1].Number, follow: false))
        {
            _events.Add(happened);
        }

        GroupStatus status = await group.GetStatusAsync();
        GroupSample sample = new(++_number, status, await group.GetNetworkAsync(), null, [.. _events.TakeLast(GroupWatch.EventLimit)], [])
        {
            Options = await group.GetOptionsAsync(),
        };

        // The page reads the logs after the sample, and looks again.
        Look(sample);
        long last = status.Nodes.Max(static node => node.LastIndex);
        _window = await _logs.ReadAsync(status, Math.Max(1, last - 3), 4);
        Look(sample);
    }

    /// <summary>Looks until the story says or proposes something.</summary>
    public async Task UntilAsync(string what, Func<StartScene, bool> condition)
    {
        TimeSpan end = lab.Now + TimeSpan.FromSeconds(5);
        await LookAsync();
        while (!condition(Scene))
        {
            Assert.True(lab.Now < end, $"waited 5 s for {what}; the story says: {string.Join('\n', Told.Select(static one => one.Sentence))}");
            await lab.DelayAsync(Period);
            await LookAsync();
        }
    }

    /// <summary>Looks for some time.</summary>
    public async Task WatchAsync(TimeSpan time)
    {
        for (TimeSpan end = lab.Now + time; lab.Now < end; await lab.DelayAsync(Period))
        {
            await LookAsync();
        }
    }

    /// <summary>Does what the page does for a button.</summary>
    public Task DoAsync(StartStep step) => step switch
    {
        StartStep.Crash => group.CrashAsync(Group.Leader!.Id),
        StartStep.Restart => Task.WhenAll(Group.Crashed.Select(node => group.RestartAsync(node))),
        StartStep.Cut => CutAsync(),
        StartStep.Heal => group.HealAsync(),
        _ => WriteAsync(),
    };

    private async Task CutAsync()
    {
        await group.PartitionAsync([Group.Split()!.Value.Small, Group.Split()!.Value.Large]);
        await (Group.WritesAtSplit ? WriteAsync() : Task.CompletedTask);
    }

    /// <summary>Writes to each leader, and waits for no answer: the smaller side of a split has none.</summary>
    private Task WriteAsync()
    {
        foreach (NodeStatus leader in Group.Running.Where(static node => node.Role == Role.Leader).OrderBy(static node => node.Term))
        {
            _ = group.ProposeAsync(KeyValueCommand.Set(GroupActions.Key, $"{++_written}"), leader.Id);
        }

        return Task.CompletedTask;
    }

    private void Look(GroupSample sample)
    {
        Group = new StartGroup(sample);
        Scene = _story.Look(sample, _window);
        if (_window is not null && (Told.Count == 0 || Told[^1].Sentence != Scene.Sentence))
        {
            Told.Add((Scene.Sentence, sample, _window));
        }
    }
}
