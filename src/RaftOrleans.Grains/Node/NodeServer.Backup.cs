namespace RaftOrleans.Grains;

/// <content>The node's part in a backup and a restore. These members may be called from any thread.</content>
internal sealed partial class NodeServer
{
    /// <returns>Null unless it believes that it leads.</returns>
    public async Task<CutLeader?> AsLeaderAsync()
    {
        await _turns;
        return (_process, _environment) is ({ IsPaused: false, Core: { Role: Role.Leader } core } process, { } environment)
            ? new CutLeader(
                environment.Group with { Nodes = core.Membership.Voters.Length },
                input => _turns.Post(_ => (_process == process ? process : null)?.Input("backup", input), null))
            : null;
    }

    /// <inheritdoc cref="IBackupHost.SeedAsync"/>
    public async Task SeedAsync(RestoreMark mark, Snapshot snapshot)
    {
        await _turns;
        await ConfiguredAsync();
        if ((_id, _identity) != (mark.Seed, mark.Identity))
        {
            throw new LabException(LabFailure.Unavailable, $"node {_id} of group '{_group}' does not wait for this state");
        }

        if (_process is { Core.Log.LastIndex: > 0 })
        {
            return;
        }

        EndProcess(NodeState.Starting);
        int wipes = _wipes;
        Task writing = WriteSeedAsync(_storageIdle, NewStorage(), snapshot);
        await (_storageIdle = IdleAfterAsync(writing));
        if (wipes == _wipes && _isOn && _process is null && _condition != NodeCondition.Crashed)
        {
            await StartAsync();
        }

        if (writing.Exception?.InnerException is { } failure)
        {
            throw new LabException(LabFailure.Unavailable, $"node {_id} of group '{_group}' cannot store its state: {failure.Message}");
        }
    }

    private static async Task WriteSeedAsync(Task earlier, INodeStorage disk, Snapshot snapshot)
    {
        await earlier;
        if (RestoreMark.SeedOf(await disk.OpenAsync(), snapshot) is { } write)
        {
            StorageBatch batch = new();
            batch.Add(write);
            await disk.WriteAsync(batch);
        }
    }
}
