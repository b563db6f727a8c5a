using System.Text.Json;

namespace RaftOrleans.Grains;

/// <summary>A value that a read has found.</summary>
/// <param name="Part">Null unless it is an object or a collection, and a write has asked for the parts.</param>
internal readonly record struct Found(object? Value, StoredPart? Part = null);

/// <summary>An object or a collection of a stored state, with what this build has made of it.</summary>
internal sealed class StoredPart(Form form)
{
    public Form Form => form;

    /// <summary>The instance that the read has made of an object.</summary>
    public object? Value { get; set; }

    /// <summary>By their names in C#.</summary>
    public Dictionary<string, Found> Members { get; init; } = new(StringComparer.Ordinal);

    public List<(Found Key, Found Item)> Entries { get; init; } = [];

    /// <summary>The stored members that the class lacks.</summary>
    public List<JsonProperty> Lacked { get; init; } = [];
}
