using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace RaftOrleans.Library;

/// <summary>The options of <see cref="JsonSerializer"/> for converters of the application, and for what released versions have written.</summary>
internal static class MessageJson
{
    public static JsonSerializerOptions Options { get; } = Make();

    /// <summary>The same for what people write: a property that does not exist is an error.</summary>
    public static JsonSerializerOptions Strict { get; } = new(Options) { UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow };

    /// <summary>Options with one more change of the metadata.</summary>
    public static JsonSerializerOptions Make(params ReadOnlySpan<Action<JsonTypeInfo>> changes)
    {
        DefaultJsonTypeInfoResolver resolver = new();
        resolver.Modifiers.Add(Change);
        foreach (Action<JsonTypeInfo> change in changes)
        {
            resolver.Modifiers.Add(change);
        }

        return new JsonSerializerOptions
        {
            PropertyNamingPolicy = JsonNamingPolicy.CamelCase,
            PropertyNameCaseInsensitive = true,
            IncludeFields = true,
            NumberHandling = JsonNumberHandling.AllowNamedFloatingPointLiterals,
            Encoder = ReadableJsonEncoder.Instance,
            Converters = { new JsonStringEnumConverter() },
            TypeInfoResolver = resolver,
        };
    }

    private static void Change(JsonTypeInfo type)
    {
        if (type.Kind != JsonTypeInfoKind.Object)
        {
            return;
        }

        foreach (JsonPropertyInfo property in type.Properties)
        {
            // An older message lacks a property that is required today.
            property.IsRequired = false;
            if (property is { Get: not null, Set: null, AttributeProvider: PropertyInfo { SetMethod: not null } declared })
            {
                // A state may keep its setters private.
                property.Set = declared.SetValue;
            }
        }

        // Reflection promises no order, and equal states must give equal bytes on every node.
        JsonPropertyInfo[] ordered = [.. type.Properties.OrderBy(static property => property.Name, StringComparer.Ordinal)];
        type.Properties.Clear();
        foreach (JsonPropertyInfo property in ordered)
        {
            type.Properties.Add(property);
        }
    }
}
