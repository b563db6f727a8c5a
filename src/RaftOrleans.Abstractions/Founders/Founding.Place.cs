using System.Text.Json;
using RaftOrleans.Lab;

namespace RaftOrleans;

/// <content>Rules 5 and 6: the place of this founder in the group, and its membership.</content>
internal sealed partial class Founding
{
    /// <summary>A request of a process that has ended reaches the leader within this time. A later one costs the vote until the next start.</summary>
    private static readonly TimeSpan LastRequestWithin = TimeSpan.FromSeconds(5);

    private string PlaceName => $"founder/{NodeId.Of(self)}";

    /// <summary>Completes when the group counts on this founder as the member that it is. Waits for a majority.</summary>
    public async Task KeepPlaceAsync(CancellationToken cancellationToken)
    {
        int incarnation = Rules.ChecksPlace() ? await ClaimAsync(_record!.Logs, cancellationToken) : _record!.Incarnation;
        if (incarnation != _record.Incarnation)
        {
            process.Report(FoundingNotice.OldDisk);
            await RecordAsync(_record with { Incarnation = incarnation });
            await process.StartNodeAsync(_record);
        }

        while (!await IsMemberAsync(new NodeId(self, incarnation), cancellationToken))
        {
            await Task.Delay(AskAgainAfter, process.Time, cancellationToken);
        }
    }

    /// <summary>
    /// Replaces a node that has stopped because its copy differs. It restarts as the old member if the others have no majority without it.
    /// </summary>
    public async Task ReplaceAsync(NodeId stopped, CancellationToken cancellationToken)
    {
        bool isGivenUp = false;
        try
        {
            if (CopyRepair.Next(await process.Shared.Client.GetStatusAsync(cancellationToken), stopped) == RepairStep.Replace)
            {
                await GiveUpAsync(stopped.Incarnation);
                isGivenUp = true;
            }
        }
        catch (Exception failure) when (failure is IOException or OutcomeUnknownException)
        {
            process.Report(FoundingNotice.NotReplaced, failure.Message);
        }

        if (!isGivenUp)
        {
            await process.StartNodeAsync(_record!);
        }

        await KeepPlaceAsync(cancellationToken);
    }

    /// <summary>Makes sure that the place of this founder in the group belongs to its log. Waits for a majority.</summary>
    /// <returns>Its incarnation.</returns>
    private async Task<int> ClaimAsync(IReadOnlyList<Guid> logs, CancellationToken cancellationToken)
    {
        while (true)
        {
            cancellationToken.ThrowIfCancellationRequested();
            try
            {
                (long version, FounderPlace place) = await ReadPlaceAsync(logs);
                if (place.Log == process.Log)
                {
                    return place.Incarnation;
                }

                if (_record is { } record && await KeepsVoteAsync(new NodeId(self, record.Incarnation), cancellationToken))
                {
                    return record.Incarnation;
                }

                if (await TakePlaceAsync(version, place))
                {
                    return place.Incarnation + 1;
                }
            }
            catch (Exception failure) when (failure is IOException or OutcomeUnknownException)
            {
                await ReportLossAsync(cancellationToken);
            }
        }
    }

    /// <summary>Whether the disk that has claimed this founder's place has gone again before it replaced the node.</summary>
    private async Task<bool> KeepsVoteAsync(NodeId node, CancellationToken cancellationToken)
    {
        if (!(await FindLeaderAsync(cancellationToken)).Members.IsVoter(node))
        {
            return false;
        }

        await Task.Delay(LastRequestWithin, process.Time, cancellationToken);
        return (await FindLeaderAsync(cancellationToken)).Members.IsVoter(node);
    }

    /// <summary>Waits until the group has a leader.</summary>
    private async Task<(NodeStatus Leader, Membership Members)> FindLeaderAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            GroupStatus status = await process.Shared.Client.GetStatusAsync(cancellationToken);
            if (status.Leader.IsMember && status.Node(status.Leader) is { Membership: { } membership } leader)
            {
                return (leader, membership);
            }

            await Task.Delay(AskAgainAfter, process.Time, cancellationToken);
        }
    }

    /// <summary>Gives the place of this founder to its next incarnation, which begins with an empty disk.</summary>
    /// <exception cref="IOException">No majority has answered; the place may have been given all the same.</exception>
    private async Task GiveUpAsync(int incarnation)
    {
        (long version, FounderPlace place) = await ReadPlaceAsync(_record!.Logs);
        if (place.Incarnation == incarnation || place.Log != process.Log)
        {
            await TakePlaceAsync(version, place);
        }
    }

    private async Task<(long Version, FounderPlace Place)> ReadPlaceAsync(IReadOnlyList<Guid> logs)
    {
        Document found = await process.Shared.FindAsync(PlaceName);
        return (found.Version, found.Version == 0 ? new FounderPlace(0, FirstLog(logs)) : JsonSerializer.Deserialize<FounderPlace>(found.Content.Span)!);
    }

    private async Task<bool> TakePlaceAsync(long version, FounderPlace earlier)
    {
        byte[] next = JsonSerializer.SerializeToUtf8Bytes(new FounderPlace(earlier.Incarnation + 1, process.Log));
        return (await process.Shared.PutAsync(PlaceName, version, next)).IsDone;
    }

    /// <returns>Whether this founder belongs to the group; if not, it has asked the leader to take it in place of its earlier incarnation.</returns>
    private async Task<bool> IsMemberAsync(NodeId node, CancellationToken cancellationToken)
    {
        (NodeStatus leader, Membership membership) = await FindLeaderAsync(cancellationToken);
        if (membership.Contains(node))
        {
            // The next leader may remove an entry that is not committed.
            return leader.MembershipIndex <= leader.CommitIndex;
        }

        MembershipChange change = new()
        {
            Removed = [.. membership.All.Where(member => member.Number == node.Number)],
            Voters = [node],
            ExpectedIndex = leader.MembershipIndex,
        };
        await process.Shared.Client.RequestAsync(new MembershipRequest(change), via: null, AskTimeout, cancellationToken);
        return false;
    }

    /// <summary>Tells the user whether waiting can help.</summary>
    private async Task ReportLossAsync(CancellationToken cancellationToken)
    {
        string[] lost =
            [.. (await AskAllAsync(cancellationToken)).Index().Where(static one => one.Item.Identity is { IsLost: true }).Select(one => members[one.Index])];
        bool isHopeless = lost.Length > (members.Count - 1) / 2;
        process.Report(isHopeless ? FoundingNotice.LostMajority : FoundingNotice.WaitsForMajority, string.Join(", ", lost));
    }
}
