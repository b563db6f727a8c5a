namespace RaftOrleans;

/// <summary>Finds out as which member of the founding group this founder takes part, so that a disk that was lost is noticed.</summary>
/// <remarks>
/// <para>A founder that has lost its disk has forgotten its votes and its log. It would break promises that it does not know of, so it must not
/// come back as the member that it was. Each write-ahead log has an identity of its own, by which the others notice the loss:</para>
/// <para>1. Before the first start each founder asks all others for the identities of their logs. When all have answered and none knows of a
/// founding, the first founder (<c>n1</c>) writes the list of identities to its disk, and only then shows it. No other founder creates a list.</para>
/// <para>2. The others take the list from <c>n1</c>, or from as many founders as may be away. They write it to their disks, and start. No node
/// starts without the list.</para>
/// <para>3. If <c>n1</c> loses its disk before another founder has the list, it makes another one. An answer with the first list may still be
/// under way then. So a founder that has told <c>n1</c> that it has no list forgets answers to questions that it asked before.</para>
/// <para>4. A founder with a list on its disk starts as the member that it was. One without asks the others, and finds a list that names
/// another log in its place: its disk is lost.</para>
/// <para>5. It then claims its place in a document of the group, <c>founder/n3</c>, as the next incarnation of the same server (<c>n3.1</c>).
/// That needs a majority, and so does the change of the membership in which the new member replaces the old one. It asks until that is committed.</para>
/// <para>6. Each founder looks at this document after its start too: where an old disk comes back whose place was taken, it names another log,
/// and the founder becomes the next incarnation. It keeps its data if the group never replaced its node, because the majority may need that.</para>
/// <para>7. A founder that was added to the end of the settings later is not in the list, and takes the same way.</para>
/// <para>If a majority has lost its disks, nobody can know what was promised: the founders stand still, and say what to do.</para>
/// </remarks>
/// <param name="self">The number of this founder, from 1.</param>
/// <param name="members">The addresses of all founders, by number.</param>
/// <param name="stored">The record on this founder's disk; null if it has none.</param>
internal sealed partial class Founding(int self, IReadOnlyList<string> members, FoundingRecord? stored, IFounderProcess process)
{
    private static readonly TimeSpan AskTimeout = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan AskAgainAfter = TimeSpan.FromMilliseconds(200);

    private readonly Lock _lock = new();
    private FoundingRecord? _record = stored;
    private IReadOnlyList<Guid>? _logs = stored?.Logs;

    /// <summary>How often the first founder has asked without a list, and so may have been about to create one.</summary>
    private long _denials;
    private bool _isLost;

    public FoundingRules Rules { get; init; } = FoundingRules.Correct;

    /// <summary>Answers another founder that asks who this one is.</summary>
    public FounderIdentity Answer(FounderIdentity asker)
    {
        lock (_lock)
        {
            _denials += asker is { Number: 1, Logs: null } ? 1 : 0;
            return Identity();
        }
    }

    /// <summary>Waits until this founder may take part, and starts its node. <see cref="KeepPlaceAsync"/> comes next.</summary>
    public async Task JoinAsync(CancellationToken cancellationToken)
    {
        if (_record is null)
        {
            IReadOnlyList<Guid> logs = await FindLogsAsync(cancellationToken);
            int incarnation = 0;
            if (!Rules.IsFirstMember(FirstLog(logs), process.Log))
            {
                process.Report(FoundingNotice.NewMember);
                _isLost = true;
                incarnation = await ClaimAsync(logs, cancellationToken);
                _isLost = false;
            }

            await RecordAsync(new FoundingRecord(self, incarnation, logs));
        }

        await process.StartNodeAsync(_record!);
    }

    private async Task RecordAsync(FoundingRecord record)
    {
        await process.WriteRecordAsync(record);
        lock (_lock)
        {
            (_record, _logs) = (record, record.Logs);
        }
    }

    private async Task<IReadOnlyList<Guid>> FindLogsAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            long denials;
            lock (_lock)
            {
                denials = _denials;
            }

            Reply[] all = await AskAllAsync(cancellationToken);
            lock (_lock)
            {
                if (Rules.CountsAnswer(denials != _denials) && FindTrustedList(all) is { } known)
                {
                    return _logs = known;
                }

                if (Rules.MayCreateList(self) && all.All(static one => one.Identity is { Logs: null }))
                {
                    // Others see it only when it is on the disk. After a crash the same disk would create another one.
                    return [.. all.Select(static one => one.Identity!.Log)];
                }
            }

            if (string.Join("; ", all.Select(static one => one.Problem).OfType<string>()) is { Length: > 0 } missing)
            {
                process.Report(FoundingNotice.WaitsForOthers, missing);
            }

            await Task.Delay(AskAgainAfter, process.Time, cancellationToken);
        }
    }

    /// <summary>Rule 2. The first founder can miss a list only if all its holders lose their disks, which with its own would be a majority.</summary>
    /// <remarks>The list with the most holders comes first, because a founder may have the files of another cluster.</remarks>
    private IReadOnlyList<Guid>? FindTrustedList(Reply[] all) => all
        .Select(static one => one.Identity)
        .OfType<FounderIdentity>()
        .Where(static one => one.Logs is not null)
        .GroupBy(static one => one.Logs![0])
        .OrderByDescending(static holders => holders.Count())
        .FirstOrDefault(holders => self == 1 || holders.First().Number == 1 || holders.Count() >= (holders.First().Logs!.Count - 1) / 2)
        ?.First().Logs;

    private Task<Reply[]> AskAllAsync(CancellationToken cancellationToken) =>
        Task.WhenAll(Enumerable.Range(1, members.Count).Select(number => AskAsync(number, cancellationToken)));

    private async Task<Reply> AskAsync(int number, CancellationToken cancellationToken)
    {
        if (number == self)
        {
            return new Reply(Identity(), null);
        }

        string address = members[number - 1];
        using CancellationTokenSource timeout = new(AskTimeout, process.Time);
        using CancellationTokenSource limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, timeout.Token);
        try
        {
            FounderIdentity? who = await process.AskAsync(number, Identity(), limit.Token);
            return who is not null && (who.Logs is not null || (who.Number == number && who.Members.SequenceEqual(members, StringComparer.Ordinal)))
                ? new Reply(who, null)
                : new Reply(null, $"{address} has other founding silos in its settings: {string.Join(", ", who?.Members ?? [])}");
        }
        catch (IOException failure)
        {
            return new Reply(null, failure.Message);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return new Reply(null, $"{address} does not answer");
        }
    }

    /// <summary>The log that was in the place of this founder at the founding; none where the founder was added later.</summary>
    private Guid FirstLog(IReadOnlyList<Guid> logs) => logs.ElementAtOrDefault(self - 1);

    private FounderIdentity Identity() => new(self, process.Log, _logs, _isLost, members);

    /// <summary>Who a founder is, or why it does not count.</summary>
    private readonly record struct Reply(FounderIdentity? Identity, string? Problem);
}
