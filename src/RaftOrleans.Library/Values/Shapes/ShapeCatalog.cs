using System.Collections;
using System.Collections.Concurrent;
using System.Collections.Frozen;
using System.Collections.Immutable;
using System.Collections.ObjectModel;
using System.Drawing;
using System.Net;
using System.Numerics;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace RaftOrleans.Library;

/// <summary>Decides how each type is kept. Of .NET it allows the types that it knows; of the application, all that consist of allowed ones.</summary>
internal sealed class ShapeCatalog(ApplicationTypes types, ValueUse use)
{
    private const BindingFlags Fields = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;
    private const string SortedDictionary = "SortedDictionary or ImmutableSortedDictionary";
    private const string SortedSet = "SortedSet or ImmutableSortedSet";

    /// <summary>What a state must not have, with the alternative. The order of a hash table depends on its history, which no snapshot holds.</summary>
    private static readonly Dictionary<Type, string> Unordered = new()
    {
        [typeof(Dictionary<,>)] = SortedDictionary,
        [typeof(ConcurrentDictionary<,>)] = SortedDictionary,
        [typeof(ImmutableDictionary<,>)] = SortedDictionary,
        [typeof(FrozenDictionary<,>)] = SortedDictionary,
        [typeof(HashSet<>)] = SortedSet,
        [typeof(ImmutableHashSet<>)] = SortedSet,
        [typeof(FrozenSet<>)] = SortedSet,
        [typeof(ConcurrentBag<>)] = "List",
    };

    /// <summary>Types of .NET whose private fields are just what their public members show.</summary>
    private static readonly Type[] Transparent =
    [
        typeof(KeyValuePair<,>), typeof(Complex), typeof(Point), typeof(PointF), typeof(Size), typeof(SizeF), typeof(Rectangle), typeof(RectangleF),
    ];

    private readonly ConcurrentDictionary<Type, Shape> _shapes = new();
    private readonly ConcurrentDictionary<Type, Shape> _unconverted = new();
    private readonly ConcurrentDictionary<Shape, bool> _keepable = new();

    public ApplicationTypes Types => types;

    public ValueUse Use => use;

    /// <summary>The types of .NET that are kept by their fields, and that <c>$type</c> may name.</summary>
    public static IEnumerable<Type> ByFields => Transparent;

    public static string WhyUnordered(Type type, string alternative) =>
        $"is a {TypeText.Of(type)}, whose order or content can differ between nodes; use {alternative}";

    public Shape Of(Type type) => _shapes.GetOrAdd(type, static (type, catalog) => catalog.Create(type), this);

    /// <summary>The shape that a type with a converter would have without it.</summary>
    public Shape WithoutConverter(Type type) => _unconverted.GetOrAdd(type, static (type, catalog) => catalog.CreatePlain(type), this);

    /// <summary>Whether nothing in a type is refused.</summary>
    public bool IsKeepable(Shape shape) => _keepable.GetOrAdd(shape, static (shape, catalog) => new TypeCheck(catalog, shape).Errors.Count == 0, this);

    /// <summary>The public type for which .NET has private subclasses, or null.</summary>
    private static Type? PublicFace(Type type)
    {
        Type? face = type;
        while (face is { IsVisible: false } && ApplicationTypes.IsOfFramework(face) && !TypeText.KindOf(face).IsVisible)
        {
            face = face.BaseType;
        }

        bool isKnown = face is not null && (face == typeof(IPAddress) || TypeText.KindOf(face) == typeof(FrozenSet<>) || TypeText.KindOf(face) == typeof(FrozenDictionary<,>));
        return face != type && isKnown ? face : null;
    }

    private static bool IsTransparent(Type type) =>
        Transparent.Contains(TypeText.KindOf(type)) || (type.IsAssignableTo(typeof(ITuple)) && type.IsVisible)
        || (TypeText.KindOf(type).IsVisible && !type.IsPrimitive && type.GetFields(Fields).All(static field => field.IsPublic || field.Name.StartsWith('<'))
            && (type.BaseType == typeof(object) || type.BaseType == typeof(ValueType)));

    private static bool HasFields(Type? type) => type is not null && (type.GetFields(Fields).Length > 0 || HasFields(type.BaseType));

