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
                input => _turns.Post(_ => (_process == process ? process : null)?.Input("backup", input), null),
                GroupLife)
            : null;
    }

    /// <inheritdoc cref="IBackupHost.SeedAsync"/>
    public async Task SeedAsync(RestoreMark mark, Snapshot snapshot)
    {
        await _turns;
        NodeMember seed = new(mark.Seed, mark.Identity);
        await _life.SeedAsync(seed, () => _process is { Core.Log.LastIndex: > 0 }, () => WriteSeedAsync(NewStorage(), snapshot));
    }

    private static async Task WriteSeedAsync(INodeStorage disk, Snapshot snapshot)
    {
        if (RestoreMark.SeedOf(await disk.OpenAsync(), snapshot) is { } write)
        {
            StorageBatch batch = new();
            batch.Add(write);
            await disk.WriteAsync(batch);
        }
    }
}
