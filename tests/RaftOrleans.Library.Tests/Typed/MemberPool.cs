using System.Collections;
using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Collections.ObjectModel;
using System.Net;
using System.Numerics;
using System.Reflection;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace RaftOrleans.Library.Tests.Typed;

[Flags]
public enum Rights { None = 0, Read = 1, Write = 2 }

public class Payment
{
    public int Amount { get; set; }
}

public sealed class Refund : Payment
{
    public Payment? Original { get; set; }
}

public interface IShape;

public sealed record Circle(double Radius) : IShape;

public record struct Square(int Side) : IShape;

/// <summary>An enum that is written as a class.</summary>
public sealed class Size
{
    private readonly string _name;

    private Size(string name) => _name = name;

    public static Size Small { get; } = new("small");

    public static Size Large { get; } = new("large");

    public override string ToString() => _name;
}

public sealed class Box<T>(T content)
{
    public T Content { get; private set; } = content;

    public string Shown => Content!.ToString()!;
}

public sealed class Link<T>
{
    private T? _value;

    public Link<T>? Next { get; set; }

    public List<Link<T>> Others { get; } = [];

    public T? Value { get => _value; set => _value = value; }
}

public record struct Cell<T>(T Value, int Version);

public abstract record Outcome<T>;

public sealed record Done<T>(T Value) : Outcome<T>;

public sealed class Pile<T> : List<T>
{
    public int Limit { get; set; }
}

public sealed class Descending : IComparer<int>
{
    public int Compare(int x, int y) => y.CompareTo(x);
}

/// <summary>Types of members, and random values of them. A value may be an object that the state has already.</summary>
internal sealed class MemberPool(Random random, List<object> existing)
{
    private static readonly IComparer<int> ByLastDigit = Comparer<int>.Create(static (x, y) => (x % 10).CompareTo(y % 10));

    private static readonly Dictionary<Type, Func<Random, object>> Leaves = new[]
    {
        OneOf(true, false), OneOf<byte>(0, 255), OneOf<short>(-1, short.MaxValue), OneOf(0, 7, int.MinValue), OneOf(0, long.MaxValue), OneOf(0UL, ulong.MaxValue),
        OneOf(Int128.MinValue, 3), OneOf(BigInteger.Pow(-7, 301), 0), OneOf(Half.Epsilon, Half.NaN), OneOf(0.1f, float.NegativeInfinity, 1e20f),
        OneOf(double.NaN, -0.0, 0.1 + 0.2, double.Epsilon, 1e300), OneOf(1.10m, decimal.MinValue, 0.000m, decimal.Negate(0.0m)), OneOf('a', '\uD83D', '"', '$'), OneOf(new Rune(0x1F600)),
        OneOf("", "Zoë", "$id", "ab\uD83D", "\0\n\\\"", "😀\u2028", "null"), OneOf(Guid.Empty, Guid.AllBitsSet), OneOf(Rights.None, Rights.Read | Rights.Write, (Rights)64),
        OneOf(DateTime.SpecifyKind(default, DateTimeKind.Local), DateTime.MaxValue, DateTime.UnixEpoch.AddTicks(1)), OneOf(DayOfWeek.Friday),
        OneOf(DateTimeOffset.MinValue, DateTimeOffset.UnixEpoch.ToOffset(TimeSpan.FromHours(-5.5))), OneOf(DateOnly.MaxValue), OneOf(TimeOnly.MaxValue, default),
        OneOf(TimeSpan.MinValue, TimeSpan.FromTicks(1)), OneOf(new Uri("a/b c", UriKind.Relative), new Uri("HTTP://Example.org/%41"), new Uri(Path.GetTempPath())), OneOf(new Version(1, 2), new Version(1, 2, 0)),
        OneOf(IPAddress.Loopback, IPAddress.IPv6Loopback), OneOf(new Complex(1, double.NaN)), OneOf(new Vector2(1, 2)), OneOf(Size.Small, Size.Large),
        OneOf(default, JsonElement.Parse("null"), JsonElement.Parse("""{"$id":1,"a":[1.0]}"""), JsonElement.Parse("[ 2,\n\"<\" ]")), OneOf<ReadOnlyMemory<byte>>(new byte[] { 1 }, default),
        OneOf<int?>(null, 0), New<IShape>(static random => random.Next(2) == 0 ? new Circle(1) : new Square(2)),
        New(static random => new byte[random.Next(3)]), New(static _ => new StringBuilder("a")), New(static _ => new BitArray([true, false])),
        New(static _ => new JsonObject { ["$ref"] = 1 }), New(static random => random.Next(2) == 0 ? new Payment() : new Refund { Amount = 4 }),
        New(static _ => new int[2, 3] { { 1, 2, 3 }, { 4, 5, 6 } }), New(static _ => new SortedSet<int>(new Descending()) { 1, 2 }),
        New(static _ => new SortedList<int, bool>(ByLastDigit) { [19] = true, [21] = false }),
        New(static random => new SortedSet<string>(random.Next(2) == 0 ? StringComparer.OrdinalIgnoreCase : StringComparer.Ordinal) { "ZOË", "b" }),

        // The rest cannot be kept: by type, or in some values.
        New(static _ => new Random(7)), New(static _ => new HashSet<int> { 1 }), New<Func<int>>(static _ => static () => 1),
        New<IEnumerable<long>>(static random => random.Next(3) == 0 ? Enumerable.Range(0, 2).Select(static number => (long)number) : [1, 2]),
        New(static random => new SortedSet<long>(random.Next(3) == 0 ? Comparer<long>.Create(static (x, y) => y.CompareTo(x)) : null) { 1, 2 }),
    }.ToDictionary();

