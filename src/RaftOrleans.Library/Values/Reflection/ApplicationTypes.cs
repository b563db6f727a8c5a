using System.Collections.Concurrent;
using System.Globalization;
using System.Reflection;
using System.Runtime.Serialization;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;

namespace RaftOrleans.Library;

/// <summary>The types that the handlers of one state can create, and their names in <c>$type</c>.</summary>
/// <remarks>
/// They are those in the assemblies of the state and its messages, and in all that these refer to. That is the same set in every process of one
/// version, whatever else it has loaded. A reader creates no other type.
/// </remarks>
internal sealed class ApplicationTypes
{
    /// <summary>An array of the element type of the declared collection.</summary>
    private const string ArrayOfDeclared = "Array";

    /// <summary>Ends the name of a generic type with the arguments of the declared type.</summary>
    private const string SameArguments = "<>";

    private static readonly string[] Libraries = ["System", "Microsoft", "Orleans", "RaftOrleans", "netstandard", "mscorlib"];

    private readonly Lazy<Type[]> _all;
    private readonly Lazy<ILookup<string, Type>> _byName;
    private readonly Lazy<FieldInfo[]> _statics;
    private readonly ConcurrentDictionary<(Type Type, Type Declared), string?> _names = new();
    private readonly ConcurrentDictionary<(string Name, Type Declared), Type> _found = new();
    private readonly ConcurrentDictionary<Type, StaticObjects> _staticObjects = new();

    public ApplicationTypes(Type state)
    {
        State = state;
        Known =
        [
            .. state.GetInterfaces().SelectMany(static handler => handler.GenericTypeArguments).Append(state)
                .SelectMany(static type => type.GetCustomAttributes<KnownTypeAttribute>(inherit: true)).Select(static known => known.Type).OfType<Type>()
                .Where(static type => !type.ContainsGenericParameters).Distinct(),
        ];
        _all = new(() => [.. AssembliesOf(state).SelectMany(TypesOf).Where(static type => !type.Name.StartsWith('<'))], LazyThreadSafetyMode.PublicationOnly);
        _byName = new(
            () => _all.Value.Concat(Framework()).SelectMany(static type => new[] { MessageNames.Of(type), type.FullName! }.Distinct(), static (type, name) => (type, name))
                .ToLookup(static one => one.name.Split('`')[0], static one => one.type),
            LazyThreadSafetyMode.PublicationOnly);
        _statics = new(() => [.. _all.Value.Where(static type => !type.ContainsGenericParameters).SelectMany(StaticFieldsOf)], LazyThreadSafetyMode.PublicationOnly);
    }

    public Type State { get; }

    /// <summary>Watches each type that has a shape.</summary>
    public ReloadWatch Reloads { get; } = new();

    /// <summary>The types that the state or a message declares by <see cref="KnownTypeAttribute"/>. They win over others of the same name.</summary>
    public Type[] Known { get; }

    /// <summary>Whether a type is a part of .NET.</summary>
    public static bool IsOfFramework(Type type) => type.Assembly == typeof(object).Assembly || type.Assembly.FullName!.StartsWith("System.", StringComparison.Ordinal);

    /// <summary>Whether a name stands for one class, and is made of no further names.</summary>
    public static bool IsPlain(string name) => name.Replace(SameArguments, "", StringComparison.Ordinal).AsSpan().IndexOfAny('<', '[') < 0;

    /// <summary>Loads the assemblies now. In a large application that takes longer than a node may be silent.</summary>
    public void Scan() => _ = (_byName.Value, _statics.Value);

    /// <summary>The classes that can stand in the place of a type. A generic one whose arguments the place leaves open is given as its definition.</summary>
    public IEnumerable<Type> DerivedFrom(Type declared) => _all.Value.Concat(Listed(declared).Select(static listed => listed.DerivedType))
        .Where(type => !type.IsAbstract && type != declared)
        .Select(type => type.IsGenericTypeDefinition && Ancestors(type).Contains(TypeText.KindOf(declared))
            ? Close(type, declared.GenericTypeArguments) is { } closed && closed.IsAssignableTo(declared) ? closed : type
            : type.IsAssignableTo(declared) ? type : null)
        .OfType<Type>().Where(type => type != declared).Distinct();

