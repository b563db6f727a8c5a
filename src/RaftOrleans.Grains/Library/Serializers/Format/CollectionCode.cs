using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Reflection;
using Entry = (object? Key, object? Value);

namespace RaftOrleans.Grains;

/// <summary>Takes one class of collection apart, and puts it together. Only the entries of a dictionary have a key.</summary>
/// <param name="Refill">Replaces the content of a collection. Null if it cannot change.</param>
/// <param name="Build">Makes one that cannot change, with a comparer or null.</param>
internal sealed record CollectionCode(
    Func<object, IEnumerable<Entry>> EntriesOf, Action<object, List<Entry>>? Refill, Func<List<Entry>, object?, object>? Build)
{
    /// <param name="arguments">The type of the items, or those of the keys and the values.</param>
    public static CollectionCode For(Type type, params Type[] arguments) => typeof(CollectionCode)
        .GetMethod(arguments.Length == 1 ? nameof(OfItems) : nameof(OfPairs), BindingFlags.Static | BindingFlags.NonPublic)!
        .MakeGenericMethod(arguments).CreateDelegate<Func<Type, CollectionCode>>()(type);

    private static CollectionCode OfItems<T>(Type type)
    {
        Func<List<T>, object?, object>? build = true switch
        {
            _ when type.IsArray => static (all, _) => all.ToArray(),
            _ when Is<ImmutableArray<T>>() => static (all, _) => all.ToImmutableArray(),
            _ when Is<ImmutableList<T>>() => static (all, _) => all.ToImmutableList(),
            _ when Is<ImmutableQueue<T>>() => static (all, _) => ImmutableQueue.CreateRange(all),
            _ when Is<ImmutableStack<T>>() => static (all, _) => ImmutableStack.CreateRange(Enumerable.Reverse(all)),
            _ when Is<ImmutableHashSet<T>>() => static (all, comparer) => all.ToImmutableHashSet((IEqualityComparer<T>?)comparer),
            _ when Is<ImmutableSortedSet<T>>() => static (all, comparer) => all.ToImmutableSortedSet((IComparer<T>?)comparer),
            _ => Around<T, List<T>>(type, static (all, _) => all)
                ?? Around<T, HashSet<T>>(type, static (all, comparer) => new(all, (IEqualityComparer<T>?)comparer)),
        };
        Action<object, List<T>>? refill = true switch
        {
            _ when Is<Queue<T>>() => Refills<Queue<T>, T>(static all => all.Clear(), static (all, item) => all.Enqueue(item)),
            _ when Is<ConcurrentQueue<T>>() =>
                Refills<ConcurrentQueue<T>, T>(static all => all.Clear(), static (all, item) => all.Enqueue(item)),
            _ when Is<ConcurrentBag<T>>() => Refills<ConcurrentBag<T>, T>(static all => all.Clear(), static (all, item) => all.Add(item)),
            _ when Is<Stack<T>>() => TopLast(Refills<Stack<T>, T>(static all => all.Clear(), static (all, item) => all.Push(item))),
            _ when Is<ConcurrentStack<T>>() =>
                TopLast(Refills<ConcurrentStack<T>, T>(static all => all.Clear(), static (all, item) => all.Push(item))),
            _ => null,
        };
        return Of(type, static item => (null, item), static entry => (T)entry.Value!, refill, build);

        bool Is<TCollection>() => type.IsAssignableTo(typeof(TCollection));

        static Action<object, List<T>> TopLast(Action<object, List<T>> push) => (stack, all) => push(stack, [.. Enumerable.Reverse(all)]);
    }

    private static CollectionCode OfPairs<TKey, TValue>(Type type)
        where TKey : notnull
    {
        Func<List<KeyValuePair<TKey, TValue>>, object?, object>? build = true switch
        {
            _ when type == typeof(ImmutableDictionary<TKey, TValue>) =>
                static (all, comparer) => all.ToImmutableDictionary((IEqualityComparer<TKey>?)comparer),
            _ when type == typeof(ImmutableSortedDictionary<TKey, TValue>) =>
                static (all, comparer) => all.ToImmutableSortedDictionary((IComparer<TKey>?)comparer),
            _ => Around<KeyValuePair<TKey, TValue>, Dictionary<TKey, TValue>>(
                type, static (all, comparer) => new(all, (IEqualityComparer<TKey>?)comparer)),
        };
        return Of(type, static pair => (pair.Key, pair.Value), static entry => new((TKey)entry.Key!, (TValue)entry.Value!), null, build);
    }

    private static CollectionCode Of<T>(
        Type type, Func<T, Entry> split, Converter<Entry, T> join, Action<object, List<T>>? refill, Func<List<T>, object?, object>? build)
    {
        if (refill is null && build is null && type.IsClass && type.IsAssignableTo(typeof(ICollection<T>)))
        {
            refill = Refills<ICollection<T>, T>(static all => all.Clear(), static (all, item) => all.Add(item));
        }

        return new CollectionCode(
            collection => ((IEnumerable<T>)collection).Select(split),
            refill is null ? null : (collection, entries) => refill(collection, entries.ConvertAll(join)),
            refill is not null || build is null ? null : (entries, comparer) => build(entries.ConvertAll(join), comparer));
    }

    private static Action<object, List<T>> Refills<TCollection, T>(
        Action<TCollection> clear, Action<TCollection, T> add) => (collection, all) =>
    {
        clear((TCollection)collection);
        all.ForEach(item => add((TCollection)collection, item));
    };

    /// <summary>For a class that gets its items by its constructor, such as a read-only wrapper.</summary>
    private static Func<List<T>, object?, object>? Around<T, TInner>(Type type, Func<List<T>, object?, TInner> inner)
    {
        bool isFilled = type.GetConstructor([]) is not null && type.IsAssignableTo(typeof(ICollection<T>));
        ConstructorInfo? around = Array.Find(
            type.GetConstructors(), static one => one.GetParameters() is [var only] && only.ParameterType.IsAssignableFrom(typeof(TInner)));
        return isFilled || around is null
            ? null
            : (all, comparer) => around.Invoke(BindingFlags.DoNotWrapExceptions, null, [inner(all, comparer)], null);
    }
}
