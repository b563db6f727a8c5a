namespace RaftOrleans.SideBySide;

/// <summary>Counts the elections and snapshots of a system's groups, by looking at them once in each slice of a load.</summary>
internal sealed class GroupWatch
{
    /// <summary>A node that takes two snapshots within a slice is counted once.</summary>
    public const double SliceSeconds = 1;

    private readonly Contender _system;
    private readonly long _firstTerms;
    private readonly int[] _snapshots;
    private GroupState[] _groups;

    private GroupWatch(Contender system, GroupState[] groups)
    {
        _system = system;
        _groups = groups;
        _firstTerms = Terms;
        _snapshots = new int[SnapshotIndexes.Length];
    }

    public long NewTerms => Terms - _firstTerms;

    /// <summary>The snapshots of the node that has taken the fewest.</summary>
    public int Snapshots => _snapshots.Min();

    private long Terms => _groups.Sum(static group => group.Term);

    private long[] SnapshotIndexes => [.. _groups.SelectMany(static group => group.Snapshots)];

    public static async Task<GroupWatch> StartAsync(Contender system) => new(system, await system.UntilLedAsync());

    /// <summary>Repeats a slice of load, at least once, until it is enough.</summary>
    public async Task RepeatAsync(Func<Task> slice, Func<bool> isEnough)
    {
        do
        {
            // A stalled node delays the look at it. The calls continue meanwhile, so that they meet the stall too.
            Task looking = LookAsync();
            do
            {
                await slice();
            }
            while (!looking.IsCompleted);
            await looking;
        }
        while (!isEnough());
        await LookAsync();
    }

    private async Task LookAsync()
    {
        long[] before = SnapshotIndexes;
        _groups = await _system.GetGroupsAsync();
        foreach ((int node, (long earlier, long now)) in before.Zip(SnapshotIndexes).Take(_snapshots.Length).Index())
        {
            _snapshots[node] += now > earlier ? 1 : 0;
        }
    }
}