    /// <summary>What to use in place of a type that cannot be kept.</summary>
    private static string Remedy(Type type) => type switch
    {
        _ when type == typeof(Random) => "pass random numbers in the command, or keep the state of a generator of your own as a number",
        _ when type.IsAssignableTo(typeof(Delegate)) => "keep an enum or a class that says what to do, or mark it [JsonIgnore] (an event: [field: JsonIgnore]) if the constructor sets it",
        _ when TypeText.KindOf(type) == typeof(LinkedListNode<>) => "keep the value or its key instead of the node",
        _ when type.IsDefined(typeof(InlineArrayAttribute)) => "use an array",
        _ when type.GetInterfaces().Any(static one => TypeText.KindOf(one) == typeof(IGrouping<,>) || TypeText.KindOf(one) == typeof(ILookup<,>)) =>
            "turn the groups into a dictionary of lists, or into records with a key and a list",
        _ when type.IsAssignableTo(typeof(IDictionary)) => $"copy it into a {SortedDictionary}",
        _ when type.IsAssignableTo(typeof(IEnumerable)) => "copy its elements into a List<T>, and declare the property as a list or as IEnumerable<T>",
        _ => "keep the text or the numbers that it is made of, give the property a [JsonConverter], or mark it [JsonIgnore] if the constructor sets it",
    };

    private static RefusedShape Refuse(Type type)
    {
        bool isLazy = type.IsAssignableTo(typeof(IEnumerable)) && (type.Name.StartsWith('<') || (type.Namespace == "System.Linq" && type.IsNested));
        return new RefusedShape(type, $"is a {(isLazy ? "lazy sequence" : TypeText.Of(type))}, which cannot be kept; {Remedy(type)}");
    }

    private Shape Create(Type type)
    {
        types.Reloads.Add(type);
        if ((Nullable.GetUnderlyingType(type) ?? PublicFace(type)) is { } plain)
        {
            return Of(plain);
        }

        return !type.IsEnum && !ApplicationTypes.IsOfFramework(type) && type.GetCustomAttributes<JsonConverterAttribute>(inherit: false).FirstOrDefault() is { } converter
            ? new ConvertedShape(type, converter, MessageJson.Options, this)
            : CreatePlain(type);
    }

    private Shape CreatePlain(Type type) => type switch
    {
        _ when Scalars.All.TryGetValue(type, out ScalarShape? scalar) => scalar,
        { IsEnum: true } => new EnumShape(type),
        { IsArray: true } => new ArrayShape(type, this),
        { IsPointer: true } or { IsFunctionPointer: true } => Refuse(type),
        _ when JsonValueShape.Fits(type) => new JsonValueShape(type),
        _ when type == typeof(object) => new InterfaceShape(type, typeof(JsonElement), this),
        _ when use == ValueUse.State && Unordered.TryGetValue(TypeText.KindOf(type), out string? other) => new RefusedShape(type, WhyUnordered(type, other)),
        { IsInterface: true } => new InterfaceShape(type, KnownCollections.UsualFor(type), this),
        _ when KnownCollections.Create(type, this) is { } collection => collection,
        _ when ApplicationTypes.IsOfFramework(type) => IsTransparent(type) && type.GetFields(Fields).Length > 0 ? new ObjectShape(type, null, null, this) : Refuse(type),
        _ when (type.Name.StartsWith('<') && !type.Name.Contains(">F", StringComparison.Ordinal)) || type.IsDefined(typeof(InlineArrayAttribute)) || type.IsDefined(typeof(UnsafeValueTypeAttribute)) => Refuse(type),
        _ => CreateObject(type),
    };

    private Shape CreateObject(Type type)
    {
        Type framework = type;
        while (!ApplicationTypes.IsOfFramework(framework))
        {
            framework = framework.BaseType!;
        }

        // A keyed collection finds its keys again in its elements.
        bool isKeyed = TypeText.KindOf(framework) == typeof(KeyedCollection<,>);
        Shape? inherited = HasFields(framework) ? Of(isKeyed ? framework.BaseType! : framework) : null;
        if (inherited is not (null or CollectionShape { IsMutable: true } or ObjectShape))
        {
            return type.IsAssignableTo(typeof(Delegate)) ? Refuse(type) : new RefusedShape(type, inherited.Refusal ?? Refuse(type).Refusal);
        }

        ObjectShape shape = new(type, inherited is ObjectShape ? null : framework, inherited as CollectionShape, this);
        if (isKeyed && !type.IsAbstract && !shape.Construction.RunsFirst)
        {
            return new RefusedShape(type, "is a KeyedCollection without a constructor that has no parameters; give it one");
        }

        // A collection of the application may index its elements in a hash table. Its own methods build that again.
        bool isIndexed = use == ValueUse.State && Array.Exists(shape.Members, static member => Unordered.ContainsKey(TypeText.KindOf(member.Type)))
            && Array.TrueForAll(shape.Members, static member => member.Type.IsAssignableTo(typeof(IEnumerable)) && member.Type != typeof(string));
        return (isIndexed ? KnownCollections.ByElements(type, this) : null) ?? shape;
    }
}
