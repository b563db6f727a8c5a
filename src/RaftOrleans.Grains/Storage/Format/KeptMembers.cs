using System.Buffers;
using System.Text;
using System.Text.Json;

namespace RaftOrleans.Grains;

/// <summary>Carries the stored members that this build's classes lack into one write.</summary>
/// <remarks>
/// Such a member belongs to an object. Names and keys give the place of that object, and an item of a list is known by its unchanged
/// content. An object without a place counts as removed only if the state has no new object of its class, which it might have become.
/// </remarks>
internal sealed class KeptMembers(FormCatalog catalog, StateReader reader)
{
    private readonly HashSet<StoredPart> _placed = [];
    private readonly HashSet<Type> _newClasses = [];
    private readonly HashSet<string> _copiedIds = new(StringComparer.Ordinal);

    /// <summary>The kept values keep their ids, so the write must choose others.</summary>
    public bool UsesId(string id) => reader.Index.ContainsKey(id);

    /// <returns>Null for an object that is new at its place.</returns>
    public StoredPart? Match(StoredPart? stored, ClassForm form)
    {
        _ = stored?.Form == form ? _placed.Add(stored) : _newClasses.Add(form.Type);
        return stored?.Form == form ? stored : null;
    }

    /// <param name="place">That of the keys, or of the items where there are none.</param>
    public Entries? EntriesOf(StoredPart? stored, Place place, bool isKeyed) =>
        stored is null ? null : new Entries(this, stored, place, isKeyed);

    public void WriteMembers(Utf8JsonWriter json, StoredPart? stored)
    {
        foreach (JsonProperty member in stored?.Lacked ?? [])
        {
            json.WritePropertyName(member.Name);
            Copy(json, member.Value, member.Name);
        }
    }

    /// <exception cref="InvalidOperationException">The write may have dropped a value of an object that still exists.</exception>
    public void RequireAllPlaced(StoredPart? root)
    {
        StoredPart? lost = PartsOf(root).FirstOrDefault(part => part.Lacked.Count > 0 && !_placed.Contains(part)
            && _newClasses.Any(type => type.IsAssignableTo(part.Form.Type) || part.Form.Type.IsAssignableTo(type)));
        if (lost is not null)
        {
            throw Loses(lost.Lacked[0].Name, $"a {lost.Form.Type} that has it was moved, or changed within a list");
        }
    }

    /// <summary>What this build stores for a value.</summary>
    public string ContentOf(object? value, Place place)
    {
        ArrayBufferWriter<byte> output = new();
        new StateWriter(catalog, new StateTrail(), kept: null).Write(output, value, place, stored: null);
        return Encoding.UTF8.GetString(output.WrittenSpan);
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
    internal sealed class Entries(KeptMembers owner, StoredPart stored, Place place, bool isKeyed)
    {
        private readonly Dictionary<string, Queue<(Found Key, Found Item)>> _open = stored.Entries
            .GroupBy(entry => owner.ContentOf((isKeyed ? entry.Key : entry.Item).Value, place), StringComparer.Ordinal)
            .ToDictionary(static equal => equal.Key, static equal => new Queue<(Found, Found)>(equal), StringComparer.Ordinal);

        private readonly List<(Queue<(Found Key, Found Item)> Others, Found Item)> _taken = [];

        public (Found Key, Found Item) Take(object? keyOrItem)
        {
            if (_open.GetValueOrDefault(owner.ContentOf(keyOrItem, place)) is not { Count: > 0 } equal)
            {
                return default;
            }

            _taken.Add((equal, equal.Peek().Item));
            return equal.Dequeue();
        }

        /// <exception cref="InvalidOperationException">Some of several equal items are gone, and nothing tells which.</exception>
        public void Close()
        {
            StoredPart? unsure = _taken.Where(static one => one.Others.Count > 0)
                .SelectMany(static one => one.Others.Select(static entry => entry.Item).Append(one.Item))
                .SelectMany(static item => PartsOf(item.Part)).FirstOrDefault(static part => part.Lacked.Count > 0);
            if (unsure is not null)
            {
                throw Loses(unsure.Lacked[0].Name, "one of several items that look equal to this build was removed");
            }
        }
    }
}
