using System.Reflection;
using System.Text.Json.Serialization;

namespace RaftOrleans.Library;

/// <summary>A stored part of an object: a field, or a property that stands for ignored fields.</summary>
/// <param name="storage">The field or property that is read and set.</param>
/// <param name="declared">What the application sees, and has put its attributes on.</param>
internal sealed class Member(ObjectShape owner, MemberInfo storage, MemberInfo declared, string codeName, string name)
{
    private readonly FieldInfo? _field = storage as FieldInfo;
    private readonly PropertyInfo? _property = storage as PropertyInfo;
    private Sampled? _sampled;
    private InitialForms? _written;
    private bool? _isCache;

    /// <summary>Its name in JSON.</summary>
    public string Name => name;

    /// <summary>Its name in C#, for messages.</summary>
    public string CodeName => codeName;

    public byte[] NameUtf8 { get; } = System.Text.Encoding.UTF8.GetBytes(name);

    /// <summary>The name with its quotes and its colon.</summary>
    public byte[] NameJson { get; } = JsonOutput.NameOf(name);

    public Type DeclaringType => declared.DeclaringType!;

    public Type Type => _field?.FieldType ?? _property!.PropertyType;

    public FieldInfo? Field => _field;

    /// <summary>Whether code of the application gets and sets it.</summary>
    public bool IsProperty => _field is null;

    /// <summary>Whether it holds the value of an ignored property. It is not written, but read: the last release stored it, and handlers have seen it.</summary>
    public bool IsOmitted { get; init; }

    /// <summary>Whether a getter, <c>ToString</c> or <c>GetHashCode</c> fills it, so that merely looking at its object changes it.</summary>
    public bool IsCache => _isCache ??= _field is { IsInitOnly: false } && DeclaringType.GetMethods(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic)
        .Any(method => (method.Name is nameof(ToString) or nameof(GetHashCode) || method.Name.StartsWith("get_", StringComparison.Ordinal)) && MethodCode.Sets(method, _field));

    /// <summary>Whether it keeps the object that the constructor has given it.</summary>
    public bool IsReadOnly => _field is { IsInitOnly: true };

    /// <summary>Whether it is such a member of the state itself, which only the constructor without parameters creates.</summary>
    public bool IsOfState => IsReadOnly && owner.Type == owner.Catalog.Types.State;

    /// <summary>Whether only its class changes it.</summary>
    public bool HasNoPublicSetter => IsReadOnly || declared is PropertyInfo { SetMethod: null or { IsPublic: false } } or FieldInfo { IsPublic: false };

    public Shape Shape => field ??= declared.GetCustomAttribute<JsonConverterAttribute>() is { } converter
        ? ConvertedShape.Of(Type, converter, owner.Catalog)
        : owner.Catalog.Of(Type);

    /// <summary>Its value in a new object, or null.</summary>
    public object? Initial => Sample.Value;

    /// <summary>The JSON of the value that it gets when it is missing; null if that is not known.</summary>
    public byte[]? InitialJson => Written.Ordinal;

    /// <summary>Whether the constructor gives it a collection that compares by culture.</summary>
    public bool BeginsWithCulture => Written is ({ } ordinal, { } constructed) && !ordinal.AsSpan().SequenceEqual(constructed);

    /// <summary>Whether each new object gets a collection of its own here. A reader fills that one, so ignored views of it stay right.</summary>
    public bool IsFilledInPlace => Sample.IsOwn;

    private Sampled Sample => _sampled ??= TakeSample();

    private InitialForms Written => _written ??= new InitialForms(WriteInitial(isOrdinal: true), WriteInitial(isOrdinal: false));

    /// <summary>Whether JSON is that of its initial value, with or without an ordinal comparer.</summary>
    public bool IsInitial(ReadOnlySpan<byte> json) => Written is ({ } ordinal, { } constructed) && (json.SequenceEqual(ordinal) || json.SequenceEqual(constructed));

    public object? Get(object target) => _field is not null ? _field.GetValue(target) : _property!.GetValue(target, BindingFlags.DoNotWrapExceptions, null, null, null);

    public void Set(object target, object? value)
    {
        if (_field is not null)
        {
            _field.SetValue(target, value);
        }
        else if (_property!.SetMethod is not null)
        {
            _property.SetValue(target, value, BindingFlags.DoNotWrapExceptions, null, null, null);
        }
    }

    private byte[]? WriteInitial(bool isOrdinal) =>
        Sample.IsKnown ? ValueWriter.InitialJson(this, owner.Construction.Sample, owner.Catalog, new WriteMode(IsOrdinal: isOrdinal)) : null;

    private Sampled TakeSample()
    {
        if (IsProperty || !owner.Construction.TryGetInitial(this, out object? value))
        {
            return new Sampled(null, IsKnown: false, IsOwn: false);
        }

        bool isOwn = value is not null && owner.Catalog.Of(value.GetType()) is CollectionShape { IsMutable: true } && owner.Construction.IsOwn(this);
        return new Sampled(value, IsKnown: true, isOwn);
    }

    private sealed record InitialForms(byte[]? Ordinal, byte[]? Constructed);

    private sealed record Sampled(object? Value, bool IsKnown, bool IsOwn);
}
