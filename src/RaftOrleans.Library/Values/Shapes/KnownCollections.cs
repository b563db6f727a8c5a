using System.Collections;
using System.Collections.Concurrent;
using System.Collections.Frozen;
using System.Collections.Immutable;
using System.Collections.ObjectModel;
using System.Reflection;
using System.Runtime.InteropServices;

namespace RaftOrleans.Library;

/// <summary>The collections of .NET that can be kept.</summary>
internal static class KnownCollections
{
    private const BindingFlags Hidden = BindingFlags.Instance | BindingFlags.NonPublic;

    private static readonly Type[] OfOne =
    [
        typeof(List<>), typeof(LinkedList<>), typeof(SortedSet<>), typeof(HashSet<>), typeof(Queue<>), typeof(Stack<>), typeof(Collection<>),
        typeof(ObservableCollection<>), typeof(ConcurrentQueue<>), typeof(ConcurrentStack<>), typeof(ImmutableList<>), typeof(ImmutableQueue<>),
        typeof(ImmutableStack<>), typeof(ImmutableSortedSet<>), typeof(ImmutableHashSet<>), typeof(FrozenSet<>), typeof(ConcurrentBag<>),
        typeof(ImmutableArray<>), typeof(ReadOnlyCollection<>), typeof(ReadOnlySet<>), typeof(ReadOnlyMemory<>), typeof(Memory<>),
    ];

    private static readonly Type[] OfTwo =
    [
        typeof(SortedDictionary<,>), typeof(SortedList<,>), typeof(OrderedDictionary<,>), typeof(Dictionary<,>), typeof(ConcurrentDictionary<,>),
        typeof(ImmutableSortedDictionary<,>), typeof(ImmutableDictionary<,>), typeof(FrozenDictionary<,>), typeof(ReadOnlyDictionary<,>),
        typeof(PriorityQueue<,>),
    ];

    /// <summary>The class behind an interface that needs no <c>$type</c>.</summary>
    private static readonly Dictionary<Type, Type> Usual = new()
    {
        [typeof(IEnumerable<>)] = typeof(List<>),
        [typeof(ICollection<>)] = typeof(List<>),
        [typeof(IList<>)] = typeof(List<>),
        [typeof(IReadOnlyCollection<>)] = typeof(List<>),
        [typeof(IReadOnlyList<>)] = typeof(List<>),
        [typeof(ISet<>)] = typeof(HashSet<>),
        [typeof(IReadOnlySet<>)] = typeof(HashSet<>),
        [typeof(IDictionary<,>)] = typeof(Dictionary<,>),
        [typeof(IReadOnlyDictionary<,>)] = typeof(Dictionary<,>),
        [typeof(IImmutableList<>)] = typeof(ImmutableList<>),
        [typeof(IImmutableQueue<>)] = typeof(ImmutableQueue<>),
        [typeof(IImmutableStack<>)] = typeof(ImmutableStack<>),
        [typeof(IImmutableSet<>)] = typeof(ImmutableHashSet<>),
        [typeof(IImmutableDictionary<,>)] = typeof(ImmutableDictionary<,>),
    };

    /// <summary>Their generic definitions, and those of their interfaces.</summary>
    public static IEnumerable<Type> Kinds => OfOne.Concat(OfTwo).Concat(Usual.Keys);

    /// <summary>The class that a collection interface usually stands for; null for other types.</summary>
    public static Type? UsualFor(Type contract) => Usual.GetValueOrDefault(TypeText.KindOf(contract))?.MakeGenericType(contract.GenericTypeArguments);

    /// <summary>The same for generic definitions.</summary>
    public static Type? UsualKindFor(Type contract) => Usual.GetValueOrDefault(contract);

    /// <summary>The shape of a known collection, or null.</summary>
    public static Shape? Create(Type type, ShapeCatalog catalog)
    {
        Type kind = TypeText.KindOf(type);
        return (OfOne.Contains(kind) ? nameof(One) : OfTwo.Contains(kind) ? nameof(Two) : null) is { } factory
            ? Call(factory, type.GenericTypeArguments, type, catalog)
            : null;
    }

