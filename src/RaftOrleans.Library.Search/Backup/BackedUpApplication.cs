using System.Buffers.Binary;
using System.Text;
using System.Text.Json;

namespace RaftOrleans.Library.Search;

/// <summary>The application of a run of <see cref="BackupWorkload"/>. Its process outlives the cluster, and its clients find the next one by themselves.</summary>
/// <remarks>
/// It counts in documents that lie in different groups, one after the other: the first, the second, ..., and the first again. At any one moment, the counts
/// therefore fall along the documents, by one at most.
/// </remarks>
internal sealed class BackedUpApplication
{
    public const int Documents = 4;

    private readonly ApplicationWorld _run;
    private readonly SimulatedProcess _process;
    private readonly SortedDictionary<string, DocumentClient> _clients = new(StringComparer.Ordinal);
    private TimeSpan _busyUntil;
    private TaskCompletionSource _idle = new();

    public BackedUpApplication(ApplicationWorld run, RestorableCluster cluster)
    {
        (_run, Cluster, _process) = (run, cluster, new SimulatedProcess(run.World, number: 1));
        _process.ClockOffset = run.Random.Chance(0.5) ? TimeSpan.Zero : TimeSpan.FromHours(run.Random.NextInt32(600));
    }

    public RestorableCluster Cluster { get; set; }

    /// <summary>The acknowledged count of each document.</summary>
    public long[] Counts { get; } = new long[Documents];

    /// <summary>The highest ETag or token that it has seen.</summary>
    public long Highest { get; private set; }

    public static string NameOf(int document) => FormattableString.Invariant($"count/{document}");

    public static long CountIn(Document document) => document.Version == 0 ? 0 : BinaryPrimitives.ReadInt64LittleEndian(document.Content.Span);

    public string GroupOf(string document) => Cluster.Storage.Groups.ElementAt(StorageSpread.PlaceOf(document, Cluster.Storage.Count));

    /// <summary>Writes without a pause for a moment.</summary>
    public void Hurry()
    {
        _busyUntil = _run.Now + (Cluster.Kept.Calls.Lateness > 0 ? SimulatedCalls.MaxLatency : TimeSpan.FromMilliseconds(20));
        _idle.TrySetResult();
    }

    /// <summary>Counts, and takes a lock now and then, as long as a condition holds.</summary>
    public async Task RunAsync(Func<bool> goesOn)
    {
        for (int turn = 0; goesOn(); turn++)
        {
            int document = turn % Documents;
            Counts[document] += await WriteAsync(NameOf(document), Counts[document] + 1, goesOn) ? 1 : 0;
            if (_run.Now > _busyUntil && goesOn())
            {
                await (Cluster.Find(RestorableCluster.Locks) is not null && _run.Random.Chance(0.4) ? TryAsync(TakeLockAsync) : Task.CompletedTask);
                await Task.WhenAny((_idle = new()).Task, _process.DelayAsync(_run.Random.NextTime(TimeSpan.Zero, TimeSpan.FromSeconds(1.5))));
            }
        }
    }

    /// <summary>Writes until it knows that a document has a count. A late attempt cannot overwrite a later count.</summary>
    /// <returns>False if the condition has ended first.</returns>
    public async Task<bool> WriteAsync(string document, long count, Func<bool> goesOn)
    {
        byte[] content = new byte[sizeof(long)];
        BinaryPrimitives.WriteInt64LittleEndian(content, count);
        bool isDone = false;
        while (!isDone && goesOn())
        {
            await TryAsync(async () =>
            {
                DocumentClient client = ClientOf(GroupOf(document));
                Document found = await client.FindAsync(document);
                DocumentOutcome outcome = CountIn(found) >= count || !goesOn() ? new(goesOn(), found.Version) : await client.PutAsync(document, found.Version, content);
                (isDone, Highest) = (outcome.IsDone, Math.Max(Highest, outcome.Version));
                _run.CommittedElsewhere++;
            });
        }

        return isDone;
    }

    public async Task<Document> ReadAsync(string document)
    {
        Document? found = null;
        while (found is null)
        {
            await TryAsync(async () => found = await ClientOf(GroupOf(document)).FindAsync(document));
        }

        return found.Value;
    }

    /// <summary>The token of the lock's holder in an answer; 0 if it is free.</summary>
    public static long TokenIn(ReadOnlyMemory<byte> answer) =>
        JsonElement.Parse(answer.Span).GetProperty("holder") is { ValueKind: JsonValueKind.Object } holder ? holder.GetProperty("token").GetInt64() : 0;

    /// <summary>Takes the lock with the session of this process, and keeps it.</summary>
    private async Task TakeLockAsync()
    {
        GroupClient client = ClientOf(RestorableCluster.Locks).Client;
        long token =
            TokenIn(await client.SendAsync(Encoding.UTF8.GetBytes(FormattableString.Invariant($"take leader 1 {client.Floor.Current}")), CancellationToken.None));
        Highest = Math.Max(Highest, token);
    }

    private async Task TryAsync(Func<Task> call)
    {
        try
        {
            await call();
        }
        catch (Exception failure) when (failure is TimeoutException or OutcomeUnknownException or LabException { Reason: LabFailure.NotFound })
        {
            await _process.DelayAsync(TimeSpan.FromMilliseconds(200));
        }
    }

    private DocumentClient ClientOf(string group) => _clients.GetValueOrDefault(group) ?? (_clients[group] = new(_process.NewClient(
        group,
        new SimulatedTransport(_process, group, () => Cluster.Find(group)),
        new ClientOptions { Timeout = TimeSpan.FromSeconds(3) })));
}