    /// <summary>Each takes the type of its elements; <see cref="Array"/> stands for arrays.</summary>
    private static readonly Type[] Containers =
    [
        typeof(Array), typeof(List<>), typeof(LinkedList<>), typeof(Queue<>), typeof(Stack<>), typeof(ConcurrentQueue<>), typeof(Collection<>),
        typeof(ObservableCollection<>), typeof(ReadOnlyCollection<>), typeof(ImmutableList<>), typeof(ImmutableArray<>), typeof(ImmutableQueue<>),
        typeof(ImmutableStack<>), typeof(IReadOnlyList<>), typeof(IList<>), typeof(Box<>), typeof(Link<>), typeof(Cell<>), typeof(Outcome<>), typeof(Pile<>),
        typeof(Tuple<>),
    ];

    /// <summary>Each takes a key first; a priority queue takes it last.</summary>
    private static readonly Type[] Maps =
    [
        typeof(SortedDictionary<,>), typeof(SortedList<,>), typeof(OrderedDictionary<,>), typeof(ImmutableSortedDictionary<,>), typeof(PriorityQueue<,>),
        typeof(ValueTuple<,>), typeof(KeyValuePair<,>),
    ];

    private static readonly Type[] Keys =
        [typeof(int), typeof(char), typeof(double), typeof(Rights), typeof(DateTime), typeof(Guid), typeof((int, Guid)), typeof(BigInteger), typeof(bool)];

    private int _depth;

    public static int Count => Leaves.Count + Containers.Length + Maps.Length;

    public static Type DrawType(Random random, int depth)
    {
        int choice = depth == 0 ? 0 : random.Next(4);
        if (choice == 0)
        {
            return Leaves.Keys.ElementAt(random.Next(Leaves.Count));
        }

        Type inner = DrawType(random, depth - 1);
        Type key = Keys[random.Next(Keys.Length)];
        Type kind = choice == 1 ? Maps[random.Next(Maps.Length)] : Containers[random.Next(Containers.Length)];
        return kind == typeof(Array) ? inner.MakeArrayType()
            : choice > 1 ? kind.MakeGenericType(inner)
            : kind == typeof(PriorityQueue<,>) ? kind.MakeGenericType(inner, key) : kind.MakeGenericType(key, inner);
    }

    public T Create<T>() => (T)Create(typeof(T))!;

    /// <summary>Changes an object in place, so that all who share it see the change.</summary>
    public void Change(object target)
    {
        Type type = target.GetType();
        if (target is StringBuilder text)
        {
            text.Append('b');
        }
        else if (target is JsonObject json)
        {
            json[$"k{json.Count}"] = true;
        }
        else if (target is Array { Rank: 1 } array)
        {
            array.SetValue(Create(type.GetElementType()!), random.Next(array.Length));
        }
        else if (target is IEnumerable || type.Name.StartsWith("Priority", StringComparison.Ordinal))
        {
            AddOrTake(target);
        }
        else if (Observer.FieldsOf(type).Where(static field => !field.IsInitOnly).ToArray() is { Length: > 0 } fields && !Observer.IsOfSystem(type))
        {
            FieldInfo field = fields[random.Next(fields.Length)];
            field.SetValue(target, Create(field.FieldType));
        }
    }

    private static KeyValuePair<Type, Func<Random, object>> OneOf<T>(params T[] values) => New(random => values[random.Next(values.Length)]);

