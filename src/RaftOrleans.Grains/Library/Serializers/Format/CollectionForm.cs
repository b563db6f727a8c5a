using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Collections.ObjectModel;
using System.Reflection;
using Newtonsoft.Json.Serialization;
using Entry = (object? Key, object? Value);

namespace RaftOrleans.Grains;

/// <summary>A collection or a dictionary, which is stored with its order and the name of its comparer.</summary>
internal sealed class CollectionForm : Form
{
    private const BindingFlags Any = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;

    private static readonly Type[] Wrappers = [typeof(ReadOnlyCollection<>), typeof(ReadOnlySet<>), typeof(ReadOnlyDictionary<,>)];
    private static readonly Type[] Unordered =
        [typeof(ConcurrentDictionary<,>), typeof(ConcurrentBag<>), typeof(ImmutableHashSet<>), typeof(ImmutableDictionary<,>)];

    private readonly FormCatalog _catalog;
    private readonly PropertyInfo? _comparer;

    /// <summary>A wrapper shows what it wraps to derived classes, by a protected property.</summary>
    private readonly PropertyInfo? _wrapped;
    private bool? _isSure;

    private CollectionForm(FormCatalog catalog, JsonContainerContract contract, Type[] arguments, CollectionCode code)
        : base(contract.UnderlyingType)
    {
        (_catalog, Code) = (catalog, code);
        Key = arguments is [var key, _] ? new Place(catalog, key) : null;
        bool isScalar = Key is not null && (Key.Declared.IsEnum || ScalarForm.Types.Contains(Key.Declared));
        Names = isScalar && new ScalarForm(Key!.Declared) is { IsName: true } names ? names : null;
        Item = new Place(catalog, arguments[^1], contract.ItemConverter);
        IsWrapper = Wrappers.Contains(TypeText.KindOf(Type));
        _wrapped = IsWrapper ? Type.GetProperty("Dictionary", Any) ?? Type.GetProperty("Set", Any) : null;
        _comparer = Array.Find(Type.GetProperties(), static one =>
            one.Name is "Comparer" or "KeyComparer" && FormCatalog.IsPlatform(one.DeclaringType!));
    }

    public CollectionCode Code { get; }

    /// <summary>Null unless it is a dictionary.</summary>
    public Place? Key { get; }

    /// <summary>Null unless the keys can be the names in a JSON object. No converter applies to those.</summary>
    public ScalarForm? Names { get; }

    public Place Item { get; }

    /// <summary>Whether it shows another collection, which may change.</summary>
    public bool IsWrapper { get; }

    public bool HasOrder => !Unordered.Contains(TypeText.KindOf(Type));

    /// <summary>
    /// A key that is an object may depend on what is not stored. An observable collection runs code while it is filled, and a wrapper may
    /// show a field that is not stored.
    /// </summary>
    public override bool IsSure => _isSure ??= Type.IsArray
        || (Type.Namespace?.StartsWith("System.Collections.", StringComparison.Ordinal) == true && !IsWrapper
            && TypeText.KindOf(Type) != typeof(ObservableCollection<>) && (Code.Build is not null || Type.GetConstructor([]) is not null)
            && (_comparer is null || Names is not null || (Key ?? Item).Form is ScalarForm));

    private bool IsSorted => _comparer is not null && TypeText.KindOf(_comparer.PropertyType) == typeof(IComparer<>);

    private Type Compared => _comparer?.PropertyType.GenericTypeArguments[0] ?? (Key ?? Item).Declared;

    /// <returns>Null unless the type is a collection that can be put together.</returns>
    public static CollectionForm? Create(FormCatalog catalog, JsonContract contract)
    {
        Type type = contract.UnderlyingType;
        (Type[] Arguments, Type? Entry) parts = contract switch
        {
            JsonDictionaryContract { DictionaryKeyType: { } key, DictionaryValueType: { } value } =>
                ([key, value], typeof(KeyValuePair<,>).MakeGenericType(key, value)),
            JsonArrayContract { CollectionItemType: { } item } => ([item], item),
            _ => ([], null),
        };
        bool isHidden = !type.IsVisible && FormCatalog.IsHidden(type);
        if (parts.Entry is null || type.IsAbstract || (isHidden && !IsPublicKind(type))
            || !type.IsAssignableTo(typeof(IEnumerable<>).MakeGenericType(parts.Entry)))
        {
            return null;
        }

        CollectionCode code = CollectionCode.For(type, parts.Arguments);
        bool canBeMade = code.Build is not null
            || (code.Refill is not null && (!FormCatalog.IsPlatform(type) || type.GetConstructor([]) is not null));
        return canBeMade ? new CollectionForm(catalog, (JsonContainerContract)contract, parts.Arguments, code) : null;

        static bool IsPublicKind(Type type) => type.IsArray || TypeText.KindOf(type).IsVisible;
    }

    /// <returns>Null for the default comparer, and <see cref="Comparers.Initial"/> for one that only the owner's code can make.</returns>
    public string? NameComparer(object collection)
    {
        if (collection.GetType() == Type && _wrapped?.GetValue(collection) is { } inner)
        {
            return (_catalog.Of(inner.GetType()) as CollectionForm)?.NameComparer(inner);
        }

        return ComparerOf(collection) is not { } comparer ? null : Comparers.NameOf(comparer, Compared, IsSorted) switch
        {
            Comparers.Default => null,
            null => Comparers.Initial,
            string name => name,
        };
    }

    public bool HaveOneComparer(object one, object other)
    {
        (string? name, object? first, object? second) = (NameComparer(one), ComparerOf(one), ComparerOf(other));
        return name == NameComparer(other) && (name != Comparers.Initial || first is null
            || (first.GetType() == second!.GetType() && Comparers.DelegateOf(first)?.Method == Comparers.DelegateOf(second)?.Method));
    }

    /// <param name="collection">One of this type, or one that is stored as this type, such as a frozen set.</param>
    public object? ComparerOf(object collection) =>
        (_comparer is null || collection.GetType() == Type ? _comparer : collection.GetType().GetProperty(_comparer.Name))
            ?.GetValue(collection);

    /// <summary>Whether a read can fill this collection.</summary>
    public bool Fits(object collection, string? comparer) => comparer == Comparers.Initial || NameComparer(collection) == comparer;

    public object CreateEmpty(string? comparer)
    {
        object plain = Activator.CreateInstance(Type, nonPublic: true)!;
        return Fits(plain, comparer) || _comparer is null ? plain : Activator.CreateInstance(Type, FindComparer(comparer))!;
    }

    public object Build(List<Entry> entries, string? comparer) => Code.Build!(entries, FindComparer(comparer));

    private object? FindComparer(string? name) => name is null or Comparers.Initial
        ? null
        : Comparers.Find(name, Compared, IsSorted) ?? throw new InvalidOperationException($"the comparer '{name}' is unknown");
}
