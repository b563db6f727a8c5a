namespace RaftOrleans.Library;

/// <summary>Finds out as which member of the founding group this founder takes part, so that a disk that was lost is noticed.</summary>
/// <remarks>
/// <para>A founder that has lost its disk has forgotten its votes and its log. It would break promises that it does not know of, so it must not
/// come back as the member that it was. Each write-ahead log has an identity of its own, by which the others notice the loss:</para>
/// <para>1. Before the first start each founder asks all others for the identities of their logs. When all have answered and none knows of a
/// founding, the first founder (<c>n1</c>) writes the list of identities to its disk, and only then shows it. No other founder creates a list,
/// and none is created while a founder has a damaged log or forbids it.</para>
/// <para>2. The others take the list from <c>n1</c>, or from as many founders as may be away. They write it to their disks, and start. No node
/// starts without the list.</para>
/// <para>3. If <c>n1</c> loses its disk before another founder has the list, it makes another one. An answer with the first list may still be
/// under way then. So a founder that has told <c>n1</c> that it has no list forgets answers to questions that it asked before.</para>
/// <para>4. A founder with a list on its disk starts as the member that it was. One without asks the others, and finds a list that names
/// another log in its place: its disk is lost.</para>
/// <para>5. It then claims its seat in a document of the group, <c>founder/n3</c>, as the next incarnation of the same number (<c>n3.1</c>).
/// That needs a majority, and so does the change of the membership in which the new member replaces the old one. No claim is used twice.</para>
/// <para>6. Each founder keeps comparing itself with the membership. An old disk whose member was replaced claims the next incarnation.
/// It keeps its data as long as its member is in the group, because the majority may need that.</para>
/// <para>7. A founder that was added to the end of the settings later is not in the list, and takes the same way.</para>
/// <para>8. Another silo can claim a seat too, and so can a founder whose node is broken. The old member is removed only while the others
/// have a majority without it, and its data stays until that is committed.</para>
/// <para>9. The first move creates a <see cref="SeatTable"/>. The new holder enters itself when it is a committed member. Only then does it get
/// the messages for its number, and only then does the old holder leave.</para>
/// <para>10. A silo that is no member claims a seat by itself only if the table gives that seat its address or its name.</para>
/// <para>If a majority has lost its disks, nobody can know what was promised: the founders stand still, and say what to do.</para>
/// </remarks>
/// <param name="stored">The record on this silo's disk; null if it has none.</param>
internal sealed partial class Founding(SeatDirectory seats, FoundingRecord? stored, IFounderProcess process)
{
    private static readonly TimeSpan AskTimeout = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan AskAgainAfter = TimeSpan.FromMilliseconds(200);

    private readonly Lock _lock = new();
    private readonly FoundingRecord? _stored = stored;
    private volatile FoundingRecord? _record = stored;
    private IReadOnlyList<Guid>? _logs = stored?.Logs;

    /// <summary>The position of this silo in the settings, from 1; 0 if they do not list it.</summary>
    private int _position;

    /// <summary>How often the first founder has asked without a list, and so may have been about to create one.</summary>
    private long _denials;
    private bool _isLost;

    /// <summary>1 while a step runs that may change the record.</summary>
    private int _isBusy;

    public FoundingRules Rules { get; init; } = FoundingRules.Correct;

    /// <summary>The member that this silo is or is about to become; none without a seat.</summary>
    public NodeId Member => _record?.Id ?? NodeId.None;

    /// <summary>Whether this silo has no seat, and does not wait to get its own back.</summary>
    public bool IsFree => _record is null && !_isLost;

    /// <summary>Answers another founder that asks who this one is.</summary>
    public FounderIdentity Answer(FounderIdentity asker)
    {
        lock (_lock)
        {
            _denials += asker is { Number: 1, Logs: null } ? 1 : 0;
            return Identity();
        }
    }

    /// <summary>Waits until this silo's node runs, or until it knows that it has no seat. <see cref="KeepPlaceAsync"/> comes next.</summary>
    /// <param name="position">Its position in the settings, from 1; 0 if they do not list it. A silo without a seat may learn it later.</param>
    /// <exception cref="FoundingRefusedException">The silo must not found a cluster, or has a recovery beside a cluster without a majority.</exception>
    public Task JoinAsync(int position, CancellationToken cancellationToken) =>
        AloneAsync(() => JoinAloneAsync(position, cancellationToken), cancellationToken);

    /// <summary>Completes when no step runs. The tokens of all calls must be cancelled.</summary>
    public Task EndAsync() => AloneAsync(static () => Task.CompletedTask, CancellationToken.None);

    private async Task JoinAloneAsync(int position, CancellationToken cancellationToken)
    {
        // Until a seat has moved, the settings decide whether a silo is a founder at all.
        (_position, _record) = (position, !seats.Table.IsEmpty ? _record : position > 0 ? _record ?? _stored : null);
        if (_record is null && position > 0 && seats.Table.IsEmpty)
        {
            await process.ListenAsync(null, cancellationToken);
            if (await FindLogsAsync(cancellationToken) is { } logs && Rules.IsFirstMember(logs.ElementAtOrDefault(position - 1), process.Log))
            {
                await RecordAsync(new FoundingRecord(position, 0, logs));
            }
        }

        if (_record is { } record)
        {
            await process.ListenAsync(record.AddressIn(seats.Table), cancellationToken);
            await process.StartNodeAsync(record);
        }

        while (_record is null && !await TryLookAsync(cancellationToken))
        {
            await Task.Delay(AskAgainAfter, process.Time, cancellationToken);
        }
    }

