using System.Collections.Concurrent;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace RaftOrleans.Web;

/// <summary>A field of a request, as its record declares it: what it takes, and that in words.</summary>
internal sealed class RequestField
{
    private static readonly ConcurrentDictionary<Type, RequestField[]> Known = new();

    private readonly AllowedAttribute? _range;
    private readonly bool _isNode;

    private RequestField(JsonPropertyInfo property)
    {
        Name = property.Name;
        Type = Nullable.GetUnderlyingType(property.PropertyType) ?? property.PropertyType;
        IsRequired = property.AssociatedParameter is { HasDefaultValue: false };
        object[] attributes = (property.AssociatedParameter?.AttributeProvider ?? property.AttributeProvider)?.GetCustomAttributes(inherit: true) ?? [];
        AllowedAttribute? allowed = attributes.OfType<AllowedAttribute>().SingleOrDefault();
        NodeAttribute? node = attributes.OfType<NodeAttribute>().SingleOrDefault();
        _isNode = node is not null;
        _range = allowed is { Words: null } ? allowed : null;
        Allowed = node?.Words ?? allowed?.Words ?? Describe(Type) + (_range is null ? "" : FormattableString.Invariant($", {_range.Least} to {_range.Most}"));
    }

    public string Name { get; }

    public Type Type { get; }

    public bool IsRequired { get; }

    /// <summary>The allowed values in words.</summary>
    public string Allowed { get; }

    /// <summary>The fields of a record.</summary>
    public static RequestField[] Of(JsonTypeInfo record) =>
        Known.GetOrAdd(record.Type, static (_, record) => [.. record.Properties.Select(property => new RequestField(property))], record);

    /// <summary>Whether it takes a value, or an element of one; what is inside of that is not looked at.</summary>
    /// <param name="type">The type that the value is to have.</param>
    public bool Takes(JsonElement value, Type type) => value.ValueKind switch
    {
        _ when type == typeof(JsonElement) => true,
        JsonValueKind.String => type == typeof(string),
        JsonValueKind.Number => type == typeof(string) ? _isNode : IsInRange(value, type),
        JsonValueKind.True or JsonValueKind.False => type == typeof(bool),
        JsonValueKind.Array => type.IsGenericType,
        JsonValueKind.Object => type is { IsClass: true } && type != typeof(string),
        _ => false,
    };

    private bool IsInRange(JsonElement value, Type type) =>
        (type == typeof(double) || ((type == typeof(int) || type == typeof(long)) && value.TryGetInt64(out _)))
        && value.TryGetDecimal(out decimal number)
        && (_range is null || (number >= _range.Least && number <= _range.Most));

    private static string Describe(Type type) =>
        type == typeof(string) ? "a string"
        : type == typeof(bool) ? "true or false"
        : type == typeof(double) ? "a number"
        : type == typeof(int) || type == typeof(long) ? "a whole number"
        : type == typeof(IReadOnlyList<int>) ? "an array of whole numbers"
        : type == typeof(JsonElement) ? "any JSON value"
        : type.IsGenericType ? "an array of objects"
        : "an object";
}
