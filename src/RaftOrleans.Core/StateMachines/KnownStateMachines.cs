using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.Unicode;

namespace RaftOrleans.Core;

/// <summary>The words of the key-value store. It has commands and routes of its own besides, which know more.</summary>
internal static class KeyValueDefinition
{
    private static readonly JsonSerializerOptions Json = new(ReadableJsonEncoder.Options) { PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower };

    public static StateMachineDefinition Instance { get; } = new()
    {
        Name = StateMachineRegistry.KeyValue,
        Summary = "Keys with JSON values.",
        Create = static () => new KeyValueStore(),
        Operations =
        [
            StateMachineOperation.Command("set <key> <value>", "Sets a key to a value: JSON, or otherwise text", static words =>
                KeyValueCommand.Set(words[0], Value(words[1]))),
            StateMachineOperation.Command("delete <key>", "Removes a key", static words => KeyValueCommand.Delete(words[0])),
            StateMachineOperation.Command(
                "cas <key> <expected> <value>", "Sets a key to a value if it holds the expected one; null: if it is absent", static words =>
                    KeyValueCommand.CompareAndSet(words[0], Value(words[1]) is var expected && expected == "null" ? null : expected, Value(words[2]))),
            StateMachineOperation.Command("append <key> <value>", "Adds a value to the array that a key holds", static words =>
                KeyValueCommand.Append(words[0], Value(words[1]))),
            StateMachineOperation.Query("get <key>", "The value of a key", static words => KeyValueQuery.Get(words[0])),
            StateMachineOperation.Query("list [prefix] [after] [limit]", "Keys and values in order, a page at a time", static words =>
                KeyValueQuery.List(words.ElementAtOrDefault(0) ?? "", words.ElementAtOrDefault(1) ?? "", Limit(words.ElementAtOrDefault(2)))),
        ],
        StateQuery = "list",
        ReadResult = ReadResult,
    };

    private static string Value(string word)
    {
        try
        {
            using JsonDocument document = JsonDocument.Parse(word);
            return document.RootElement.GetRawText();
        }
        catch (JsonException)
        {
            return JsonSerializer.Serialize(word, ReadableJsonEncoder.Options);
        }
    }

    private static int Limit(string? word) => word is null
        ? KeyValueQuery.MaxEntries
        : int.TryParse(word, NumberStyles.None, CultureInfo.InvariantCulture, out int limit)
            ? limit
            : throw new FormatException($"the limit is '{word}'; it must be 1 to {KeyValueQuery.MaxEntries}");

    private static StateMachineResult ReadResult(ReadOnlyMemory<byte> bytes)
    {
        KeyValueResult result = KeyValueResult.Parse(bytes);
        SortedDictionary<string, object?> answer = new(StringComparer.Ordinal) { ["status"] = JsonNamingPolicy.SnakeCaseLower.ConvertName(result.Status.ToString()) };
        if (result.Reason is { } reason)
        {
            answer["error"] = reason;
        }

        if (result.Value is { } value)
        {
            answer["value"] = JsonElement.Parse(value);
        }

        if (result.Entries.Count > 0 || result.HasMore)
        {
            answer["entries"] = result.Entries.ToDictionary(entry => entry.Key, entry => JsonElement.Parse(entry.Value), StringComparer.Ordinal);
            answer["has_more"] = result.HasMore;
        }

        return new StateMachineResult(result.Status == KeyValueStatus.Ok, JsonSerializer.Serialize(answer, Json));
    }
}

/// <summary>The words of the lock service.</summary>
internal static class LocksDefinition
{
    public static StateMachineDefinition Instance { get; } = new()
    {
        Name = StateMachineRegistry.Locks,
        Summary = "Locks that belong to client sessions, and are free again when the session ends.",
        Create = static () => new LockMachine(),
        Operations =
        [
            StateMachineOperation.Command("acquire <lock>", "Takes a lock that is free, for the command's session", Named("acquire")),
            StateMachineOperation.Command("release <lock>", "Releases a lock that the session holds", Named("release")),
            StateMachineOperation.Query("holder <lock>", "The session that holds a lock, and its fencing token", Named("holder")),
            StateMachineOperation.Query("list", "All locks that are held", static _ => "list"u8.ToArray()),
        ],
        StateQuery = "list",
    };

