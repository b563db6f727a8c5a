using System.Collections;
using System.Runtime.CompilerServices;
using Newtonsoft.Json;

namespace RaftOrleans.Grains;

/// <summary>Gives each value a number, which is the same for values whose stored members are equal. It visits each object once.</summary>
/// <remarks>A reference back to an owner adds nothing. So number the root first, and an item does not change with its owner.</remarks>
internal sealed class Contents(FormCatalog catalog)
{
    private const int Null = -1;
    private const int Owner = -2;

    private readonly Dictionary<(Type?, object), int> _numbers = [];
    private readonly Dictionary<object, int> _visited = new(ReferenceEqualityComparer.Instance);

    public int Of(object? value)
    {
        RuntimeHelpers.EnsureSufficientExecutionStack();
        if (value is null)
        {
            return Null;
        }

        Form form = catalog.Of(value.GetType());
        if (form is ScalarForm || (form is not ClassForm && RuntimeHelpers.Equals(value, form.Default)))
        {
            return Number(form.Type, value is byte[] bytes ? Convert.ToBase64String(bytes) : form is ScalarForm ? value : "");
        }

        if (_visited.TryAdd(value, Owner))
        {
            _visited[value] = (form, value) switch
            {
                (CollectionForm collection, _) => OfParts(null, collection.Code.EntriesOf(value).Select(OfEntry), collection.HasOrder),
                (not ForeignForm { HasConverter: true }, IEnumerable items) when FormCatalog.IsHidden(form.Type) =>
                    OfParts(null, items.Cast<object?>().Select(Of), hasOrder: true),
                (ClassForm members, _) => OfParts(form.Type, members.Slots.Select(slot => Of(slot.Get?.Invoke(value))), hasOrder: true),
                _ => Number(form.Type, JsonConvert.SerializeObject(value, catalog.Settings)),
            };
        }

        return _visited[value];
    }

    private int OfEntry((object? Key, object? Value) entry) =>
        entry.Key is null ? Of(entry.Value) : OfParts(typeof(DictionaryEntry), [Of(entry.Key), Of(entry.Value)], hasOrder: true);

    private int OfParts(Type? type, IEnumerable<int> parts, bool hasOrder) =>
        Number(type, string.Join(',', hasOrder ? parts : parts.Order()));

    private int Number(Type? type, object content) =>
        _numbers.TryAdd((type, content), _numbers.Count) ? _numbers.Count - 1 : _numbers[(type, content)];
}
