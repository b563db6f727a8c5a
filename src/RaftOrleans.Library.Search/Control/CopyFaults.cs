namespace RaftOrleans.Library.Search;

/// <summary>Makes one copy of each group differ, one group after the other, and may lose a silo for good just when that node has stopped.</summary>
/// <remarks>A copy that differs is the one failure that health promises to survive. So a silo is lost only if the repair cannot have given up another disk.</remarks>
internal sealed class CopyFaults
{
    private readonly KeptCluster _cluster;
    private readonly RepairFaults _faults;
    private readonly DeterministicRandom _random;
    private readonly Queue<KeptGroup> _sound;
    private readonly bool _waitsForMove;
    private KeptGroup? _flawed;
    private bool _isReplacing;

    public CopyFaults(KeptCluster cluster, RepairFaults faults)
    {
        (_cluster, _faults, _random) = (cluster, faults, cluster.Run.Random);
        (_sound, _waitsForMove) = (new Queue<KeptGroup>(cluster.Groups.Where(group => group.Flawed is not null && _random.Chance(0.8))), _random.Chance(0.4));
        foreach (KeptGroup group in cluster.Groups)
        {
            group.Differed = node => Strike(group, node);
            group.Replacing += replacement => FlawDuringMove(group, replacement);
        }
    }

    /// <summary>Whether a member with a flaw is left.</summary>
    public bool IsOpen => _flawed is { } group && group.History.Committed.Contains(group.Flawed!.Value);

    public void Surveyed(ClusterView view)
    {
        if (_flawed is not null && !IsOpen)
        {
            _flawed = null;
            _faults.AllowLosses();
        }

        if (!_waitsForMove && _random.Chance(0.3))
        {
            TryFlaw();
        }

        // The operator does not always wait for the repair.
        if (_flawed is { } group && !_isReplacing && _faults.IsWhole && view.Find(group.Name) is { IsSettled: true, CopiesDiffer: true } seen
            && seen.Members.All(member => member.Id == group.Flawed || member.State == MemberState.Current) && _random.Chance(0.5))
        {
            _cluster.Run.Spawn(() => ReplaceAsync(group, group.Flawed!.Value));
        }
    }

    private void FlawDuringMove(KeptGroup group, Replacement move)
    {
        if (_waitsForMove && !move.IsInPlace && _sound.FirstOrDefault() == group && TryFlaw())
        {
            // The move shall last until the copies are compared.
            _faults.StallDisk(_cluster.Find(move.Repair.To));
        }
    }

    private bool TryFlaw()
    {
        if (_flawed is not null || !_faults.MayLose || !_sound.TryDequeue(out _flawed))
        {
            return false;
        }

        _faults.HoldLosses();
        _flawed.Flawed = _flawed.History.Committed.Voters[_random.NextInt32(_flawed.History.Committed.Voters.Length)];
        _cluster.Run.Note($"the copy of {_flawed.Flawed} of group '{_flawed.Name}' differs from now on");
        return true;
    }

    private void Strike(KeptGroup group, KeptNode node)
    {
        // Losing the node's own silo is the same failure. During a move the control gives up no disk, so the group can spare any silo.
        TimeSpan delay = _random.NextTime(TimeSpan.Zero, TimeSpan.FromMilliseconds(_random.Chance(0.7) ? 15 : 500));
        (KeptSilo own, KeptSilo? other) = (node.Home!, group.HomeOf(group.History.Committed.Voters[_random.NextInt32(group.History.Committed.Voters.Length)]));
        _cluster.Run.World.After(delay, () =>
        {
            if (_faults.IsWhole && _random.Chance(0.6))
            {
                _faults.Lose(group.Stored.Replacement is { IsInPlace: false } && other is not null ? other : own, isGone: _random.Chance(0.7));
            }
        });
    }

    private async Task ReplaceAsync(KeptGroup group, NodeId node)
    {
        _isReplacing = true;
        _faults.Weaken();
        _cluster.Run.Note($"the operator replaces {node} of group '{group.Name}'");
        await SimulatedCalls.TryAsync(group.Control.CallAsync(_cluster.Outside, 2 * GroupControl.AnswerWithin, async control =>
        {
            await (control.Record.Current(node.Number) == node ? control.RenewAsync(node, isReplaced: true, static record => record) : Task.CompletedTask);
            control.ContinueRepair();
            return true;
        }));
        _isReplacing = false;
    }
}
