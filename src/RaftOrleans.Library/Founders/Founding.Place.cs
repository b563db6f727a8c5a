using System.Text.Json;

namespace RaftOrleans.Library;

/// <content>Rules 5 to 7, 9 and 10: what a silo does by itself to keep its seat, to get it back, or to leave it.</content>
internal sealed partial class Founding
{
    /// <summary>The document with the first table of seats. A claim reads it, so that it cannot miss that a seat has moved.</summary>
    private const string FirstTableName = "founder/seats";

    /// <summary>A removed node gets no message about that, so a founder has to look.</summary>
    private static readonly TimeSpan LookAgainAfter = TimeSpan.FromSeconds(5);

    /// <summary>A shorter time without a leader is an election.</summary>
    private static readonly TimeSpan ReportLossAfter = TimeSpan.FromSeconds(5);

    private long? _leaderlessSince;
    private NodeId _handedOverFor;
    private volatile bool _isConfirmed;

    /// <summary>Whether the group has committed this silo's node as a voter, as far as the silo has seen.</summary>
    public bool IsVoter => _isConfirmed;

    /// <summary>Keeps the node of this silo in step with the membership, until it is cancelled.</summary>
    public async Task KeepPlaceAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            SeatTable known = seats.Table;
            bool isSettled = await LookAloneAsync(cancellationToken);
            await Task.Delay(AskAgainAfter, process.Time, cancellationToken);
            if (isSettled)
            {
                await seats.WaitForChangeAsync(known, LookAgainAfter, cancellationToken);
            }
        }
    }

    private static string PlaceName(int number) => $"founder/{NodeId.Of(number)}";

    private async Task<bool> LookAloneAsync(CancellationToken cancellationToken)
    {
        bool isSettled = false;
        await AloneAsync(async () => isSettled = await TryLookAsync(cancellationToken), cancellationToken);
        return isSettled;
    }

    /// <summary>Takes the next step.</summary>
    /// <returns>Whether nothing is left to do.</returns>
    private async Task<bool> TryLookAsync(CancellationToken cancellationToken)
    {
        try
        {
            return await (_record is { } record ? LookAsync(record, cancellationToken) : ReturnAsync(cancellationToken));
        }
        catch (Exception failure) when (failure is IOException or OutcomeUnknownException)
        {
            return false;
        }
    }

    private async Task<bool> LookAsync(FoundingRecord record, CancellationToken cancellationToken)
    {
        Seat? listed = seats.Table.Find(record.Number);
        if (listed?.Incarnation > record.Incarnation && !Rules.MayReturn(IsOwn(listed)))
        {
            await LeaveAsync(record);
            return false;
        }

        // A founder with a new address must not wait for a leader, whose election may need it. The entry may still be that of its last disk.
        if (listed?.Incarnation == record.Incarnation
            || (listed?.Incarnation < record.Incarnation && (IsOwn(listed) || listed.Address == record.Address)))
        {
            await AnnounceAsync(new NodeId(listed.Number, listed.Incarnation));
        }

        FoundingView view = await ViewAsync(cancellationToken);
        if (!view.IsCommitted)
        {
            return _isConfirmed;
        }

        NodeId member = view.MemberOf(record.Number);
        if (Rules.MayAnnounce(isCommittedMember: member == record.Id))
        {
            await AnnounceAsync(record.Id);
        }

        if (member == record.Id)
        {
            await (member.Incarnation > 0 && view.IsSafeWith(member) ? process.DropEarlierDisksAsync(member) : Task.CompletedTask);
            return _isConfirmed = view.Members.IsVoter(member);
        }

        _isConfirmed = false;
        if (Rules.MayReplace(record, member))
        {
            await AskToReplaceAsync(view, record.Id, cancellationToken);
        }
        else if (member.Incarnation > (record.Replaces ?? record.Incarnation))
        {
            // Incarnations only rise, so this node can never be a member again. An earlier one would show a deposed leader.
            await (await MayReturnAsync(view, record.Number, cancellationToken)
                ? RestartAsync(member, record.Number, FoundingNotice.OldDisk, cancellationToken)
                : LeaveAsync(record));
        }

        return false;
    }

    /// <summary>Claims the seat of a silo that has lost its disk, or that was added to the settings.</summary>
    private async Task<bool> ReturnAsync(CancellationToken cancellationToken)
    {
        SeatTable table = seats.Table;
        Seat? own = table.Seats.FirstOrDefault(IsOwn);
        int number = own?.Number ?? (table.Find(_position) is null ? _position : 0);
        FoundingView? view = number == 0 ? null : await ViewAsync(cancellationToken);
        if (view is null || (view.IsCommitted && !await MayReturnAsync(view, number, cancellationToken)))
        {
            _isLost = false;
            await process.StopListeningAsync();
            return true;
        }

        await process.ListenAsync(own?.Address, cancellationToken);
        if (!_isLost)
        {
            _isLost = true;
            process.Report(FoundingNotice.NewMember);
        }

        if (view.IsCommitted)
        {
            await process.RequireAdmissionAsync(cancellationToken);
            await RestartAsync(view.MemberOf(number), number, notice: null, cancellationToken);
        }
        else
        {
            await ReportLossAsync(cancellationToken);
        }

        return false;
    }

    /// <summary>Rule 10: whether a seat whose member is not this silo's node belongs to this silo all the same.</summary>
    private async Task<bool> MayReturnAsync(FoundingView view, int number, CancellationToken cancellationToken)
    {
        await ReadFirstTableAsync(cancellationToken);
        NodeId member = view.MemberOf(number);
        if (seats.Table.IsEmpty || member.IsNone)
        {
            return number == _position;
        }

        // The member may not have entered itself in the table.
        (_, FounderPlace place) = await ReadPlaceAsync(number, cancellationToken);
        seats.Learn(seats.Table with { Seats = [.. place.Claims.Where(claim => claim.Incarnation == member.Incarnation)] });
        return Rules.MayReturn(
            seats.Table.Find(number) is { } seat && seat.Incarnation == member.Incarnation && IsOwn(seat) && !view.IsRunning(member));
    }

    private bool IsOwn(Seat seat) => seat.Address == process.Address || (seat.Silo is not null && seat.Silo == process.Name);

    /// <summary>Claims a seat and starts its next incarnation with an empty disk, unless another claim comes between.</summary>
    private async Task RestartAsync(NodeId member, int number, FoundingNotice? notice, CancellationToken cancellationToken)
    {
        if (await ClaimAsync(member, number, cancellationToken) is not { } next)
        {
            return;
        }

        if (notice is { } news)
        {
            process.Report(news, $"{member}");
        }

        await RecordAsync(next);
        await process.StartNodeAsync(next);
    }

    /// <summary>Rule 5: reserves the next incarnation of a number. That does not change the group yet.</summary>
    /// <param name="member">The member to replace; none if the seat is new.</param>
    /// <returns>Null if another claim came between.</returns>
    private async Task<FoundingRecord?> ClaimAsync(NodeId member, int number, CancellationToken cancellationToken)
    {
        // Even a claim of this log is not used again: the disk may be an older copy, and the member of that claim may have voted.
        (long version, FounderPlace earlier) = await ReadPlaceAsync(number, cancellationToken);
        FounderPlace place = earlier.Next(number, member, process.Log, process.Address!, process.Name);
        byte[] content = JsonSerializer.SerializeToUtf8Bytes(place);
        return (await process.Shared.PutAsync(PlaceName(number), version, content, cancellationToken)).IsDone
            ? new FoundingRecord(number, place.Incarnation, KnownLogs()!)
            {
                Replaces = member.IsNone ? null : member.Incarnation,
                Address = process.Address,
            }
            : null;
    }

    /// <summary>Rule 8: asks the leader to take a node in place of the member with its number. A leader hands over first.</summary>
    private async Task AskToReplaceAsync(FoundingView view, NodeId node, CancellationToken cancellationToken)
    {
        if (!Rules.MayRemove(view.HasMajorityWithout(node.Number)))
        {
            return;
        }

        NodeStatus leader = view.Leader!;
        LeaderRequest request = new MembershipRequest(new MembershipChange
        {
            Removed = [.. view.Members.All.Where(member => member.Number == node.Number)],
            Voters = [node],
            ExpectedIndex = leader.MembershipIndex,
        });

        // Only once, or two members that are being replaced could pass the leadership back and forth. A leader can remove itself, too.
        if (leader.Id.Number == node.Number && _handedOverFor != node
            && view.OtherVoters(node.Number).MaxBy(static voter => voter.LastIndex) is { } heir)
        {
            (request, _handedOverFor) = (new TransferRequest(heir.Id), node);
        }

        await process.Shared.Client.RequestAsync(request, via: null, AskTimeout, cancellationToken);
    }

    /// <summary>Rule 9: enters this founder in the table, if there is one, or corrects its address there.</summary>
    private async Task AnnounceAsync(NodeId node)
    {
        SeatTable table = seats.Table;
        Seat? listed = table.Find(node.Number);
        Seat own = new(node.Number, node.Incarnation, process.Address!, process.Name, listed?.Stamp ?? 0);
        if (!table.IsEmpty && own != listed && !(listed?.Incarnation > own.Incarnation))
        {
            await seats.StoreAsync(table with { Seats = [own with { Stamp = own.Stamp + 1 }] });
        }
    }

    private async Task LeaveAsync(FoundingRecord record)
    {
        await RecordAsync(null);
        await process.RemoveNodeAsync(record.Id);
        await process.StopListeningAsync();
        process.Report(FoundingNotice.LeftSeat, $"{record.Id}");
    }

    private async Task<FoundingView> ViewAsync(CancellationToken cancellationToken)
    {
        FoundingView view = new(await process.Shared.Client.GetStatusAsync(cancellationToken));
        _leaderlessSince = view.IsCommitted ? null : _leaderlessSince ?? process.Time.GetTimestamp();
        return view;
    }

    private async Task<(long Version, FounderPlace Place)> ReadPlaceAsync(int number, CancellationToken cancellationToken)
    {
        Document found = await process.Shared.FindAsync(PlaceName(number), cancellationToken);
        return found.Version == 0
            ? (0, new FounderPlace(0, Guid.Empty))
            : (found.Version, JsonSerializer.Deserialize<FounderPlace>(found.Content.Span)!);
    }

    private async Task ReadFirstTableAsync(CancellationToken cancellationToken)
    {
        if (seats.Table.IsEmpty && await process.Shared.FindAsync(FirstTableName, cancellationToken) is { Version: not 0 } found)
        {
            seats.Learn(JsonSerializer.Deserialize<SeatTable>(found.Content.Span)!);
        }
    }

    /// <summary>Tells the user whether waiting can help.</summary>
    private async Task ReportLossAsync(CancellationToken cancellationToken)
    {
        if (process.Time.GetElapsedTime(_leaderlessSince!.Value) < ReportLossAfter)
        {
            return;
        }

        _leaderlessSince = null;
        Reply[] all = await AskAllAsync(cancellationToken);
        string[] lost = [.. all.Where(static one => one.Identity is { IsLost: true }).Select(static one => one.Address!)];
        bool isHopeless = lost.Length > (all.Length - 1) / 2;
        if (isHopeless && process.Recovery is { } archive)
        {
            throw new FoundingRefusedException(
                $"its recovery '{archive}' needs a new cluster, but a founding silo has the files of an earlier one. {FirstRestore.Remedy}");
        }

        process.Report(isHopeless ? FoundingNotice.LostMajority : FoundingNotice.WaitsForMajority, string.Join(", ", lost));
    }
}
