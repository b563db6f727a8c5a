using Newtonsoft.Json;

namespace RaftOrleans.Grains;

/// <summary>How the default format stores the values of one type. <see cref="FormCatalog"/> decides it once.</summary>
internal abstract class Form(Type type)
{
    public Type Type => type;

    /// <summary>The text of <c>$type</c>.</summary>
    public string Label { get; set; } = "";

    /// <summary>Whether the type alone proves that a value reads back equal, provided that the values in it do.</summary>
    public abstract bool IsSure { get; }

    /// <summary>What an empty place of this type holds.</summary>
    public object? Default { get; } = type.IsValueType ? System.Runtime.CompilerServices.RuntimeHelpers.GetUninitializedObject(type) : null;
}

/// <summary>A type that Orleans' JSON serializer stores itself, with the application's settings.</summary>
/// <param name="hasConverter">Whether a converter also stores the derived types, where this one is declared.</param>
internal sealed class ForeignForm(Type type, bool hasConverter) : Form(type)
{
    public bool HasConverter => hasConverter;

    public override bool IsSure => false;
}

/// <summary>Where a value stands: in a member, in a collection, or at the root.</summary>
/// <param name="converter">That of the member, which comes before that of the type.</param>
/// <param name="itemConverter">That of the member for the items of its collection.</param>
internal sealed class Place(FormCatalog catalog, Type declared, JsonConverter? converter = null, JsonConverter? itemConverter = null)
{
    public Type Declared => declared;

    public JsonConverter? Converter => converter;

    public Form Form => field ??= catalog.Of(Nullable.GetUnderlyingType(declared) ?? declared);

    /// <summary>The form of a value that names no type. A collection interface stands for its usual class.</summary>
    public Form Usual => field ??= KnownCollections.UsualFor(declared) is { } usual ? catalog.Of(usual) : Form;

    public bool IsConverted => converter is not null || Form is ForeignForm { HasConverter: true };

    public object? Default => Form.Type == declared ? Form.Default : null;

    public Place OfItemsIn(CollectionForm collection) =>
        itemConverter is null ? collection.Item : new Place(catalog, collection.Item.Declared, itemConverter);
}
