namespace RaftOrleans.Grains;

/// <summary>What backups, restores, repairs and the silo's upkeep do with a node's copy of the data.</summary>
/// <remarks>The members for offers run on the node's turns. The others may be called from any thread.</remarks>
internal sealed class NodeCopy(NodeServer server)
{
    private StateDonor? _donor;

    public StateDonor Donor => _donor ??= new StateDonor(RefillSite.RunBesideAsync, server.After, RefillSite.PieceBytes);

    /// <summary>The node is no member any more.</summary>
    public void ForgetOffers() => _donor = null;

    /// <summary>Whether the node sleeps and has at least so many entries. May be asked from any thread, and may be out of date.</summary>
    public bool SleepsWith(int entries) =>
        server.CurrentProcess is { Core: { IsAsleep: true, Log: var log } } && log.LastIndex - log.Base.Index >= entries;

    /// <returns>Null unless it believes that it leads.</returns>
    public async Task<CutLeader?> AsLeaderAsync()
    {
        await server.Turns;
        return server is { CurrentProcess: { IsPaused: false, Core: { Role: Role.Leader } core } process, Environment: { } environment }
            ? new CutLeader(
                environment.Group with { Nodes = core.Membership.Voters.Length },
                input => server.Turns.Post(_ => (server.CurrentProcess == process ? process : null)?.Input("backup", input), null),
                server.GroupLife)
            : null;
    }

    /// <inheritdoc cref="IBackupHost.SeedAsync"/>
    public async Task SeedAsync(RestoreMark mark, Snapshot snapshot)
    {
        await server.Turns;
        NodeMember seed = new(mark.Seed, mark.Identity);
        await server.Life.SeedAsync(
            seed, () => server.CurrentProcess is { Core.Log.LastIndex: > 0 }, () => WriteSeedAsync(server.Disks.Open(), snapshot));
    }

    /// <summary>Compares a copy with the committed entries.</summary>
    /// <returns>Null if the node does not lead, or has not committed the last entry of the copy yet.</returns>
    public async Task<Cover?> CoversAsync(CopyMark copy)
    {
        await server.Turns;
        return server.Core is { Role: Role.Leader, Log: var log } core && core.CommitIndex >= Math.Min(copy.Last.Index, log.LastIndex)
            ? Coverage.ByContent(CopyHistory.Of(server.GroupLife, log), copy)
            : null;
    }

    /// <summary>See <see cref="RaftNode.TrimLog"/>.</summary>
    public async Task<bool> TrimLogAsync(int leastEntries)
    {
        await server.Turns;
        bool isTrimmed = false;
        server.CurrentProcess?.Input("snapshot", (core, now) => isTrimmed = core.TrimLog(leastEntries, now));
        return isTrimmed;
    }

    /// <summary>See <see cref="RaftNode.SavePast"/>.</summary>
    /// <remarks>A node that a user has stopped stays as it is.</remarks>
    public async Task<bool?> SavePastAsync(bool waitsForCommit)
    {
        await server.Turns;
        return server.CurrentProcess is { IsRunning: true, Core.StateMachine: IPreviewsLog } process
            ? process.SavePast(waitsForCommit)
            : true;
    }

    /// <summary>See <see cref="IRaftNodeGrain.OfferState"/>.</summary>
    public async Task<ReadOnlyMemory<byte>> OfferState(long identity, int asker, LogPosition needed) =>
        identity == server.Identity && server.CurrentProcess is { IsPaused: false, Core: { } core } process
            ? await Donor.OfferAsync(asker, needed, core, input => process.Input("snapshot", input))
            : default;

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