    /// <summary>The name by which <see cref="Find(string, Type)"/> finds a type in the place of another; null if it has none.</summary>
    public string? NameOf(Type type, Type declared) => _names.GetOrAdd(
        (type, declared),
        key => new[] { Listed(key.Declared).Where(listed => listed.DerivedType == key.Type).Select(NameOf).FirstOrDefault(), Spell(key.Type, key.Declared, isFull: false), Spell(key.Type, key.Declared, isFull: true) }
            .FirstOrDefault(name => name is not null && Find(name, key.Declared) == key.Type));

    /// <summary>The one type with a name that can stand in a place, or null.</summary>
    public Type? Find(string name, Type declared)
    {
        if (_found.TryGetValue((name, declared), out Type? known))
        {
            return known;
        }

        Type[] fitting = [.. Listed(declared).Where(listed => NameOf(listed) == name).Select(static listed => listed.DerivedType).Take(1)];
        fitting = fitting.Length > 0 ? fitting : FindAll(name, declared);
        return fitting is [Type type] ? _found[(name, declared)] = type : null;
    }

    /// <summary>The types that a name, or that of one of its elements, cannot tell apart; null if there are none.</summary>
    public Type[]? FindNamesakes(string name, Type declared) =>
        name.Split('<', '>', ';', '[', ']').Where(part => part != name).Select(part => FindAll(part, typeof(object))).Prepend(FindAll(name, declared))
            .FirstOrDefault(static types => types.Length > 1);

    /// <summary>Whether a name is that of a collection of .NET with the elements of its place.</summary>
    public static bool NamesCollection(string name) => name == ArrayOfDeclared || KnownCollections.Kinds.Any(kind => name == TypeText.Of(kind) + SameArguments);

    /// <summary>The objects of a class that static read-only fields hold.</summary>
    public StaticObjects StaticsOf(Type type) => _staticObjects.GetOrAdd(
        type,
        type => new StaticObjects(
            type,
            _statics.Value.Concat(Lineage(type).Where(static one => one.IsGenericType && !IsOfFramework(one)).SelectMany(StaticFieldsOf))
                .Where(field => field.FieldType != typeof(object) && field.FieldType.IsAssignableFrom(type))));

    /// <summary>The static field of the state or of a member's class that holds a plain <see cref="object"/>, or null.</summary>
    public string? NameOfSentinel(object value, Type? owner) => _statics.Value
        .Where(field => field.FieldType == typeof(object) && (field.DeclaringType == State || field.DeclaringType == owner) && StaticObjects.ValueOf(field) == value)
        .Select(StaticObjects.NameOf).FirstOrDefault();

    /// <summary>The static fields with a name from <see cref="StaticObjects"/>.</summary>
    public IEnumerable<FieldInfo> FindStatics(string name) => _statics.Value.Where(field => StaticObjects.NameOf(field) == name);

    private static IEnumerable<JsonDerivedTypeAttribute> Listed(Type declared) => declared.GetCustomAttributes<JsonDerivedTypeAttribute>(inherit: false);

    private static string? NameOf(JsonDerivedTypeAttribute listed) =>
        listed.TypeDiscriminator is { } name ? Convert.ToString(name, CultureInfo.InvariantCulture) : null;

    private static IEnumerable<Type> Lineage(Type? type) => type is null ? [] : Lineage(type.BaseType).Prepend(type);

    private static IEnumerable<Type> Ancestors(Type type) => Lineage(type).Concat(type.GetInterfaces()).Select(TypeText.KindOf);

    private static IEnumerable<Type> Framework() => Scalars.All.Keys.Where(static type => !type.IsArray).Select(TypeText.KindOf)
        .Concat(KnownCollections.Kinds).Concat(ShapeCatalog.ByFields)
        .Concat([typeof(object), typeof(Nullable<>), typeof(JsonElement), typeof(JsonObject), typeof(JsonArray), typeof(DayOfWeek)])
        .Concat(Enumerable.Range(1, 8).SelectMany(static count => new[] { $"System.ValueTuple`{count}", $"System.Tuple`{count}" }).Select(static name => Type.GetType(name)!))
        .Distinct();

    private static string Spell(Type type, Type? declared, bool isFull)
    {
        if (type.GetElementType() is { } element)
        {
            return type.IsSZArray && declared?.GenericTypeArguments is [var same] && same == element
                ? ArrayOfDeclared
                : $"{Spell(element, null, isFull)}[{new string(',', type.GetArrayRank() - 1)}]";
        }

        Type kind = TypeText.KindOf(type);
        string name = (isFull ? kind.FullName! : MessageNames.Of(kind)).Split('`')[0];
        return !type.IsGenericType ? name
            : declared is not null && type.GenericTypeArguments.SequenceEqual(declared.GenericTypeArguments) ? name + SameArguments
            : $"{name}<{string.Join(';', type.GenericTypeArguments.Select(argument => Spell(argument, null, isFull)))}>";
    }

