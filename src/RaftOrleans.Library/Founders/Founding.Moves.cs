using System.Text.Json;

namespace RaftOrleans.Library;

/// <content>Rule 8: replacing a member that may still run, by another silo or by an empty disk.</content>
internal sealed partial class Founding
{
    /// <summary>With fewer seats, the others are never a majority.</summary>
    private const int MinSeats = 3;

    /// <summary>One late answer of a founder is no reason to refuse.</summary>
    private const int LooksBeforeRefusal = 3;

    /// <summary>Takes the seat of a member as its next incarnation. Completes when this silo is a committed voter.</summary>
    /// <remarks>The call can be repeated. Once the silo has stored its claim, <see cref="KeepPlaceAsync"/> finishes the move without it.</remarks>
    /// <exception cref="LabException">The others have no majority, the holder is no member, or this silo has a seat.</exception>
    public async Task TakeSeatAsync(NodeId holder, CancellationToken cancellationToken)
    {
        await AloneAsync(() => RetryAsync(() => TryTakeAsync(holder, cancellationToken), cancellationToken), cancellationToken);
        await WaitUntilVoterAsync(holder, cancellationToken);
    }

    /// <summary>Replaces this silo's node by its next incarnation, with an empty disk. Completes when that is a committed voter.</summary>
    /// <remarks>The call can be repeated.</remarks>
    /// <exception cref="LabException">The others have no majority, or this silo does not have that seat.</exception>
    public async Task RenewAsync(NodeId member, CancellationToken cancellationToken)
    {
        await AloneAsync(() => RenewAloneAsync(member, cancellationToken), cancellationToken);
        await WaitUntilVoterAsync(member, cancellationToken);
    }

    /// <summary>
    /// Replaces a node that has stopped because its copy differs. It restarts as the old member if the others have no majority without it.
    /// </summary>
    public Task ReplaceAsync(NodeId stopped, CancellationToken cancellationToken) => AloneAsync(
        async () =>
        {
            try
            {
                if (!RepairRanking.IsNeeded(await process.Shared.Client.GetStatusAsync(cancellationToken), stopped))
                {
                    await RenewAloneAsync(stopped, cancellationToken);
                }
            }
            catch (LabException refusal)
            {
                process.Report(FoundingNotice.NotReplaced, refusal.Message);
            }

            if (_record is { } record && record.Id == stopped)
            {
                await process.StartNodeAsync(record);
            }
        },
        cancellationToken);

    private static LabException Refusal(NodeId member, string reason) =>
        new(LabFailure.Conflict, $"the founding silo {member} cannot be replaced, because {reason}");

    /// <summary>Repeats a step until it says that it is done.</summary>
    private async Task RetryAsync(Func<Task<bool>> step, CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                if (await step())
                {
                    return;
                }
            }
            catch (Exception failure) when (failure is IOException or OutcomeUnknownException)
            {
                // The next attempt refuses if the majority is gone.
            }

            await Task.Delay(AskAgainAfter, process.Time, cancellationToken);
        }
    }

    private async Task<bool> TryTakeAsync(NodeId holder, CancellationToken cancellationToken)
    {
        if (_record is { } record)
        {
            return record.Number == holder.Number && record.Incarnation > holder.Incarnation
                ? true
                : throw Refusal(holder, $"this silo has the seat {record.Id}");
        }

        FoundingView view = await RequireOthersAsync(holder, cancellationToken);
        if (view.MemberOf(holder.Number) != holder)
        {
            throw Refusal(holder, $"it is not a member; the members are {view.Members}");
        }

        await process.ListenAsync(null, cancellationToken);
        await ReadFirstTableAsync(cancellationToken);
        await (seats.Table.IsEmpty
            ? WriteFirstTableAsync(view, cancellationToken)
            : RestartAsync(holder, holder.Number, FoundingNotice.TakesSeat, cancellationToken));
        return _record is not null;
    }

    /// <summary>If the write succeeds, no seat has moved yet, so the positions in the settings are still true.</summary>
    private async Task WriteFirstTableAsync(FoundingView view, CancellationToken cancellationToken)
    {
        int leader = view.Leader!.Id.Number;
        if (await AskAsync(leader, seats.Members.ElementAtOrDefault(leader - 1), cancellationToken) is not { Identity: { Logs: { } logs } who })
        {
            return;
        }

        // The leader reaches the others by its own settings, so those are the better ones. Each holder corrects its entry anyway.
        Seat[] all =
        [
            .. from member in view.Members.All
               let address = who.Members.ElementAtOrDefault(member.Number - 1) ?? seats.Members.ElementAtOrDefault(member.Number - 1)
               where address is not null
               select new Seat(member.Number, member.Incarnation, address),
        ];
        await process.Shared.PutAsync(FirstTableName, 0, JsonSerializer.SerializeToUtf8Bytes(new SeatTable(logs, all)), cancellationToken);
    }

    /// <summary>Deletes the data only after its member is removed. Two founders that are renewed at once would lose the majority otherwise.</summary>
    private Task RenewAloneAsync(NodeId member, CancellationToken cancellationToken)
    {
        FoundingRecord? next = null;
        return _record?.Id != member ? Task.CompletedTask : RetryAsync(StepAsync, cancellationToken);

        async Task<bool> StepAsync()
        {
            FoundingView view = await RequireOthersAsync(member, cancellationToken);
            NodeId present = view.MemberOf(member.Number);
            if (present == next?.Id)
            {
                await RecordAsync(next);
                await process.StartNodeAsync(next);
                return true;
            }

            if (present != member)
            {
                throw Refusal(member, $"it is not a member; the members are {view.Members}");
            }

            next ??= await ClaimAsync(member, member.Number, cancellationToken);
            if (next is not null)
            {
                await AskToReplaceAsync(view, next.Id, cancellationToken);
            }

            return false;
        }
    }

    /// <summary>Waits for a committed membership, as long as the others have a majority without a member.</summary>
    private async Task<FoundingView> RequireOthersAsync(NodeId member, CancellationToken cancellationToken)
    {
        for (int lacking = 0; ; await Task.Delay(AskAgainAfter, process.Time, cancellationToken))
        {
            FoundingView view = await ViewAsync(cancellationToken);
            if (view.IsCommitted && view.Members.All.Count() < MinSeats)
            {
                throw Refusal(
                    member,
                    $"with fewer than {MinSeats} founding silos, the others are not a majority. "
                    + $"Append silos to Raft:Members until there are {MinSeats}");
            }

            lacking = Rules.MayRemove(view.HasMajorityWithout(member.Number)) ? 0 : lacking + 1;
            if (lacking == 0 && view.IsCommitted)
            {
                return view;
            }

            if (lacking == LooksBeforeRefusal)
            {
                string running = string.Join(", ", view.OtherVoters(member.Number).Select(static voter => $"{voter.Id}").DefaultIfEmpty("none"));
                throw Refusal(member, $"the others have no majority without it. The members are {view.Members}; other running voters: {running}");
            }
        }
    }

    private Task WaitUntilVoterAsync(NodeId replaced, CancellationToken cancellationToken) => RetryAsync(
        async () =>
        {
            await LookAloneAsync(cancellationToken);
            if (_record is not { } record || record.Number != replaced.Number || record.Incarnation <= replaced.Incarnation)
            {
                throw Refusal(replaced, "another silo has that seat");
            }

            if (_isConfirmed)
            {
                return true;
            }

            // The caller learns why nothing moves. The move itself continues when the majority is back.
            await RequireOthersAsync(replaced, cancellationToken);
            return false;
        },
        cancellationToken);
}