    /// <summary>Runs a step when no other one runs. Steps rarely meet, so waiting by polling is enough.</summary>
    private async Task AloneAsync(Func<Task> step, CancellationToken cancellationToken)
    {
        while (Interlocked.Exchange(ref _isBusy, 1) == 1)
        {
            await Task.Delay(AskAgainAfter, process.Time, cancellationToken);
        }

        try
        {
            cancellationToken.ThrowIfCancellationRequested();
            await step();
        }
        finally
        {
            Volatile.Write(ref _isBusy, 0);
        }
    }

    private async Task RecordAsync(FoundingRecord? record)
    {
        // The table comes first. Without it, a silo whose seat has moved would trust its position in the settings at its next start.
        await seats.StoreAsync(SeatTable.Empty);
        await process.WriteRecordAsync(record);
        lock (_lock)
        {
            (_record, _logs, _isLost, _isConfirmed) = (record, record?.Logs, false, false);
            seats.SeatedIn = record?.Logs;
        }
    }

    /// <returns>Null if a seat has moved. The table then says what this silo is.</returns>
    private async Task<IReadOnlyList<Guid>?> FindLogsAsync(CancellationToken cancellationToken)
    {
        while (seats.Table.IsEmpty)
        {
            long denials;
            lock (_lock)
            {
                denials = _denials;
            }

            Reply[] all = await AskAllAsync(cancellationToken);
            lock (_lock)
            {
                if (!seats.Table.IsEmpty)
                {
                    break;
                }

                if (Rules.CountsAnswer(denials != _denials) && FindTrustedList(all) is { } known)
                {
                    return _logs = known;
                }

                if (Rules.IsForbidden(process.ForbidsFounding) && all.All(static one => one.Identity is { Logs: null }))
                {
                    throw new FoundingRefusedException(IdentityJudge.NoFounding);
                }

                if (Rules.MayCreateList(_position)
                    && all.All(one => one.Identity is { Logs: null, HasDamagedLog: false } who && !Rules.IsForbidden(who.ForbidsFounding)))
                {
                    // Others see it only when it is on the disk. After a crash the same disk would create another one.
                    return [.. all.Select(static one => one.Identity!.Log)];
                }
            }

            if (Diagnostic.All(all.Select(static one => one.Problem ?? WhyNotFound(one)).OfType<string>()) is { Length: > 0 } missing)
            {
                process.Report(FoundingNotice.WaitsForOthers, missing);
            }

            await Task.Delay(AskAgainAfter, process.Time, cancellationToken);
        }

        return null;
    }

    private static string? WhyNotFound(Reply reply) => reply.Identity is { Logs: null, HasDamagedLog: true }
        ? $"{reply.Address} has set a damaged log aside, and a new cluster would hide that loss. If most silos have lost their logs,"
            + " stop all, and run raft recover once with all their directories. To found an empty cluster for raft backup restore instead,"
            + " move the subdirectory 'damaged' out of the data directory"
        : reply.Identity is { Logs: null, ForbidsFounding: true } ? $"{reply.Address} has no data, and Raft:AllowFounding is false there"
        : null;

    /// <summary>Rule 2. The first founder can miss a list only if all its holders lose their disks, which with its own would be a majority.</summary>
    /// <remarks>The list with the most holders comes first, because a founder may have the files of another cluster.</remarks>
    private IReadOnlyList<Guid>? FindTrustedList(Reply[] all) => all
        .Select(static one => one.Identity)
        .OfType<FounderIdentity>()
        .Where(static one => one.Logs is not null)
        .GroupBy(static one => one.Logs![0])
        .OrderByDescending(static holders => holders.Count())
        .FirstOrDefault(holders => _position == 1 || holders.First().Number == 1 || holders.Count() >= (holders.First().Logs!.Count - 1) / 2)
        ?.First().Logs;

    private Task<Reply[]> AskAllAsync(CancellationToken cancellationToken) =>
        Task.WhenAll(seats.Addresses.Select((address, place) => AskAsync(place + 1, address, cancellationToken)));

    private async Task<Reply> AskAsync(int number, string? address, CancellationToken cancellationToken)
    {
        if (address is null || address == process.Address)
        {
            return new Reply(address, address is null ? null : Identity(), null);
        }

        IReadOnlyList<string> members = seats.Members;
        using CancellationTokenSource timeout = new(AskTimeout, process.Time);
        using CancellationTokenSource limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, timeout.Token);
        try
        {
            FounderIdentity? who = await process.AskAsync(address, Identity(), limit.Token);
            return who is not null && (who.Logs is not null || (who.Number == number && who.Members.SequenceEqual(members, StringComparer.Ordinal)))
                ? new Reply(address, who, null)
                : who?.Members.SequenceEqual(members, StringComparer.Ordinal) == true
                    ? new Reply(address, null, $"{address} is the same silo as {members.ElementAtOrDefault(who.Number - 1)}; list each member once")
                : new Reply(address, null, $"{address} has other founding silos in its settings: {string.Join(", ", who?.Members ?? [])}");
        }
        catch (IOException failure)
        {
            return new Reply(address, null, failure.Message);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return new Reply(address, null, $"{address} does not answer");
        }
    }

    private IReadOnlyList<Guid>? KnownLogs() => _logs ?? (seats.Table.IsEmpty ? null : seats.Table.Logs);

    private FounderIdentity Identity() => new(_record?.Number ?? _position, process.Log, KnownLogs(), _isLost, seats.Members)
    {
        HasDamagedLog = process.HasDamagedLog,
        ForbidsFounding = process.ForbidsFounding,
    };

    /// <summary>Who a founder is, or why it does not count.</summary>
    private readonly record struct Reply(string? Address, FounderIdentity? Identity, string? Problem);
}