    private static KeyValuePair<Type, Func<Random, object>> New<T>(Func<Random, T> create) => new(typeof(T), random => create(random)!);

    private object? Create(Type type)
    {
        if (random.Next(3) == 0 && existing.Where(type.IsInstanceOfType).ToArray() is { Length: > 0 } shared)
        {
            return shared[random.Next(shared.Length)];
        }

        if (!type.IsValueType && (_depth > 5 || random.Next(12) == 0))
        {
            return null;
        }

        _depth++;
        object? value = Leaves.TryGetValue(type, out Func<Random, object>? leaf) ? leaf(random)
            : type.GenericTypeArguments is [Type key, Type item] ? Call(nameof(CreateMap), type, key, item)
            : Call(nameof(CreateContainer), type, type.GetElementType() ?? type.GenericTypeArguments[0]);
        _depth--;
        return value;
    }

    private object? Call(string method, Type type, params Type[] arguments) =>
        typeof(MemberPool).GetMethod(method, BindingFlags.Instance | BindingFlags.NonPublic)!.MakeGenericMethod(arguments)
            .Invoke(this, BindingFlags.DoNotWrapExceptions, null, [type], null);

    private object CreateContainer<T>(Type type)
    {
        List<T> all = [.. Enumerable.Range(0, random.Next(4)).Select(_ => Create<T>())];
        object[] candidates =
        [
            all, all.ToArray(), new LinkedList<T>(all), new Queue<T>(all), new Stack<T>(all), new ConcurrentQueue<T>(all), new Collection<T>([.. all]),
            new ObservableCollection<T>(all), all.ToImmutableList(), all.Count == 3 ? default : all.ToImmutableArray(), ImmutableQueue.CreateRange(all),
            ImmutableStack.CreateRange(all), (existing.OfType<List<T>>().FirstOrDefault() ?? all).AsReadOnly(), (IReadOnlyList<T>)[.. all], new Box<T>(all.FirstOrDefault()!),
            Chain(all), new Cell<T>(all.FirstOrDefault()!, 1), new Done<T>(all.FirstOrDefault()!), new Pile<T> { Limit = 3 }, Tuple.Create(all.FirstOrDefault()!),
        ];

        // A default ImmutableArray behind an interface throws at every use.
        object[] fitting = [.. candidates.Where(one => type.IsInstanceOfType(one) && !(type.IsInterface && one is ImmutableArray<T> { IsDefault: true }))];
        return fitting[random.Next(fitting.Length)];
    }

    /// <summary>A chain that may be deeper than JSON is nested, and may be a ring.</summary>
    private Link<T> Chain<T>(List<T> values)
    {
        Link<T> first = new();
        Link<T> last = first;
        for (int left = random.Next(5) == 0 ? 60 : 2; left > 0; left--)
        {
            last = last.Next = new Link<T> { Value = values.ElementAtOrDefault(left) };
        }

        last.Next = random.Next(2) == 0 ? first : null;
        return first;
    }

    private object CreateMap<TKey, TValue>(Type type)
        where TKey : notnull
    {
        if (type.IsValueType)
        {
            return Activator.CreateInstance(type, Create<TKey>(), Create<TValue>())!;
        }

        if (type == typeof(ImmutableSortedDictionary<TKey, TValue>))
        {
            return ImmutableSortedDictionary<TKey, TValue>.Empty.SetItem(Create<TKey>(), Create<TValue>()).SetItem(Create<TKey>(), Create<TValue>());
        }

        object map = Activator.CreateInstance(type)!;
        for (int left = random.Next(5); left > 0; left--)
        {
            AddOrTake(map);
        }

        return map;
    }

    private void AddOrTake(object collection)
    {
        string[] names = random.Next(4) == 0 ? ["Dequeue", "Pop", "RemoveFirst"] : ["Enqueue", "Push", "AddFirst", "TryAdd", "Add"];
        MethodInfo? method = names.SelectMany(name => collection.GetType().GetMethods().Where(one => one.Name == name))
            .FirstOrDefault(static one => !Array.Exists(one.GetParameters(), static parameter => parameter.ParameterType.Name.StartsWith("LinkedListNode", StringComparison.Ordinal)));
        try
        {
            method?.Invoke(collection, [.. method.GetParameters().Select(parameter => Create(parameter.ParameterType))]);
        }
        catch (TargetInvocationException refusal) when (refusal.InnerException is InvalidOperationException or ArgumentException)
        {
            // The collection is empty, or has the key.
        }
    }
}
