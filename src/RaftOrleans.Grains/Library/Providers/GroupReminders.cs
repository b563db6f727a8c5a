using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace RaftOrleans.Grains;

/// <summary>The reminders of all grains in a group, one document for each.</summary>
/// <remarks>
/// Each silo reads the reminders of a range of hashes. A name begins with the grain's hash in eight digits, so that is a range of names.
/// </remarks>
/// <param name="whenMade">Completes when the group exists, however long that takes.</param>
internal sealed class GroupReminders(GroupDocuments group, Func<Task> whenMade) : IReminderTable
{
    /// <summary>Comes after the names of all reminders.</summary>
    public const string End = "G";

    public Task<ReminderTableData> ReadRows(GrainId grainId) => ReadRows(grainId, CancellationToken.None);

    public async Task<ReminderTableData> ReadRows(GrainId grainId, CancellationToken cancellationToken)
    {
        // Other grains may have the same hash.
        List<ReminderEntry> found = await ReadRangeAsync(NamesOf(grainId), After(grainId.GetUniformHashCode()), cancellationToken);
        return new ReminderTableData(found.Where(reminder => reminder.GrainId == grainId));
    }

    public Task<ReminderTableData> ReadRows(uint begin, uint end) => ReadRows(begin, end, CancellationToken.None);

    public async Task<ReminderTableData> ReadRows(uint begin, uint end, CancellationToken cancellationToken)
    {
        // A silo reads its reminders when it starts. If that fails, it tries again only after half a minute, so it waits for the group here.
        await whenMade().WaitAsync(cancellationToken);
        return new ReminderTableData(begin < end
            ? await ReadRangeAsync(After(begin), After(end), cancellationToken)
            : [.. await ReadRangeAsync(After(begin), End, cancellationToken), .. await ReadRangeAsync("", After(end), cancellationToken)]);
    }

    public Task<ReminderEntry?> ReadRow(GrainId grainId, string reminderName) => ReadRow(grainId, reminderName, CancellationToken.None);

    public async Task<ReminderEntry?> ReadRow(GrainId grainId, string reminderName, CancellationToken cancellationToken)
    {
        DocumentVersion found = await group.ReadAsync(NameOf(grainId, reminderName), cancellationToken);
        return found.Version == 0 ? null : StoredReminder.Read(found.Version, found.Bytes);
    }

    public Task<string?> UpsertRow(ReminderEntry entry) => UpsertRow(entry, CancellationToken.None);

    public async Task<string?> UpsertRow(ReminderEntry entry, CancellationToken cancellationToken)
    {
        string name = NameOf(entry.GrainId, entry.ReminderName);
        return StoredReminder.TagOf((await group.PutAsync(name, DocumentCommand.AnyVersion, ContentOf(entry), cancellationToken)).Version);
    }

    public Task<bool> RemoveRow(GrainId grainId, string reminderName, string eTag) =>
        RemoveRow(grainId, reminderName, eTag, CancellationToken.None);

    public async Task<bool> RemoveRow(GrainId grainId, string reminderName, string eTag, CancellationToken cancellationToken) =>
        long.TryParse(eTag, NumberStyles.None, CultureInfo.InvariantCulture, out long version) && version > 0
        && (await group.DeleteAsync(NameOf(grainId, reminderName), version, cancellationToken)).IsDone;

    public Task TestOnlyClearTable() => TestOnlyClearTable(CancellationToken.None);

    public async Task TestOnlyClearTable(CancellationToken cancellationToken)
    {
        foreach (ReminderEntry reminder in await ReadRangeAsync("", End, cancellationToken))
        {
            await group.DeleteAsync(NameOf(reminder.GrainId, reminder.ReminderName), DocumentCommand.AnyVersion, cancellationToken);
        }
    }

    public static ReadOnlyMemory<byte> ContentOf(ReminderEntry entry) => JsonSerializer.SerializeToUtf8Bytes(StoredReminder.Of(entry));

    /// <summary>Reads the content of a document. The result has no valid ETag.</summary>
    public static ReminderEntry EntryOf(ReadOnlyMemory<byte> content) => StoredReminder.Read(0, content);

    /// <summary>Orleans takes a time without a zone for UTC.</summary>
    public static DateTime UtcStartOf(ReminderEntry entry) =>
        entry.StartAt.Kind == DateTimeKind.Local ? entry.StartAt.ToUniversalTime() : DateTime.SpecifyKind(entry.StartAt, DateTimeKind.Utc);

    public static string NameOf(GrainId grain, string reminder) => DocumentNames.Choose(TextOf(grain, reminder), grain, reminder, NamesOf(grain));

    private static string TextOf(GrainId grain, string reminder) => $"{NamesOf(grain)}{grain}/{DocumentNames.Part(reminder)}";

    private static string NamesOf(GrainId grain) => $"{grain.GetUniformHashCode():X8}/";

    /// <summary>Where the names of the next hash begin.</summary>
    private static string After(uint hash) => hash == uint.MaxValue ? End : $"{hash + 1:X8}";

    private async Task<List<ReminderEntry>> ReadRangeAsync(string from, string before, CancellationToken cancellationToken)
    {
        List<ReminderEntry> reminders = [];
        await foreach (Document document in group.ListAsync(from, before, cancellationToken))
        {
            reminders.Add(StoredReminder.Read(document.Version, document.Content));
        }

        return reminders;
    }

    /// <summary>The content of a document.</summary>
    private sealed record StoredReminder(string Grain, string Name, DateTime StartAt, TimeSpan Period)
    {
        /// <summary>Replaces the two texts if they are not in the document's name.</summary>
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        public ExactIdentity? Exact { get; init; }

        public static StoredReminder Of(ReminderEntry entry) => NameOf(entry.GrainId, entry.ReminderName) == TextOf(entry.GrainId, entry.ReminderName)
            ? new(entry.GrainId.ToString(), entry.ReminderName, entry.StartAt, entry.Period)
            : new("", "", entry.StartAt, entry.Period)
            {
                Exact = new(entry.GrainId.Type.AsSpan().ToArray(), IdSpan.UnsafeGetArray(entry.GrainId.Key), [.. entry.ReminderName]),
            };

        public static string TagOf(long version) => version.ToString(CultureInfo.InvariantCulture);

        public static ReminderEntry Read(long version, ReadOnlyMemory<byte> content)
        {
            StoredReminder stored = JsonSerializer.Deserialize<StoredReminder>(content.Span)!;
            return new ReminderEntry
            {
                GrainId = stored.Exact?.ToGrain() ?? GrainId.Parse(stored.Grain, CultureInfo.InvariantCulture),
                ReminderName = stored.Exact?.ToName() ?? stored.Name,
                StartAt = stored.StartAt,
                Period = stored.Period,
                ETag = TagOf(version),
            };
        }
    }

    /// <param name="Name">The code units of the reminder's name.</param>
    private sealed record ExactIdentity(byte[] Type, byte[]? Key, ushort[] Name)
    {
        public GrainId ToGrain() => new(new GrainType(Type), Key is null ? default : new IdSpan(Key));

        public string ToName() => new([.. Name.Select(static unit => (char)unit)]);
    }
}