    /// <summary>The shape of any class that has a constructor without parameters and is an <see cref="ICollection{T}"/>, by its elements.</summary>
    public static Shape? ByElements(Type type, ShapeCatalog catalog) =>
        type.GetConstructor([]) is not null && type.GetInterfaces().FirstOrDefault(static one => TypeText.KindOf(one) == typeof(ICollection<>)) is { } contract
            ? Call(nameof(Custom), contract.GenericTypeArguments, type, catalog)
            : null;

    private static Shape Call(string factory, Type[] arguments, Type type, ShapeCatalog catalog) =>
        typeof(KnownCollections).GetMethod(factory, BindingFlags.Static | BindingFlags.NonPublic)!.MakeGenericMethod(arguments)
            .CreateDelegate<Func<Type, ShapeCatalog, Shape>>()(type, catalog);

    private static ViewShape Custom<T>(Type type, ShapeCatalog catalog) => new(
        type,
        typeof(List<T>),
        static collection => ((IEnumerable<T>)collection).ToList(),
        elements =>
        {
            ICollection<T> collection = (ICollection<T>)Activator.CreateInstance(type)!;
            ((List<T>)elements!).ForEach(collection.Add);
            return collection;
        },
        catalog);

    private static Shape One<T>(Type type, ShapeCatalog catalog)
    {
        return true switch
        {
            _ when Is<Queue<T>>() => Mutable(static (queue, all) => all.ForEach(((Queue<T>)queue).Enqueue)),
            _ when Is<ConcurrentQueue<T>>() => Mutable(static (queue, all) => all.ForEach(((ConcurrentQueue<T>)queue).Enqueue)),
            _ when Is<Stack<T>>() => Mutable(static (stack, all) => Reversed(all).ForEach(((Stack<T>)stack).Push)),
            _ when Is<ConcurrentStack<T>>() => Mutable(static (stack, all) => Reversed(all).ForEach(((ConcurrentStack<T>)stack).Push)),

            // The overrides and events of a collection have seen these elements before.
            _ when Is<Collection<T>>() || Is<ObservableCollection<T>>() =>
                Mutable(static (outer, all) => all.ForEach(((IList<T>)typeof(Collection<T>).GetProperty("Items", Hidden)!.GetValue(outer)!).Add)),
            _ when Is<ImmutableList<T>>() => Built(static (all, _) => ImmutableList.CreateRange(all)),
            _ when Is<ImmutableQueue<T>>() => Built(static (all, _) => ImmutableQueue.CreateRange(all)),
            _ when Is<ImmutableStack<T>>() => Built(static (all, _) => ImmutableStack.CreateRange(Reversed(all))),
            _ when Is<ImmutableSortedSet<T>>() => Built(static (all, comparer) => all.ToImmutableSortedSet((IComparer<T>?)comparer)),
            _ when Is<ImmutableHashSet<T>>() => Built(static (all, comparer) => all.ToImmutableHashSet((IEqualityComparer<T>?)comparer), inHashOrder: true),
            _ when Is<FrozenSet<T>>() => Built(static (all, comparer) => all.ToFrozenSet((IEqualityComparer<T>?)comparer), inHashOrder: true),
            _ when Is<ConcurrentBag<T>>() => Built(static (all, _) => new ConcurrentBag<T>(all), inHashOrder: true),
            _ when Is<ImmutableArray<T>>() => View<T[]>(
                static array => ImmutableCollectionsMarshal.AsArray((ImmutableArray<T>)array),
                static array => array is [] ? ImmutableArray<T>.Empty : ImmutableCollectionsMarshal.AsImmutableArray(array)),
            _ when Is<ReadOnlyMemory<T>>() => View<T[]>(static memory => ((ReadOnlyMemory<T>)memory).ToArray(), static array => new ReadOnlyMemory<T>(array)),
            _ when Is<Memory<T>>() => View<T[]>(static memory => ((Memory<T>)memory).ToArray(), static array => new Memory<T>(array)),
            _ when Is<ReadOnlyCollection<T>>() => ReadOnly(type, "Items", catalog),
            _ when Is<ReadOnlySet<T>>() => ReadOnly(type, "Set", catalog),
            _ => Mutable(static (collection, all) => all.ForEach(((ICollection<T>)collection).Add)),
        };

        bool Is<TCollection>() => type == typeof(TCollection);

        Shape Mutable(Action<object, List<T>> add) => new SequenceShape<T>(type, catalog) { Add = add };

        Shape Built(Func<List<T>, object?, object> build, bool inHashOrder = false) =>
            new SequenceShape<T>(type, catalog) { Build = build, IsInHashOrder = inHashOrder };

        Shape View<TViewed>(Func<object, object?> unwrap, Func<TViewed?, object> wrap) =>
            new ViewShape(type, typeof(TViewed), unwrap, viewed => wrap((TViewed?)viewed), catalog);
    }

