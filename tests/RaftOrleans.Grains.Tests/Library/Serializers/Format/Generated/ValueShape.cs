namespace RaftOrleans.Grains.Tests.StateFormats;

/// <summary>A type and the expressions that give its values, as templates of C#.</summary>
/// <remarks>
/// <c>#T</c> is an inner type, <c>#V</c> one of its values, and <c>#A</c> an array of them. <c>#K</c> is a type of keys, <c>#S</c> an array
/// of different keys, and <c>#P</c> an array of pairs. A shape with <see cref="HasTextKeys"/> gets strings as keys.
/// </remarks>
internal sealed record ValueShape(string Name, string Type, params string[] Values)
{
    public const string QueryAsObject = "query as an object";

    private const string Map = "new Dictionary<#K, #T>(#P)";
    private const string IgnoreCase = "StringComparer.OrdinalIgnoreCase";

    /// <summary>Any two of these texts differ for each comparer of the test.</summary>
    public static ValueShape TextKeys { get; } =
        new("text key", "string", "\"a\"", "\"Bb\"", "\"$id\"", "\"$ref\"", "\"2030-01-01T00:00:00Z\"");

    public static ValueShape[] Keys { get; } =
    [
        TextKeys,
        new("number key", "int", "0", "-1", "7", "300"),
        new("enum key", "Color", "Color.Red", "Color.Green", "Color.Blue"),
        new("date key", "DateTime", "default(DateTime)", "DateTime.UnixEpoch", "DateTime.UnixEpoch.AddTicks(1)"),
        new("record key", "Point", "new Point(0, 0)", "new Point(1, 0)", "new Point(0, 2)"),
        new("tuple key", "(int, string)", "(0, \"\")", "(1, \"a\")", "(2, \"b\")"),
    ];

    public static ValueShape[] Scalars { get; } =
    [
        new("int", "int", "0", "3", "int.MinValue"),
        new("long", "long", "0L", "5L", "long.MaxValue"),
        new("ulong", "ulong", "0UL", "ulong.MaxValue"),
        new("bool", "bool", "false", "true"),
        new("char", "char", "'\\0'", "'x'"),
        new("double", "double", "0.0", "0.1", "1e300", "double.NaN", "-0.0"),
        new("float", "float", "0f", "0.1f", "float.PositiveInfinity"),
        new("decimal", "decimal", "0m", "1.5m", "decimal.MaxValue"),
        new("string", "string", "null", "\"\"", "\"t\\u00e9a \\\"\\n\"", "\"2030-01-01T00:00:00+02:00\""),
        new("nullable", "int?", "null", "0", "4"),
        new("enum", "Color", "Color.Red", "Color.Blue", "(Color)9"),
        new("Guid", "Guid", "Guid.Empty", "Guid.AllBitsSet"),
        new("DateTime", "DateTime", "default", "DateTime.UnixEpoch.AddTicks(1)", "new DateTime(2030, 1, 2)"),
        new("DateTimeOffset", "DateTimeOffset", "default", "new DateTimeOffset(2030, 1, 2, 3, 4, 5, TimeSpan.FromHours(2))"),
        new("TimeSpan", "TimeSpan", "TimeSpan.Zero", "TimeSpan.FromTicks(-15)"),
        new("DateOnly", "DateOnly", "default", "new DateOnly(2030, 1, 2)"),
        new("bytes", "byte[]", "null", "new byte[0]", "new byte[] { 0, 255 }"),
        new("Uri", "Uri", "null", "new Uri(\"urn:hat\")"),
        new("BigInteger", "BigInteger", "BigInteger.Zero", "BigInteger.Pow(10, 30)"),
        new("JSON", "JObject", "null", "new JObject { [\"a\"] = 0, [\"b\"] = new JArray(1, \"x\") }"),
        new("converter of a class", "Money", "null", "Money.Of(0)", "Money.Of(250)"),
        new("converter of the settings", "Code", "default", "Code.Of(7)"),
    ];

