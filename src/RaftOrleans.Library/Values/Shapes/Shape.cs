using System.Reflection;
using System.Text.Json;

namespace RaftOrleans.Library;

/// <summary>What a value of the application is used for. The use decides which types are allowed.</summary>
internal enum ValueUse
{
    /// <summary>A state. It outlives many commands, so its collections must have an order that a snapshot restores.</summary>
    State,

    /// <summary>A command or a query. Every node reads it from the same bytes.</summary>
    Message,

    /// <summary>The result of a handler. Only the caller reads it.</summary>
    Answer,
}

/// <summary>Whether two references to one object must stay one object, and from when on a reader has that object.</summary>
internal enum Identity
{
    /// <summary>The value is copied.</summary>
    None,

    /// <summary>The reader creates the object before its content, so the content may refer to it.</summary>
    BeforeContent,

    /// <summary>The reader creates the object from its content.</summary>
    AfterContent,
}

/// <summary>How the values of one type are written as JSON and read back. A <see cref="ShapeCatalog"/> has one for each type.</summary>
internal abstract class Shape(Type type)
{
    public Type Type { get; } = type;

    /// <summary>Why values of this type cannot be kept, with a remedy; null if they can. It continues a sentence that begins with a path.</summary>
    public virtual string? Refusal => null;

    public virtual Identity Identity => Identity.None;

    /// <summary>Whether a place of this type can hold a value of another shape.</summary>
    public virtual bool HasSubtypes => false;

    /// <summary>The shape of a value without <c>$type</c> in a place of this type; null if every value needs one.</summary>
    public virtual Shape? Default => this;

    /// <summary>The declared shapes of keys and elements.</summary>
    public virtual IEnumerable<Shape> Elements => [];

    /// <summary>Whether the type alone proves that every value is read back as it was written.</summary>
    public virtual bool IsCertain => true;

    /// <summary>The collection that a value of this type is, or derives from; otherwise null.</summary>
    public virtual CollectionShape? Collection => null;

    /// <summary>Whether null is a value of a type with this shape. The default of a view or of a JSON value stands for it.</summary>
    public bool HoldsNull(Type declared) => !declared.IsValueType || Nullable.GetUnderlyingType(declared) is not null || this is ViewShape or JsonValueShape;

    /// <summary>Returns a null that was read. It must not turn into zero.</summary>
    /// <exception cref="ValueException">The type cannot hold it.</exception>
    public object? Null(Type declared) => HoldsNull(declared) ? null : throw new ValueException($"is null, and no {TypeText.Of(declared)}");

    public abstract void Write(ValueWriter writer, object value);

    /// <summary>Reads from the first token of a value to its last.</summary>
    public abstract object? Read(ref Utf8JsonReader json, ValueReader reader, in ValueHeader header);
}

/// <summary>What a reader knows about a value before its content.</summary>
/// <param name="Id">The number by which other places refer to the value, or 0.</param>
/// <param name="Comparer">The comparer of a collection; null for the usual one.</param>
/// <param name="Existing">An instance that exists already, and is filled instead of replaced.</param>
internal readonly record struct ValueHeader(int Id, object? Comparer, object? Existing);

/// <summary>A type whose values cannot be kept.</summary>
internal sealed class RefusedShape(Type type, string refusal) : Shape(type)
{
    public override string Refusal => refusal;

    public override void Write(ValueWriter writer, object value) => throw new ValueException(refusal);

    public override object Read(ref Utf8JsonReader json, ValueReader reader, in ValueHeader header) => throw new ValueException(refusal);
}

/// <summary>An interface or <see cref="object"/>: the value's own type decides.</summary>
/// <param name="usual">The type that needs no <c>$type</c>, such as a list for <see cref="IReadOnlyList{T}"/>.</param>
internal sealed class InterfaceShape(Type type, Type? usual, ShapeCatalog catalog) : Shape(type)
{
    public override bool HasSubtypes => true;

    public override Shape? Default => usual is null ? null : field ??= catalog.Of(usual);

    public override IEnumerable<Shape> Elements => usual is null ? [] : Type.GenericTypeArguments.Select(catalog.Of);

    public override bool IsCertain => !ApplicationTypes.IsOfFramework(Type);

    /// <summary>Only an instance of <see cref="object"/> itself has this shape.</summary>
    public override void Write(ValueWriter writer, object value) => writer.Json.Raw("{}"u8);

    public override object Read(ref Utf8JsonReader json, ValueReader reader, in ValueHeader header)
    {
        json.Skip();
        return Type == typeof(object) ? new object() : throw new ValueException($"is of the interface {TypeText.Of(Type)}, and names no class");
    }
}

/// <summary>A value cannot be written or read faithfully.</summary>
/// <param name="reason">Continues a sentence that begins with the path of the value.</param>
internal sealed class ValueException(string reason, Exception? cause = null) : Exception(null, cause)
{
    /// <summary>A longer path is shown by its ends.</summary>
    private const int MaxSteps = 20;

    private readonly List<string> _path = [];

    public override string Message =>
        $"{string.Concat(_path.Count <= MaxSteps ? _path : [.. _path[..(MaxSteps / 2)], "..", .. _path[^(MaxSteps / 2)..]])} {reason}";

    /// <summary>The same for an exception of other code, with the last step of its path.</summary>
    public static ValueException Of(Exception failure, string reason, string step)
    {
        ValueException wrapped = new($"{reason}: {ApplicationFailures.MessageOf(failure)}", failure);
        wrapped.Within(step);
        return wrapped;
    }

    /// <summary>Puts one more step before the path. Always false, so that an exception filter can call it without catching.</summary>
    public bool Within(string step)
    {
        _path.Insert(0, step);
        return false;
    }
}

/// <summary>The names that the JSON of values reserves.</summary>
internal static class Marks
{
    /// <summary>The number of an object that stands in several places.</summary>
    public static ReadOnlySpan<byte> Id => "$id"u8;

    /// <summary>Stands for the object with this number.</summary>
    public static ReadOnlySpan<byte> Ref => "$ref"u8;

    /// <summary>The type, where it is not the declared one.</summary>
    public static ReadOnlySpan<byte> Type => "$type"u8;

    public static ReadOnlySpan<byte> Comparer => "$comparer"u8;

    /// <summary>The static field that holds this very object.</summary>
    public static ReadOnlySpan<byte> Static => "$static"u8;

    /// <summary>The content of a collection or a scalar that needs one of the other marks.</summary>
    public static ReadOnlySpan<byte> Value => "$value"u8;

    /// <summary>At the root: objects that lie too deep to stand in their places.</summary>
    public static ReadOnlySpan<byte> More => "$more"u8;

    /// <summary>At the root: properties that have their initial value everywhere, so a version without them loses nothing.</summary>
    public static ReadOnlySpan<byte> Defaults => "$defaults"u8;
}

/// <summary>Names of types for messages.</summary>
internal static class TypeText
{
    /// <summary>The name without namespace and type arguments.</summary>
    public static string Of(Type type) => type.Name.Split('`')[0];

    /// <summary>The name of a field, or of the property or parameter for which the compiler has created it.</summary>
    public static string Of(FieldInfo field) => field.Name.TrimStart('<').Split('>')[0];

    /// <summary>The generic definition of a type, or the type itself.</summary>
    public static Type KindOf(Type type) => type.IsGenericType ? type.GetGenericTypeDefinition() : type;
}