    private static Shape Two<TKey, TValue>(Type type, ShapeCatalog catalog)
        where TKey : notnull
    {
        return true switch
        {
            // Enqueued in the order of the heap, no element moves. So elements of equal priority leave in the same order as before.
            _ when Is<PriorityQueue<TKey, TValue>>() => new SequenceShape<(TKey, TValue)>(type, catalog)
            {
                Enumerate = static queue => ((PriorityQueue<TKey, TValue>)queue).UnorderedItems,
                Add = static (queue, all) => all.ForEach(pair => ((PriorityQueue<TKey, TValue>)queue).Enqueue(pair.Item1, pair.Item2)),
            },
            _ when Is<ReadOnlyDictionary<TKey, TValue>>() => ReadOnly(type, "Dictionary", catalog),
            _ when Is<ImmutableSortedDictionary<TKey, TValue>>() => new MapShape<TKey, TValue>(type, catalog)
            {
                Enumerate = static map => ((ImmutableSortedDictionary<TKey, TValue>)map).ValueComparer == EqualityComparer<TValue>.Default
                    ? (ImmutableSortedDictionary<TKey, TValue>)map
                    : throw new ValueException("has a comparer for its values; use the default one"),
                Build = static (all, comparer) => ImmutableSortedDictionary.Create<TKey, TValue>((IComparer<TKey>?)comparer).SetItems(all),
            },
            _ when Is<ImmutableDictionary<TKey, TValue>>() =>
                InHashOrder(static (all, comparer) => ImmutableDictionary.Create<TKey, TValue>(comparer).SetItems(all)),
            _ when Is<FrozenDictionary<TKey, TValue>>() => InHashOrder(static (all, comparer) => all.ToFrozenDictionary(comparer)),
            _ => new MapShape<TKey, TValue>(type, catalog)
            {
                Add = static (map, all) => all.ForEach(pair => ((IDictionary<TKey, TValue>)map)[pair.Key] = pair.Value),
                IsInHashOrder = Is<ConcurrentDictionary<TKey, TValue>>(),
            },
        };

        bool Is<TCollection>() => type == typeof(TCollection);

        Shape InHashOrder(Func<List<KeyValuePair<TKey, TValue>>, IEqualityComparer<TKey>?, IEnumerable> build) =>
            new MapShape<TKey, TValue>(type, catalog) { Build = (all, comparer) => build(all, (IEqualityComparer<TKey>?)comparer), IsInHashOrder = true };
    }

    /// <summary>A read-only wrapper shows what it wraps to derived classes, by a protected property.</summary>
    private static ViewShape ReadOnly(Type type, string property, ShapeCatalog catalog)
    {
        PropertyInfo wrapped = type.GetProperty(property, Hidden)!;
        return new ViewShape(type, wrapped.PropertyType, wrapped.GetValue, inner => Activator.CreateInstance(type, inner)!, catalog);
    }

    private static List<T> Reversed<T>(List<T> elements) => [.. Enumerable.Reverse(elements)];
}