    public static ValueShape[] Containers { get; } =
    [
        new("object member", "object", "#V"),
        new("objects in a list", "List<object>", "new List<object> { #V, #V }"),
        new(QueryAsObject, "object", "Enumerable.Skip(#A, 1)", "(IReadOnlyList<#T>)[#V]") { MayBeRefused = true },
        new("generic class", "Box<#T>", "new Box<#T> { Value = #V }", "null"),
        new("tuple", "(#T, int)", "(#V, 0)", "(#V, 1)"),
        new("pair", "KeyValuePair<int, #T>", "new KeyValuePair<int, #T>(0, #V)"),
        new("array", "#T[]", "#A", "null"),
        new("grid", "Grid", "new int[,] { { 1, 2, 0 }, { 3, 4, 5 } }"),
        Of("List<#T>", "#A"), Of("Stack<#T>", "#A"), Of("Queue<#T>", "#A"), Of("LinkedList<#T>", "#A"),
        Of("ConcurrentStack<#T>", "#A"), Of("ConcurrentQueue<#T>", "#A"), Of("ConcurrentBag<#K>", "#S"),
        Of("ObservableCollection<#T>", "#A"), Of("ReadOnlyCollection<#T>", "#A"), Of("HashSet<#K>", "#S"), Of("SortedSet<#K>", "#S"),
        Of("Dictionary<#K, #T>", "#P"), Of("OrderedDictionary<#K, #T>", "#P"), Of("ConcurrentDictionary<#K, #T>", "#P"),
        Of("SortedDictionary<#K, #T>", Map), Of("SortedList<#K, #T>", Map), Of("ReadOnlyDictionary<#K, #T>", Map),
        new("ImmutableArray", "ImmutableArray<#T>", "ImmutableArray.CreateRange<#T>(#A)", "default"),
        Immutable("ImmutableList", "#T", "#A"), Immutable("ImmutableStack", "#T", "#A"), Immutable("ImmutableQueue", "#T", "#A"),
        Immutable("ImmutableHashSet", "#K", "#S"), Immutable("ImmutableSortedSet", "#K", "#S"),
        Immutable("ImmutableDictionary", "#K, #T", "#P"), Immutable("ImmutableSortedDictionary", "#K, #T", "#P"),
        new("list behind an interface", "IList<#T>", "new List<#T>(#A)", "#A"),
        new("sequence behind an interface", "IEnumerable<#T>", "new Stack<#T>(#A)", "new Queue<#T>(#A)"),
        new("query", "IEnumerable<#T>", "Enumerable.Skip(#A, 1)") { NeedsItsType = true },
        new("collection expression", "IReadOnlyList<#T>", "[#V]", "[#V, #V]") { NeedsItsType = true },
        new("set behind an interface", "ISet<#K>", "new HashSet<#K>(#S)", "new SortedSet<#K>(#S)"),
        new("dictionary behind an interface", "IReadOnlyDictionary<#K, #T>", Map, $"new SortedDictionary<#K, #T>({Map})"),
        new("own collection", "Shelf<#T>", "Shelf<#T>.Of(#A)"),
        Compared("set with a comparer of .NET", "HashSet<string>", $"new(#S, {IgnoreCase})", "new(#S, StringComparer.Ordinal)"),
        Compared("sorted set with a comparer of .NET", "SortedSet<string>", $"new(#S, {IgnoreCase})", "new(#S, StringComparer.Ordinal)"),
        Compared("dictionary with a comparer of .NET", "Dictionary<string, #T>", "new(#P, StringComparer.InvariantCultureIgnoreCase)"),
        Compared("concurrent dictionary with a comparer", "ConcurrentDictionary<string, #T>", $"new(#P, {IgnoreCase})"),
        Compared("immutable dictionary with a comparer", "ImmutableDictionary<string, #T>", $"#P.ToImmutableDictionary({IgnoreCase})"),
        Compared("comparer behind a wrapper", "ReadOnlyDictionary<string, #T>", $"new(new Dictionary<string, #T>(#P, {IgnoreCase}))"),
        Compared("own comparer", "HashSet<string>", "new(#S, new ByLength())") with { MayBeRefused = true },
        Compared("own order", "SortedDictionary<string, #T>", $"new({Map}, new ByLength())") with { MayBeRefused = true },
        Compared("comparer with data", "SortedSet<string>", "new(#S, new Direction(-1))") with { MayBeRefused = true },
    ];

    public bool HasTextKeys { get; init; }

    /// <summary>Whether its values have a hidden class. As an <c>object</c>, they are a shape of their own.</summary>
    public bool NeedsItsType { get; init; }

    /// <inheritdoc cref="MemberShape.MayBeRefused"/>
    public bool MayBeRefused { get; init; }

    private static ValueShape Of(string type, string content) => new(type.Split('<')[0], type, $"new {type}({content})");

    private static ValueShape Immutable(string name, string arguments, string content) =>
        new(name, $"{name}<{arguments}>", $"{name}.CreateRange<{arguments}>({content})");

    private static ValueShape Compared(string name, string type, params string[] values) => new(name, type, values) { HasTextKeys = true };
}
