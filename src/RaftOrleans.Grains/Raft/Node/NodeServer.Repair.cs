using Microsoft.Extensions.DependencyInjection;

namespace RaftOrleans.Grains;

/// <content>The node's part in health and repair: its report, its return as a new member, and its end after a move.</content>
internal sealed partial class NodeServer
{
    /// <summary>Whether it knows a leader; null if it does not run. May be asked from any thread.</summary>
    public bool? KnowsLeader => _process is { Core: { SharedMembership.IsEmpty: false } core } ? core.Leader.IsMember : null;

    public StateDonor Donor => _donor ??= new StateDonor(RefillSite.RunBesideAsync, After, RefillSite.PieceBytes);

    private bool HasHome => _options.Placement == NodePlacement.Home;

    /// <summary>May be called from any thread. It does not wake the node.</summary>
    /// <returns>Null while the node does not know that it belongs on this silo.</returns>
    public async Task<NodeReport?> ReportAsync()
    {
        await _turns;
        if (_environment is not { } environment)
        {
            return null;
        }

        NodeStatus status = _process is { Core: { } core, IsPaused: false }
            ? new NodeStatus { Id = _id, Health = NodeHealth.Running }.With(core, TimeSpan.MaxValue)
            : LastStatus() with { Id = _id };
        NodeReport report = NodeReport.Of(_group, status, peer => FindPeer(peer)?.Home);
        return report with
        {
            Machine = environment.Group.StateMachine,
            GroupSize = _places is { } places ? places.Homes.Length - places.Vacant.Length : 0,
            HasFaults = environment.Network.HasFaults,
            Problem = report.Problem ?? _life.Loop,
        };
    }

    /// <summary>See <see cref="IRaftNodeGrain.Renew"/>. A disk ignores what an earlier incarnation has stored, so nothing is cleared here.</summary>
    public Task Renew(int incarnation) => _life.RenewAsync(incarnation);

    /// <summary>See <see cref="IRaftNodeGrain.OfferState"/>.</summary>
    public async Task<ReadOnlyMemory<byte>> OfferState(long identity, int asker, LogPosition needed) =>
        identity == _identity && _process is { IsPaused: false, Core: { } core } process
            ? await Donor.OfferAsync(asker, needed, core, input => process.Input("snapshot", input))
            : default;

    /// <summary>Ends a node that is no member for good, unless a later incarnation has its number. May be called from any thread.</summary>
    public async Task RetireAsync(int incarnation)
    {
        await _turns;
        if (_life.Phase == NodePhase.Asking)
        {
            // The answer of the control that it is waiting for may be from before.
            _life.Configure();
        }
        else if (_life.Member?.Id.Incarnation <= incarnation)
        {
            _life.Retire();
            _grain.Leave();
            await (_services.GetService<FileDisks>() is null ? _life.UseDiskAsync(ClearAsync) : _life.DiskIdle);
        }
    }
}
