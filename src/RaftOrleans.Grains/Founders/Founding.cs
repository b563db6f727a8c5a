using System.Text.Json;
using Microsoft.Extensions.Logging;

namespace RaftOrleans.Grains;

/// <summary>Finds out as which member of the founding group this founder takes part, so that a disk that was lost is noticed.</summary>
/// <remarks>
/// <para>A founder that has lost its disk has forgotten its votes and its log. It would break promises that it does not know of, so it must not
/// come back as the member that it was. Each write-ahead log has an identity of its own, by which the others notice the loss:</para>
/// <para>1. Before the first start each founder asks all others for the identities of their logs. When all have answered and none knows of a
/// founding, the first founder (<c>n1</c>) writes the list of identities to its disk. Only it makes a list, so there is only one.</para>
/// <para>2. The others take the list from any founder that has it, write it to their disks, and start. No node starts without the list.</para>
/// <para>3. If <c>n1</c> loses its disk before another founder has the list, it makes another one. An answer with the first list may still be
/// under way then. So a founder that has told <c>n1</c> that it has no list forgets answers to questions that it asked before.</para>
/// <para>4. A founder with a list on its disk starts as the member that it was. One without asks the others, and finds a list that names
/// another log in its place: its disk is lost.</para>
/// <para>5. It then claims its place in a document of the group, <c>founder/n3</c>, as the next incarnation of the same server (<c>n3.1</c>).
/// That needs a majority, and so does the change of the membership in which the new member replaces the old one.</para>
/// <para>6. Each founder looks at this document after its start too: where an old disk comes back whose place was taken, it names another log,
/// and the founder becomes the next incarnation.</para>
/// <para>7. A founder that was added to the end of the settings later is not in the list, and takes the same way.</para>
/// <para>If a majority has lost its disks, nobody can know what was promised: the founders stand still, and say what to do.</para>
/// </remarks>
/// <param name="founders">All founders, by number; what is in the place of this one is not asked.</param>
/// <param name="own">The documents in this founder's log.</param>
/// <param name="shared">The documents of the founding group.</param>
internal sealed partial class Founding(
    FoundingMembers members, IReadOnlyList<IFounder> founders, Guid log, IDocuments own, IDocuments shared, ILogger logger)
{
    private const string RecordName = "founders";
    private static readonly TimeSpan AskFor = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan AskAgainAfter = TimeSpan.FromMilliseconds(200);

    private readonly ILogger _logger = logger;
    private readonly Lock _lock = new();
    private readonly string[] _addresses = [.. members.Addresses.Select(static address => address.ToString())];
    private FoundingRecord? _record;
    private IReadOnlyList<Guid>? _logs;

    /// <summary>The log that the first founder had when it asked last.</summary>
    private Guid _firstLog;
    private bool _isLost;
    private string _reported = "";

    private string PlaceName => $"founder/{NodeId.Of(members.Self)}";

    /// <summary>Answers another founder that asks who this one is.</summary>
    public FounderIdentity Answer(FounderIdentity asker)
    {
        lock (_lock)
        {
            _firstLog = asker.Number == 1 ? asker.Log : _firstLog;
            return Self();
        }
    }

    /// <summary>Reads what this founder has on its disk. Until then it must not answer others: it would say that it has no list.</summary>
    /// <exception cref="OrleansConfigurationException">The members are not those with which the cluster was founded.</exception>
    public async Task OpenAsync()
    {
        DocumentVersion found = await own.ReadAsync(RecordName);
        if (found.Version == 0)
        {
            return;
        }

        _record = JsonSerializer.Deserialize<FoundingRecord>(found.Bytes.Span)!;
        _logs = _record.Logs;
        if (_record.Number != members.Self || _record.Logs.Count > _addresses.Length)
        {
            throw new OrleansConfigurationException(
                $"Orleans:Clustering:Members has this silo as number {members.Self} of {_addresses.Length}, and it has the disk of number"
                + $" {_record.Number} of {_record.Logs.Count}: addresses can change and new ones can be added at the end, but the others keep"
                + " their places");
        }
    }

    /// <summary>Completes when this founder may take part. <see cref="OpenAsync"/> comes before.</summary>
    public async Task<FoundingRecord> JoinAsync(CancellationToken cancellation)
    {
        if (_record is not null)
        {
            return _record;
        }

        IReadOnlyList<Guid> logs = await FindLogsAsync(cancellation);
        if (FirstLog(logs) == log)
        {
            return await RecordAsync(logs, 0);
        }

        LogNewMember(members.Addresses[members.Self - 1]);
        _isLost = true;
        int incarnation = await ClaimAsync(logs, cancellation);
        _isLost = false;
        return await RecordAsync(logs, incarnation);
    }

    /// <summary>Writes down as which member this founder takes part from now on.</summary>
    public async Task<FoundingRecord> RecordAsync(IReadOnlyList<Guid> logs, int incarnation)
    {
        FoundingRecord record = new(members.Self, incarnation, logs);
        DocumentVersion found = await own.ReadAsync(RecordName);
        return await own.WriteAsync(RecordName, found.Version, JsonSerializer.SerializeToUtf8Bytes(record)) is not null
            ? record
            : throw new InvalidOperationException("two founders write to the same files");
    }

    /// <summary>Makes sure that the place of this founder in the group belongs to its log. Waits for a majority.</summary>
    /// <returns>Its incarnation.</returns>
    public async Task<int> ClaimAsync(IReadOnlyList<Guid> logs, CancellationToken cancellation)
    {
        string name = PlaceName;
        while (true)
        {
            cancellation.ThrowIfCancellationRequested();
            try
            {
                DocumentVersion found = await shared.ReadAsync(name);
                FounderPlace place = found.Version == 0
                    ? new FounderPlace(0, FirstLog(logs))
                    : JsonSerializer.Deserialize<FounderPlace>(found.Bytes.Span)!;
                if (place.Log == log)
                {
                    return place.Incarnation;
                }

                FounderPlace next = new(place.Incarnation + 1, log);
                if (await shared.WriteAsync(name, found.Version, JsonSerializer.SerializeToUtf8Bytes(next)) is not null)
                {
                    return next.Incarnation;
                }
            }
            catch (IOException)
            {
                await ReportLossAsync(cancellation);
            }
        }
    }

    /// <summary>Gives the place of this founder to its next incarnation, which begins with an empty disk.</summary>
    /// <exception cref="IOException">No majority has answered; the place may have been given all the same.</exception>
    public async Task GiveUpAsync(int incarnation)
    {
        DocumentVersion found = await shared.ReadAsync(PlaceName);
        if (found.Version == 0 || JsonSerializer.Deserialize<FounderPlace>(found.Bytes.Span)!.Incarnation == incarnation)
        {
            await shared.WriteAsync(PlaceName, found.Version, JsonSerializer.SerializeToUtf8Bytes(new FounderPlace(incarnation + 1, log)));
        }
    }

    private async Task<IReadOnlyList<Guid>> FindLogsAsync(CancellationToken cancellation)
    {
        while (true)
        {
            Guid firstLog;
            lock (_lock)
            {
                firstLog = _firstLog;
            }

            (FounderIdentity? Identity, string? Problem)[] all = await AskAllAsync(cancellation);
            lock (_lock)
            {
                if (firstLog == _firstLog && all.FirstOrDefault(static one => one.Identity?.Logs is not null).Identity is { Logs: { } known })
                {
                    return _logs = known;
                }

                if (members.Self == 1 && all.All(static one => one.Identity is { Logs: null }))
                {
                    return _logs = [.. all.Select(static one => one.Identity!.Log)];
                }
            }

            string missing = string.Join("; ", all.Select(static one => one.Problem).OfType<string>());
            if (missing != _reported && missing.Length > 0)
            {
                LogWaits(missing);
                _reported = missing;
            }

            await Task.Delay(AskAgainAfter, cancellation);
        }
    }

    private Task<(FounderIdentity? Identity, string? Problem)[]> AskAllAsync(CancellationToken cancellation) =>
        Task.WhenAll(Enumerable.Range(1, founders.Count).Select(number => AskAsync(number, cancellation)));

    /// <returns>Who the founder is, or why it does not count.</returns>
    private async Task<(FounderIdentity? Identity, string? Problem)> AskAsync(int number, CancellationToken cancellation)
    {
        if (number == members.Self)
        {
            return (Self(), null);
        }

        string address = _addresses[number - 1];
        using CancellationTokenSource limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(AskFor);
        try
        {
            FounderAnswer answer = await founders[number - 1].AskAsync(new WhoQuestion(Self()), limit.Token);
            return answer.Who is { } who && (who.Logs is not null || (who.Number == number && who.Members.SequenceEqual(_addresses)))
                ? (who, null)
                : (null, $"{address} has other founding silos in its settings: {string.Join(", ", answer.Who?.Members ?? [])}");
        }
        catch (IOException failure)
        {
            return (null, failure.Message);
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            return (null, $"{address} does not answer");
        }
    }

    /// <summary>The log that was in the place of this founder at the founding; none where the founder was added later.</summary>
    private Guid FirstLog(IReadOnlyList<Guid> logs) => logs.ElementAtOrDefault(members.Self - 1);

    private FounderIdentity Self() => new(members.Self, log, _logs, _isLost, _addresses);

    /// <summary>Tells a user where waiting cannot help.</summary>
    private async Task ReportLossAsync(CancellationToken cancellation)
    {
        int[] lost = [.. (await AskAllAsync(cancellation)).Where(static one => one.Identity is { IsLost: true }).Select(static one => one.Identity!.Number)];
        string names = string.Join(", ", lost.Select(number => _addresses[number - 1]));
        if (lost.Length > members.Spare && names != _reported)
        {
            LogLostMajority(names);
            _reported = names;
        }
    }

    [LoggerMessage(Level = LogLevel.Information, Message = "This founding silo waits for the others before the first start: {Missing}")]
    private partial void LogWaits(string missing);

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "The founding silo {Address} is new, or has lost its disk. It becomes a new member as soon as a majority of the others has agreed")]
    private partial void LogNewMember(FounderAddress address);

    [LoggerMessage(
        Level = LogLevel.Error,
        Message = "The founding silos {Lost} have lost their disks, and the others are no majority. Stop them and bring back the files of"
            + " enough of them; or stop all founding silos and delete the files of all, which begins a new cluster without the old groups")]
    private partial void LogLostMajority(string lost);
}

/// <summary>What a founder says of itself.</summary>
/// <param name="Log">The identity of its log.</param>
/// <param name="Logs">The logs of all founders at the founding, by number; null where it knows of none.</param>
/// <param name="IsLost">Whether its disk is lost and a majority has not agreed yet to its return.</param>
/// <param name="Members">The founders in its settings.</param>
internal sealed record FounderIdentity(int Number, Guid Log, IReadOnlyList<Guid>? Logs, bool IsLost, IReadOnlyList<string> Members);

/// <summary>What a founder has on its disk about the founding.</summary>
/// <param name="Incarnation">As which member of its number it takes part.</param>
/// <param name="Logs">The logs of all founders at the founding, by number.</param>
internal sealed record FoundingRecord(int Number, int Incarnation, IReadOnlyList<Guid> Logs)
{
    /// <summary>What its messages have in common with those of no other group: a founder may have got the files of another cluster.</summary>
    public long Group => BitConverter.ToInt64(Logs[0].ToByteArray());
}

/// <summary>Whose the place of a founder is.</summary>
internal sealed record FounderPlace(int Incarnation, Guid Log);
