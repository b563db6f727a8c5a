using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace RaftOrleans.Simulation;

/// <summary>Says why valid JSON does not fit a type. The serializer's own words name types of .NET, which a user's file lacks.</summary>
internal static class JsonMismatch
{
    /// <param name="path">Where the serializer has stopped, such as <c>$.Commands[2].Group</c>.</param>
    public static string Describe(string path, JsonElement value, JsonTypeInfo type)
    {
        string name = path == "$" ? "the file" : path.TrimStart('$', '.');
        foreach (string step in path.Split('.', '[').Skip(1))
        {
            Type? inner = type.ElementType ?? KindOf(value, type).Properties.FirstOrDefault(field => field.Name == step)?.PropertyType;
            if (inner is null)
            {
                return $"{name} is an unknown field";
            }

            type = type.Options.GetTypeInfo(inner);
            value = value.ValueKind == JsonValueKind.Array && int.TryParse(step.TrimEnd(']'), provider: null, out int index)
                ? value.EnumerateArray().ElementAtOrDefault(index)
                : FieldOf(value, step);
        }

        if (value.ValueKind != JsonValueKind.Object || type.Kind != JsonTypeInfoKind.Object)
        {
            return $"{name} must be {Expected(type)}";
        }

        string[] missing =
        [
            .. from field in KindOf(value, type).Properties
               where field.IsRequired && !value.TryGetProperty(field.Name, out _)
               select $"'{field.Name}'",
        ];
        return missing.Length > 0 ? $"{name} lacks {string.Join(", ", missing)}" : $"{name} is of no known kind";
    }

    private static string Expected(JsonTypeInfo type) => (type.Kind, Nullable.GetUnderlyingType(type.Type) ?? type.Type) switch
    {
        (JsonTypeInfoKind.Object or JsonTypeInfoKind.Dictionary, _) => "an object",
        (JsonTypeInfoKind.Enumerable, _) => "a list",
        (_, { IsEnum: true } choice) => $"one of {string.Join(", ", Enum.GetNames(choice))}",
        (_, var plain) when plain == typeof(TimeSpan) => "a time such as 00:00:01.5",
        (_, var plain) when plain == typeof(bool) => "true or false",
        (_, var plain) when plain == typeof(double) => "a number",
        (_, var plain) when plain == typeof(string) => "a text",
        (_, { IsPrimitive: true }) => "a whole number within its range",
        _ => "written as in a saved run",
    };

    /// <summary>The derived type that an object names, or else the declared type.</summary>
    private static JsonTypeInfo KindOf(JsonElement value, JsonTypeInfo type)
    {
        if (type.PolymorphismOptions is not { } kinds)
        {
            return type;
        }

        string kind = FieldOf(value, kinds.TypeDiscriminatorPropertyName).ToString();
        Type? derived = kinds.DerivedTypes.FirstOrDefault(one => Equals(one.TypeDiscriminator, kind)).DerivedType;
        return type.Options.GetTypeInfo(derived ?? type.Type);
    }

    private static JsonElement FieldOf(JsonElement value, string name) =>
        value.ValueKind == JsonValueKind.Object && value.TryGetProperty(name, out JsonElement field) ? field : default;
}
