using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;

namespace RaftOrleans.Library;

/// <summary>Describes the types of a build as a <see cref="StoredContract"/>. Every process of that build gets the same one.</summary>
internal sealed class ContractBuilder
{
    /// <summary>Generic types can expand without end.</summary>
    private const int MaxNameLength = 500;

    private readonly ApplicationTypes _types;
    private readonly Dictionary<Type, string> _names = [];
    private readonly HashSet<string> _taken = [];
    private readonly HashSet<Type> _genericSubtypes = [];
    private readonly Queue<(string Name, Type Type, Shape? Converted, string? Place)> _open = [];

    public ContractBuilder(ValueJson values, string machine, IEnumerable<(string Name, Type Type)> commands, IEnumerable<Type> queries)
    {
        _types = values.State.Types;
        string state = Note(_types.State);
        Dictionary<string, TypeForm> forms = DescribeNoted(values.State);
        Dictionary<string, FormPart> parts = commands.ToDictionary(static one => one.Name, one => new FormPart(TypeText.Of(one.Type)) { Type = Note(one.Type) });
        Dictionary<string, TypeForm> differing = [];
        foreach ((string name, TypeForm form) in DescribeNoted(values.Messages))
        {
            if (!forms.TryAdd(name, form) && JsonSerializer.Serialize(form, MessageJson.Options) != JsonSerializer.Serialize(forms[name], MessageJson.Options))
            {
                differing[name] = form;
            }
        }

        Contract = new StoredContract(machine, state, parts, forms, differing);

        // No query is stored, but users type them too.
        foreach (Type type in queries.Concat(_types.Known))
        {
            Note(type);
        }

        string? stored = OpenPlace;
        DescribeNoted(values.Messages);
        OpenPlace = _types.Known is [] ? stored : null;
    }

    public StoredContract Contract { get; }

    /// <summary>A stored member that can hold any class, if the application declares none; otherwise null.</summary>
    public string? OpenPlace { get; private set; }

    /// <summary>Whether the state or a message declares a type, or it consists of such types and those of .NET.</summary>
    public bool Has(Type type) => _names.ContainsKey(type) || (type.GetElementType() is { } element
        ? Has(element)
        : (ApplicationTypes.IsOfFramework(type) || _genericSubtypes.Contains(TypeText.KindOf(type))) && type.GenericTypeArguments.All(Has));

    /// <returns>Null if the contract does not have the type.</returns>
    public InterfacePlace? PlaceOf(Member member, Type declared) =>
        _names.TryGetValue(declared, out string? name) ? new InterfacePlace(CodeOf(member), name) : null;

    private static string CodeOf(Member member) => $"{TypeText.Of(member.DeclaringType)}.{member.CodeName}";

    private static Dictionary<string, FormPart>? Sorted(IEnumerable<(string Name, FormPart Part)> parts) =>
        parts.DistinctBy(static one => one.Name).OrderBy(static one => one.Name, StringComparer.Ordinal).ToDictionary() is { Count: > 0 } all ? all : null;

    private static string[]? PrioritiesOf(Type type, ShapeCatalog catalog) =>
        TypeText.KindOf(type) == typeof(PriorityQueue<,>) && catalog.Of(type.GenericTypeArguments[1]) is EnumShape choice
            ? [.. choice.CodeNames.OrderBy(name => Enum.Parse(choice.Type, name.Value)).Select(static name => name.Key)]
            : null;

    /// <summary>What only a new object shows of a member: the collection or the lock that it begins with, and whether its value is computed.</summary>
    private static (object? Initial, bool IsComputed) Sample(ObjectShape owner, Member member)
    {
        try
        {
            return (member.Shape is InterfaceShape or { Collection.ComparerProperty: not null } ? member.Initial : null, owner.WouldInvent(member));
        }
        catch (Exception failure) when (failure is not OutOfMemoryException)
        {
            // A derived class that no handler uses may be impossible to create.
            return (null, true);
        }
    }

    /// <summary>The name by which the contract refers to a type.</summary>
    private string NameOf(Type type)
    {
        if (!_names.TryGetValue(type, out string? name))
        {
            name = Nullable.GetUnderlyingType(type) is { } plain ? $"{NameOf(plain)}?"
                : type.GetElementType() is { } element && type.IsArray ? $"{NameOf(element)}[{new string(',', type.GetArrayRank() - 1)}]"
                : type.IsGenericType ? $"{TypeText.Of(type)}<{string.Join(", ", type.GenericTypeArguments.Select(NameOf))}>"
                : type.Name;
            name = _taken.Contains(name) ? $"{type.DeclaringType?.Name ?? type.Namespace}.{name}" : name;
            while (!_taken.Add(name))
            {
                name += "'";
            }

            _names[type] = name;
        }

        return name;
    }

    /// <summary>Names a type, and keeps it for <see cref="DescribeNoted"/>.</summary>
    /// <param name="place">The member that holds values of the type.</param>
    /// <param name="converted">The shape of that member if it has a converter.</param>
    private string Note(Type type, string? place = null, ConvertedShape? converted = null)
    {
        string name = converted is null ? NameOf(type) : $"[{converted.Converter}] {NameOf(type)}";
        _open.Enqueue((name, type, converted, place));
        return name;
    }

