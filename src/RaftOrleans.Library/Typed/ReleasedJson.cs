using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace RaftOrleans.Library;

/// <summary>
/// Reads the commands and snapshots that released versions wrote with <see cref="JsonSerializer"/>, as these versions did: unknown properties are
/// skipped. So an old log gives the state that it gave before. What they wrote and could not read gets a second chance with today's reader.
/// </summary>
internal sealed class ReleasedJson<TState>(ValueJson values)
    where TState : class, new()
{
    private JsonSerializerOptions StateOptions => field ??= MessageJson.Make(FillCollections);

    /// <exception cref="ValueException">It is no such message. Exceptions of its constructor pass, because they were the answer.</exception>
    public object ReadMessage(Type type, ReadOnlyMemory<byte> json)
    {
        try
        {
            return JsonSerializer.Deserialize(json.Span, type, MessageJson.Options) ?? throw new JsonException("null is no message");
        }
        catch (JsonException)
        {
            return ReadLeniently(values.Messages, type, json);
        }
    }

    /// <exception cref="ValueException">It is no such state.</exception>
    public TState ReadState(ReadOnlyMemory<byte> json)
    {
        try
        {
            return JsonSerializer.Deserialize<TState>(json.Span, StateOptions) ?? throw new JsonException("null is no state");
        }
        catch (Exception failure) when (!ApplicationFailures.IsOfThisMachine(failure))
        {
            return (TState)ReadLeniently(values.State, typeof(TState), json);
        }
    }

    private static object ReadLeniently(ShapeCatalog catalog, Type type, ReadOnlyMemory<byte> json)
    {
        ValueReader reader = new(catalog, json);
        object value = reader.ReadRoot(catalog.Of(type));
        return reader.UnknownValue is { } unknown ? throw new ValueException($"has {unknown}") : value;
    }

    /// <summary>The method that empties a collection, or null for everything that cannot be filled.</summary>
    private static MethodInfo? FindClear(object collection) => collection.GetType().GetInterfaces()
        .Where(static type => type.IsGenericType && type.GetGenericTypeDefinition() == typeof(ICollection<>))
        .Where(type => type.GetProperty(nameof(ICollection<>.IsReadOnly))!.GetValue(collection) is false)
        .Select(static type => type.GetMethod(nameof(ICollection<>.Clear)))
        .FirstOrDefault();

    /// <summary>Collections that a new state has are filled and not replaced, so they keep their comparers.</summary>
    private void FillCollections(JsonTypeInfo type)
    {
        if (type.Type != typeof(TState) || values.State.Of(typeof(TState)) is not ObjectShape shape || type.Kind != JsonTypeInfoKind.Object)
        {
            return;
        }

        TState sample = new();
        List<(Func<object, object?> Get, MethodInfo Clear)> filled = [];
        foreach (JsonPropertyInfo property in type.Properties)
        {
            // A computed property only repeats another one. Filling it, too, would double the elements.
            bool isStored = Array.Exists(shape.Members, member => member.CodeName == (property.AttributeProvider as MemberInfo)?.Name);
            if (isStored && property.Get is { } get && get(sample) is { } collection && FindClear(collection) is { } clear)
            {
                property.ObjectCreationHandling = JsonObjectCreationHandling.Populate;
                filled.Add((get, clear));
            }
        }

        type.CreateObject = () =>
        {
            TState state = new();
            foreach ((Func<object, object?> get, MethodInfo clear) in filled)
            {
                // What a new state begins with may have been removed since.
                clear.Invoke(get(state), []);
            }

            return state;
        };
    }
}