    private static Type? Close(Type kind, Type[] arguments)
    {
        try
        {
            return kind.IsGenericTypeDefinition ? kind.MakeGenericType(arguments) : null;
        }
        catch (ArgumentException)
        {
            return null;
        }
    }

    private static IEnumerable<string> SplitArguments(string list)
    {
        int start = 0;
        for (int at = 0, depth = 0; at < list.Length; at++)
        {
            depth += list[at] switch { '<' => 1, '>' => -1, _ => 0 };
            if (depth == 0 && list[at] == ';')
            {
                yield return list[start..at];
                start = at + 1;
            }
        }

        yield return list[start..];
    }

    private static HashSet<Assembly> AssembliesOf(Type state)
    {
        HashSet<Assembly> all = [.. state.GetInterfaces().Append(state).SelectMany(WithArguments).Where(static type => !IsOfFramework(type)).Select(static type => type.Assembly)];
        all.ExceptWith([typeof(ApplicationTypes).Assembly, typeof(LabException).Assembly]);
        for (Queue<Assembly> open = new(all); open.TryDequeue(out Assembly? assembly);)
        {
            foreach (AssemblyName name in assembly.GetReferencedAssemblies().Where(static name => !Libraries.Contains(name.Name!.Split('.')[0])))
            {
                if (TryLoad(name) is { } referenced && all.Add(referenced))
                {
                    open.Enqueue(referenced);
                }
            }
        }

        return all;

        static IEnumerable<Type> WithArguments(Type type) => type.GenericTypeArguments.SelectMany(WithArguments).Append(type);
    }

    private static Assembly? TryLoad(AssemblyName name)
    {
        try
        {
            return Assembly.Load(name);
        }
        catch (Exception missing) when (missing is IOException or BadImageFormatException)
        {
            // Libraries refer to assemblies that only some of their users need.
            return null;
        }
    }

    private static IEnumerable<Type> TypesOf(Assembly assembly)
    {
        try
        {
            return assembly.GetTypes();
        }
        catch (ReflectionTypeLoadException partly)
        {
            return partly.Types.OfType<Type>();
        }
    }

    private static FieldInfo[] StaticFieldsOf(Type type)
    {
        try
        {
            return [.. type.GetFields(BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic).Where(static field => field.IsInitOnly && !field.FieldType.IsValueType)];
        }
        catch (Exception missing) when (missing is IOException or TypeLoadException)
        {
            return [];
        }
    }

    private Type[] FindAll(string name, Type declared) => [.. Parse(name, declared).Where(type => type.IsAssignableTo(declared)).Distinct()];

    /// <summary>All types that a name can mean.</summary>
    private IEnumerable<Type> Parse(string name, Type? declared)
    {
        int bracket = name.EndsWith(']') ? name.LastIndexOf('[') : name.EndsWith('>') ? name.IndexOf('<', StringComparison.Ordinal) : -1;
        if (bracket < 0)
        {
            Type[] named = [.. _byName.Value[name].Where(type => !type.IsGenericTypeDefinition && declared?.IsAssignableFrom(type) != false)];
            return name == ArrayOfDeclared && declared?.GenericTypeArguments is [var element] ? [element.MakeArrayType()]
                : Array.Exists(named, Known.Contains) ? named.Intersect(Known)
                : named;
        }

        if (name.EndsWith(']'))
        {
            int rank = name.Length - bracket - 1;
            return Parse(name[..bracket], null).Select(element => rank == 1 ? element.MakeArrayType() : element.MakeArrayType(rank));
        }

        Type?[] arguments = name.AsSpan(bracket).SequenceEqual(SameArguments)
            ? [.. declared?.GenericTypeArguments ?? []]
            : [.. SplitArguments(name[(bracket + 1)..^1]).Select(argument => Parse(argument, null).ToArray() is [var one] ? one : null)];
        return arguments.Contains(null) ? [] : _byName.Value[name[..bracket]].Select(kind => Close(kind, arguments!)).OfType<Type>();
    }
}
