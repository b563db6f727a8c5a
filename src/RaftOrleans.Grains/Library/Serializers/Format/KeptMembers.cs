using System.Text.Json;

namespace RaftOrleans.Grains;

/// <summary>Carries the stored members that this build's classes lack into one write.</summary>
/// <remarks>
/// Such a member belongs to an object. Names and keys give the place of that object, and an item of a list is known by its unchanged
/// content. An object without a place counts as removed only if the state has no new object of its class, which it might have become.
/// </remarks>
internal sealed class KeptMembers(FormCatalog catalog, StateReader reader, Contents contents)
{
    private readonly List<(object Value, ClassForm Form, StoredPart? Part)> _written = [];
    private readonly HashSet<string> _copiedIds = new(StringComparer.Ordinal);

    /// <summary>The kept values keep their ids, so the write must choose others.</summary>
    public bool UsesId(string id) => reader.Index.ContainsKey(id);

    /// <returns>Null for an object that is new at its place.</returns>
    public StoredPart? Match(object value, ClassForm form, StoredPart? stored)
    {
        _written.Add((value, form, stored?.Form == form ? stored : null));
        return _written[^1].Part;
    }

    public Entries? EntriesOf(StoredPart? stored, bool isKeyed) => stored is null ? null : new Entries(contents, stored, isKeyed);

    public void WriteMembers(Utf8JsonWriter json, StoredPart? stored)
    {
        foreach (JsonProperty member in stored?.Lacked ?? [])
        {
            json.WritePropertyName(member.Name);
            Copy(json, member.Value, member.Name);
        }
    }

    /// <exception cref="InvalidOperationException">The write may have dropped a value, or given it to another object.</exception>
    public void RequireAllPlaced(StoredPart? root)
    {
        ILookup<bool, (object Value, ClassForm Form, StoredPart? Part)> byChange =
            _written.ToLookup(one => one.Part is null || contents.Of(one.Value) != contents.Of(one.Part.Value));
        HashSet<StoredPart?> unchanged = [.. byChange[false].Select(static one => one.Part)];
        HashSet<int> changed = [.. byChange[true].Select(one => contents.Of(one.Value))];
        ILookup<StoredPart?, Type> placed = _written.ToLookup(static one => one.Part, static one => one.Form.Type);
        Type[] added = [.. placed[null].Distinct()];
        foreach (StoredPart part in PartsOf(root).Where(static part => part.Lacked.Count > 0))
        {
            bool mayHaveChanged = !placed.Contains(part)
                && Array.Exists(added, type => type.IsAssignableTo(part.Form.Type) || part.Form.Type.IsAssignableTo(type));
            bool hasMoved = !unchanged.Contains(part) && changed.Contains(contents.Of(part.Value));
            if (mayHaveChanged || hasMoved || placed[part].Count() > 1)
            {
                throw Loses(part.Lacked[0].Name, $"a {part.Form.Type} that has it was moved, or changed or replaced within a list");
            }
        }
    }

    private static InvalidOperationException Loses(string member, string cause) => new(
        $"the stored member '{member}', which this build lacks, would be lost: {cause}; run a build that has the member, or let it go"
        + $" with [RemovedProperties(\"{member}\")]");

    private static HashSet<StoredPart> PartsOf(StoredPart? root)
    {
        HashSet<StoredPart> parts = [];
        for (Stack<StoredPart?> open = new([root]); open.TryPop(out StoredPart? part);)
        {
            if (part is not null && parts.Add(part))
            {
                part.Members.Values.Concat(part.Entries.SelectMany(static entry => (Found[])[entry.Key, entry.Item])).ToList()
                    .ForEach(found => open.Push(found.Part));
            }
        }

        return parts;
    }

    private void Copy(Utf8JsonWriter json, JsonElement value, string member)
    {
        Header header = Header.Of(value);
        string? id = header.Reference ?? header.Id;
        if (id is not null && reader.FindRead(id) is { } shared && catalog.Of(shared.GetType()) is not ClassForm { IsImmutable: true })
        {
            throw Loses(member, $"it shares a {shared.GetType()} with a member that this build may change");
        }

        if (header.Reference is not null && !_copiedIds.Contains(id!) && reader.Index.TryGetValue(id!, out JsonElement target))
        {
            Copy(json, target, member);
        }
        else if (header.Id is not null && !_copiedIds.Add(id!))
        {
            json.WriteStartObject();
            json.WriteString(Header.ReferenceName, id);
            json.WriteEndObject();
        }
        else if (value.ValueKind == JsonValueKind.Object)
        {
            json.WriteStartObject();
            foreach (JsonProperty part in value.EnumerateObject())
            {
                json.WritePropertyName(part.Name);
                Copy(json, part.Value, member);
            }

            json.WriteEndObject();
        }
        else if (value.ValueKind == JsonValueKind.Array)
        {
            json.WriteStartArray();
            value.EnumerateArray().ToList().ForEach(item => Copy(json, item, member));
            json.WriteEndArray();
        }
        else
        {
            value.WriteTo(json);
        }
    }

    /// <summary>The stored entries of one collection, by the content of their keys or items. Equal ones come in their order.</summary>
    internal sealed class Entries(Contents contents, StoredPart stored, bool isKeyed)
    {
        private readonly Dictionary<int, (Found Key, Found Item)[]> _equal = stored.Entries
            .GroupBy(entry => contents.Of((isKeyed ? entry.Key : entry.Item).Value))
            .ToDictionary(static equal => equal.Key, static equal => equal.ToArray());

        private readonly Dictionary<int, int> _taken = [];

        public (Found Key, Found Item) Take(object? keyOrItem)
        {
            int content = contents.Of(keyOrItem);
            _taken[content] = _taken.GetValueOrDefault(content) + 1;
            return _equal.GetValueOrDefault(content)?.ElementAtOrDefault(_taken[content] - 1) ?? default;
        }

        /// <exception cref="InvalidOperationException">Some of several equal items are gone, and nothing tells which.</exception>
        public void Close()
        {
            StoredPart? unsure = _equal.Where(equal => _taken.GetValueOrDefault(equal.Key, int.MaxValue) < equal.Value.Length)
                .SelectMany(static equal => equal.Value).SelectMany(static entry => PartsOf(entry.Item.Part))
                .FirstOrDefault(static part => part.Lacked.Count > 0);
            if (unsure is not null)
            {
                throw Loses(unsure.Lacked[0].Name, "one of several items that look equal to this build was removed");
            }
        }
    }
}
