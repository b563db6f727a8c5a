using System.Text.Json;
using RaftOrleans.Lab;

namespace RaftOrleans;

/// <content>Rules 5 and 6: the place of this founder in the group, and its membership.</content>
internal sealed partial class Founding
{
    private string PlaceName => $"founder/{NodeId.Of(self)}";

    /// <summary>Completes when the group counts on this founder as the member that it is. Waits for a majority.</summary>
    public async Task KeepPlaceAsync(CancellationToken cancellationToken)
    {
        int incarnation = await ClaimAsync(_record!.Logs, cancellationToken);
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
            if (CopyRepair.Next(await process.GetStatusAsync(cancellationToken), stopped) == RepairStep.Replace)
            {
                await GiveUpAsync(stopped.Incarnation);
                isGivenUp = true;
            }
        }
        catch (IOException failure)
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
                if (Rules.HoldsPlace(place, process.Log))
                {
                    return place.Incarnation;
                }

                if (await TakePlaceAsync(version, place))
                {
                    return place.Incarnation + 1;
                }
            }
            catch (IOException)
            {
                await ReportLossAsync(cancellationToken);
            }
        }
    }

    /// <summary>Gives the place of this founder to its next incarnation, which begins with an empty disk.</summary>
    /// <exception cref="IOException">No majority has answered; the place may have been given all the same.</exception>
    private async Task GiveUpAsync(int incarnation)
    {
        (long version, FounderPlace place) = await ReadPlaceAsync(_record!.Logs);
        if (place.Incarnation == incarnation)
        {
            await TakePlaceAsync(version, place);
        }
    }

    private async Task<(long Version, FounderPlace Place)> ReadPlaceAsync(IReadOnlyList<Guid> logs)
    {
        (long version, ReadOnlyMemory<byte> bytes) = await process.ReadSharedAsync(PlaceName);
        return (version, version == 0 ? new FounderPlace(0, FirstLog(logs)) : JsonSerializer.Deserialize<FounderPlace>(bytes.Span)!);
    }

    private Task<bool> TakePlaceAsync(long version, FounderPlace earlier) =>
        process.WriteSharedAsync(PlaceName, version, JsonSerializer.SerializeToUtf8Bytes(new FounderPlace(earlier.Incarnation + 1, process.Log)));

    /// <returns>Whether this founder belongs to the group; if not, it has asked the leader to take it in place of its earlier incarnation.</returns>
    private async Task<bool> IsMemberAsync(NodeId node, CancellationToken cancellationToken)
    {
        GroupStatus status = await process.GetStatusAsync(cancellationToken);
        if (status.Leader.IsNone || status.Node(status.Leader) is not { Membership: { } membership } leader)
        {
            return false;
        }

        if (membership.Contains(node))
        {
            return true;
        }

        MembershipChange change = new()
        {
            Removed = [.. membership.All.Where(member => member.Number == node.Number)],
            Voters = [node],
            ExpectedIndex = leader.MembershipIndex,
        };
        await process.RequestAsync(change, cancellationToken);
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