    private static Func<IReadOnlyList<string>, ReadOnlyMemory<byte>> Named(string name) => words => LockMachine.IsName(words[0])
        ? Encoding.UTF8.GetBytes($"{name} {words[0]}")
        : throw new FormatException($"the lock is '{words[0]}'; it must be 1 to 100 letters, digits, '-', '_', '.' or '/'");
}

/// <summary>The words of the document store, in which silos keep records of their own.</summary>
internal static class DocumentsDefinition
{
    public static StateMachineDefinition Instance { get; } = new()
    {
        Name = StateMachineRegistry.Documents,
        Summary = "Documents with versions: records of grains, reminders and silos.",
        Create = static () => new DocumentStore(),
        Operations =
        [
            StateMachineOperation.Command(
                "write <name> <text> [version]", "Writes a document; a given version must match, 0 for a new one", static words =>
                DocumentCommand.Write(words[0], Version(words.ElementAtOrDefault(2)), Encoding.UTF8.GetBytes(words[1]))),
            StateMachineOperation.Command("remove <name> [version]", "Removes a document, only in this version if one is given", static words =>
                DocumentCommand.Remove(words[0], Version(words.ElementAtOrDefault(1)))),
            StateMachineOperation.Query("read <name>", "One document", static words => DocumentCommand.Read(words[0])),
            StateMachineOperation.Query("list [from] [before]", "Documents in order of their names", static words =>
                DocumentCommand.List(words.ElementAtOrDefault(0) ?? "", words.ElementAtOrDefault(1) ?? "")),
        ],
        StateQuery = "list",
        ReadResult = ReadResult,
    };

    /// <summary>Documents as the members of a state.</summary>
    /// <param name="hasMore">Whether there are other documents, too.</param>
    public static SortedDictionary<string, JsonElement> Show(IEnumerable<Document> documents, bool hasMore) => new(StringComparer.Ordinal)
    {
        ["documents"] = JsonSerializer.SerializeToElement(documents.ToDictionary(static document => document.Name, Show), ReadableJsonEncoder.Options),
        ["has_more"] = JsonSerializer.SerializeToElement(hasMore),
    };

    /// <summary>Reads whole pages until it has enough documents, or all.</summary>
    /// <param name="after">Only documents after this name; empty for all.</param>
    /// <returns>The documents, and the name of the last one if more follow.</returns>
    public static async Task<(StatePage Page, string? Last)> ListAsync(Func<ReadOnlyMemory<byte>, Task<ReadAnswer>> ask, string after, int enough)
    {
        List<Document> documents = [];
        for (string from = after.Length == 0 ? "" : after + '\0'; ;)
        {
            ReadAnswer answer = await ask(DocumentCommand.List(from));
            if (answer.Outcome != ReadOutcome.Answered)
            {
                return (new StatePage(answer, Show(documents, hasMore: true), HasMore: true), null);
            }

            DocumentAnswer page = DocumentAnswer.Read(answer.Result);
            documents.AddRange(page.Documents);
            if (page.Next is null || documents.Count >= enough)
            {
                // The last of several pages must not look like the whole state either.
                return (new StatePage(answer, Show(documents, page.HasMore || after.Length > 0), page.HasMore), page.HasMore ? documents[^1].Name : null);
            }

            from = page.Next;
        }
    }

    private static long Version(string? word) => word is null
        ? DocumentCommand.AnyVersion
        : long.TryParse(word, NumberStyles.None, CultureInfo.InvariantCulture, out long version)
            ? version
            : throw new FormatException($"the version is '{word}'; it must be a whole number of 0 or more");

    private static StateMachineResult ReadResult(ReadOnlyMemory<byte> bytes)
    {
        if (DocumentAnswer.IsOutcome(bytes))
        {
            DocumentOutcome outcome = DocumentAnswer.ReadOutcome(bytes);
            return new StateMachineResult(outcome.IsDone, JsonSerializer.Serialize(new { version = outcome.Version }));
        }

        DocumentAnswer answer = DocumentAnswer.Read(bytes);
        return new StateMachineResult(true, JsonSerializer.Serialize(Show(answer.Documents, answer.HasMore), ReadableJsonEncoder.Options));
    }

    private static object Show(Document document) => Utf8.IsValid(document.Content.Span)
        ? new { version = document.Version, bytes = document.Content.Length, text = Encoding.UTF8.GetString(document.Content.Span) }
        : new { version = document.Version, bytes = document.Content.Length, text = (string?)null, base64 = document.Content };
}