    private Dictionary<string, TypeForm> DescribeNoted(ShapeCatalog catalog)
    {
        Dictionary<string, TypeForm> forms = [];
        while (_open.TryDequeue(out (string Name, Type Type, Shape? Converted, string? Place) next))
        {
            if (!forms.ContainsKey(next.Name) && next.Name.Length <= MaxNameLength)
            {
                Shape shape = next.Converted ?? catalog.Of(next.Type);
                Type plain = Nullable.GetUnderlyingType(next.Type) ?? next.Type;
                forms[next.Name] = Describe(shape, catalog, next.Place) with
                {
                    IsNeverNull = !shape.HoldsNull(next.Type),
                    Removed = RemovedPropertiesAttribute.NamesOf(plain) is [_, ..] removed ? removed : null,
                };
            }

            OpenPlace ??= forms.GetValueOrDefault(next.Name)?.Kind == TypeForm.Open ? next.Place : null;
        }

        return forms;
    }

    private TypeForm Describe(Shape shape, ShapeCatalog catalog, string? place) => shape switch
    {
        RefusedShape => new(TypeForm.Unsupported),
        ViewShape view => Describe(view.Elements.Single(), catalog, place),
        EnumShape choice => new(TypeForm.Enum) { Values = Sorted(choice.CodeNames.Select(one => (one.Key, new FormPart($"{choice.Type.Name}.{one.Value}")))) },
        ScalarShape => new(shape.Type.IsArray || shape.Type.IsGenericType ? "bytes" : shape.Type.Name),
        JsonValueShape => new("json"),
        ConvertedShape { Converter: "JsonStringEnumConverter" } when catalog.Of(shape.Type) is EnumShape choice => Describe(choice, catalog, place),
        ConvertedShape converted => new($"{(catalog.Of(shape.Type) is ScalarShape scalar and not EnumShape ? scalar.Type.Name : "value")} by {converted.Converter}"),
        ArrayShape => new(shape.Type.IsSZArray ? "list" : $"array of rank {shape.Type.GetArrayRank()}") { Elements = [Note(shape.Type.GetElementType()!, place)] },
        CollectionShape => DescribeCollection(shape.Type, place) with { Priorities = PrioritiesOf(shape.Type, catalog) },
        InterfaceShape when KnownCollections.UsualFor(shape.Type) is not null => DescribeCollection(shape.Type, place),
        InterfaceShape when ApplicationTypes.IsOfFramework(shape.Type) => new(TypeForm.Open) { Values = Sorted(Subtypes(shape.Type, _types.Known)) },
        ObjectShape { Type.IsAbstract: false } concrete => DescribeObject(concrete, place),
        _ => new(TypeForm.Abstract) { Values = Sorted(Subtypes(shape.Type, _types.DerivedFrom(shape.Type))) },
    };

    private TypeForm DescribeCollection(Type type, string? place) =>
        new(CollectionKinds.Of(type)) { Elements = [.. type.GenericTypeArguments.Select(argument => Note(argument, place))] };

    private TypeForm DescribeObject(ObjectShape shape, string? place)
    {
        TypeForm? inherited = shape.Collection is { } collection ? DescribeCollection(collection.Type, place) : null;
        bool hasSubtypes = shape.HasSubtypes && !ApplicationTypes.IsOfFramework(shape.Type);
        return new(inherited is null ? TypeForm.Class : $"{TypeForm.Class} and {inherited.Kind}")
        {
            Elements = inherited?.Elements,
            Members = Sorted(shape.Written.Select(member => (member.Name, DescribeMember(shape, member)))),
            Values = Sorted(shape.Statics.Names.Select(static name => (name, new FormPart(name)))
                .Concat(Subtypes(shape.Type, hasSubtypes ? _types.DerivedFrom(shape.Type) : []))),
        };
    }

    private FormPart DescribeMember(ObjectShape owner, Member member)
    {
        string code = CodeOf(member);
        (object? initial, bool isComputed) = Sample(owner, member);
        bool isLock = member.IsReadOnly && initial?.GetType() == typeof(object);
        return new FormPart(code)
        {
            Type = Note(member.Type, isLock ? null : code, member.Shape as ConvertedShape),
            Comparer = initial is null ? null : ComparerOf(initial, owner.Catalog),
            Holds = CollectionKinds.Behind(member, initial),
            TupleNames = member.Field?.GetCustomAttribute<TupleElementNamesAttribute>()?.TransformNames.ToArray(),
            IsComputed = isComputed,
        };
    }

    private string? ComparerOf(object initial, ShapeCatalog catalog) =>
        catalog.Of(initial.GetType()).Collection is { ComparerProperty: { } property, Compared: { } compared } collection && property.GetValue(initial) is { } comparer
            ? Comparers.NameInContract(comparer, compared, collection.IsSorted)
                ?? (Comparers.DelegateOf(comparer) is null ? MessageNames.Of(comparer.GetType()) : _types.StaticsOf(comparer.GetType()).NameOf(comparer) ?? "a lambda")
            : null;

    /// <summary>The types that can stand in a place, by their <c>$type</c>.</summary>
    private List<(string Name, FormPart Part)> Subtypes(Type declared, IEnumerable<Type> types)
    {
        List<(string, FormPart)> named = [];
        foreach (Type type in types.OrderBy(static type => type.ToString(), StringComparer.Ordinal))
        {
            if (type.IsGenericTypeDefinition)
            {
                _genericSubtypes.Add(type);
            }
            else if (type.IsAssignableTo(declared) && _types.NameOf(type, declared) is { } name)
            {
                named.Add((name, new FormPart(TypeText.Of(type)) { Type = Note(type) }));
            }
        }

        return named;
    }
}
