namespace RaftOrleans.Grains.Tests.StateFormats;

/// <summary>One way in which a class holds a value, as templates of C#.</summary>
/// <remarks>
/// <c>#T</c> is the value's type, <c>#N</c> and <c>#n</c> are the member's name in upper and lower case, and <c>#D</c> is its number.
/// <c>#V</c> is any value, <c>#A</c> an array of values, and <c>#C</c> the class that has the member.
/// The statements of <c>Fill</c> change the member after the constructor, and the oracle prints the expressions of <c>Shown</c>.
/// </remarks>
internal sealed record MemberShape(string Name, string Declaration, string Fill = "#N = #V;", string Shown = "#N")
{
    private const string Property = "public #T #N { get; set; }";
    private const string Refill = "#N.Clear(); #N.AddRange(#A);";
    private const string Hidden = "private #T _#n = #V; ";
    private const string Items = "private readonly List<#T> _#n = new(); ";
    private const string AddItems = "_#n.AddRange(#A);";
    private const string Numbers = "public List<int> #N { get; set; } = new(); ";
    private const string AddNumbers = "#N.Add(#D); #N.Add(2);";
    private const string Common = "private static readonly List<#T> Common#D = new(#A); ";
    private const string Link = "public sealed class Link#D : IDescribed { public #C Owner { get; set; } public #T Value { get; set; } "
        + "public void Describe(Description to) => to.Member(\"link\", Owner, Value); } ";

    public static MemberShape Positional { get; } = new("parameter of a record", "", "") { Parameter = "#T #N" };

    public static MemberShape[] All { get; } =
    [
        new("property", Property),
        new("property with an initializer", Property + " = #V;"),
        new("default against an initializer", Property + " = #V;", "#N = default;"),
        new("untouched initializer", Property + " = #V;", ""),
        new("default against a constructor", Property, "#N = default;") { Constructor = "#N = #V;" },
        new("public field", "public #T #N = #V;"),
        new("init-only property", "public #T #N { get; init; } = #V;", "") { Initializer = "#N = #V" },
        new("private setter", "public #T #N { get; private set; } = #V;"),
        new("private setter with [Id]", "[Id(#D)] public #T #N { get; private set; }"),
        new("private setter with [JsonProperty]", "[JsonProperty(\"stored#D\")] public #T #N { get; private set; } = #V;"),
        new("private property with [Id]", "[Id(#D)] private #T #N { get; set; } = #V;"),
        new("internal property with [Id]", "[Id(#D)] internal #T #N { get; set; }"),
        new("private field with [Id]", "[Id(#D)] " + Hidden, "_#n = #V;", "_#n"),
        new("private field with [Id] behind a getter", "[Id(#D)] " + Hidden + "public #T #N => _#n;", "_#n = #V;"),
        new("private field behind a getter", Hidden + "public #T #N => _#n;", "_#n = #V;"),
        new("private field behind a getter of another name", Hidden + "public #T Current#D => _#n;", "_#n = #V;", "Current#D"),
        new("property with its own field", Hidden + "public #T #N { get { return _#n; } set { _#n = value; } }"),
        new("setter that checks", "public int #N { get; set => field = value >= 0 ? value : throw new ArgumentException(); } = 3;",
            "#N = 0;"),
        new("setter that converts", "private long _#n = 5; public string #N { get => _#n.ToString(); set => _#n = long.Parse(value); }",
            "#N = \"#D\";"),
        new("get-only property of a constructor", "public #T #N { get; }", "") { Parameter = "#T #n", Constructor = "#N = #n;" },
        new("readonly field of a constructor", "private readonly #T _#n; public #T #N => _#n;", "")
            { Parameter = "#T #n", Constructor = "_#n = #n;" },
        new("constructor that changes its argument", "public int #N { get; }", "")
            { Parameter = "int #n", Argument = "#D", Constructor = "#N = #n + 1;" },
        new("constructor with another name", "public #T #N { get; }", "") { Parameter = "#T given#D", Constructor = "#N = given#D;" },
        new("get-only value that differs for each instance", "public Guid #N { get; } = Ids.Next();", ""),
        new("get-only list", "public List<#T> #N { get; } = new();", Refill),
        new("get-only list that an initializer has filled", "public List<#T> #N { get; } = new(#A);", Refill),
        new("list that an initializer has filled", "public List<#T> #N { get; set; } = new(#A);", "#N.AddRange(#A);"),
        new("dictionary that an initializer has filled", "public Dictionary<string, #T> #N { get; } = new() { [\"old\"] = #V };",
            "#N.Remove(\"old\"); #N[\"new\"] = #V;"),
        new("get-only stack", "public Stack<#T> #N { get; } = new(#A);", "#N.Push(#V); #N.Push(#V);"),
        new("get-only object", "public Box<#T> #N { get; } = new() { Value = #V };", "#N.Value = #V;"),
        new("list that a getter creates", "private List<#T> _#n; public List<#T> #N => _#n ??= new();", Refill),
        new("static list that is replaced", Common + "public List<#T> #N { get; set; } = Common#D;", "#N = new(#A);") { HasStatic = true },
        new("static list that stays", Common + "public List<#T> #N { get; } = Common#D;", "") { HasStatic = true },
        new("static value that is replaced", "private static readonly #T Common#D = #V; " + Property + " = Common#D;") { HasStatic = true },
        new("static object that is replaced",
            "private static readonly Box<#T> Common#D = new() { Value = #V }; public Box<#T> #N { get; set; } = Common#D;",
            "#N = new() { Value = #V };") { HasStatic = true },
        new("static list inside an initializer's object", Common + "public Box<List<#T>> #N { get; } = new() { Value = Common#D };",
            "#N.Value = new(#A);") { HasStatic = true },
        new("list that only the constructor shares", "public List<#T> #N { get; set; } public List<#T> Twin#D { get; set; }",
            "#N = new(#A);", "#N, Twin#D, ReferenceEquals(#N, Twin#D)") { Constructor = "#N = Twin#D = new(#A);" },
        new("shared list", "public List<#T> #N { get; set; } public List<#T> Twin#D { get; set; }",
            "#N = Twin#D = new(#A);", "#N, ReferenceEquals(#N, Twin#D)"),
        new("shared object", "public Box<#T> #N { get; set; } public object Twin#D { get; set; }",
            "Twin#D = #N = new() { Value = #V };", "#N, Twin#D"),
        new("cycle to itself", "public #C #N { get; set; }", "#N = this;") { NeedsClass = true },
        new("cycle through a list", Link + "public List<Link#D> #N { get; set; } = new();", "#N.Add(new() { Owner = this, Value = #V });")
            { NeedsClass = true },
        new("second getter of a list", "public List<#T> #N { get; set; } = new(); public List<#T> Same#D => #N;", Refill, "#N, Same#D"),
        new("second getter before its value", "public #T Same#D => #N; " + Property, Shown: "#N, Same#D"),
        new("getter that copies", "public List<#T> #N { get; } = new(); public List<#T> Copy#D => new(#N);", Refill, "#N, Copy#D"),
        new("getter of the first item", "public List<#T> #N { get; } = new(); public #T First#D => #N.FirstOrDefault();", Refill),
        new("getter that is a query", Numbers + "public IEnumerable<int> Even#D => #N.Where(one => one % 2 == 0);", AddNumbers,
            "#N, Even#D"),
        new("read-only interface of a private list", Items + "public IReadOnlyList<#T> #N => _#n;", AddItems),
        new("read-only view of a private list", Items + "public IReadOnlyList<#T> #N => _#n.AsReadOnly();", AddItems),
        new("copy of a private list", Items + "public #T[] #N => _#n.ToArray();", AddItems) { MayBeRefused = true },
        new("view that the constructor makes", "public List<#T> #N { get; } = new(); public ReadOnlyCollection<#T> View#D { get; }",
            Refill, "#N, View#D, Views.Follows(View#D, #N)") { Constructor = "View#D = #N.AsReadOnly();" },
        new("comparer of an initializer", "public Dictionary<string, #T> #N { get; set; } = new(StringComparer.OrdinalIgnoreCase);",
            "#N[\"a\"] = #V;"),
        new("own comparer of an initializer", "public SortedSet<string> #N { get; } = new(new ByLength());",
            "#N.Add(\"aa\"); #N.Add(\"b\");"),
        new("lambda comparer of an initializer",
            "public SortedSet<int> #N { get; } = new(Comparer<int>.Create((one, other) => other - one));", AddNumbers),
        new("comparer that is replaced by the default", "public HashSet<string> #N { get; set; } = new(StringComparer.OrdinalIgnoreCase);",
            "#N = new() { \"a\", \"A\" };"),
        new("cold cache", Numbers + "private int? _sum#D; public int Sum#D => _sum#D ??= #N.Sum();", AddNumbers, "#N, Sum#D"),
        new("warm cache", Numbers + "private int? _sum#D; public int Sum#D => _sum#D ??= #N.Sum();",
            AddNumbers + " _ = Sum#D;", "#N, Sum#D"),
        new("cache behind a method",
            Numbers + "private HashSet<int> _index#D; public bool Has#D(int one) => (_index#D ??= new(#N)).Contains(one);",
            AddNumbers + " Has#D(2);", "#N, Has#D(2), Has#D(-1)"),
        new("cache that is a collection", Numbers + "private int[] _sorted#D; public int[] Sorted#D => _sorted#D ??= #N.Order().ToArray();",
            AddNumbers + " _ = Sorted#D;", "#N, Sorted#D"),
        new("cache that a callback fills",
            Numbers + "[JsonIgnore] public int Sum#D { get; private set; } "
                + "[OnDeserialized] private void Restore#D(StreamingContext context) => Sum#D = #N.Sum();",
            AddNumbers + " Restore#D(default);", "#N, Sum#D") { NeedsClass = true },
        new("lock and event", "private readonly object _gate#D = new(); public event Action Changed#D; " + Property,
            "Changed#D += () => { }; #N = #V;"),
        new("converter of a member", "[JsonConverter(typeof(StringEnumConverter))] public Color #N { get; set; } = Color.Blue;",
            "#N = Color.Red;"),
        new("converter of items", "[JsonProperty(ItemConverterType = typeof(StringEnumConverter))] public List<Color> #N { get; set; }",
            "#N = new() { Color.Blue, Color.Red };"),
        new("converter that rounds", "[JsonConverter(typeof(UnixDateTimeConverter))] public DateTime #N { get; set; }",
            "#N = DateTime.UnixEpoch.AddMilliseconds(500 * #D);") { MayBeRefused = true },
        new("internal property", "internal #T #N { get; set; } = #V;") { MayBeRefused = true },
        new("private field behind a method", Hidden + "public #T Get#N() => _#n;", "_#n = #V;", "Get#N()") { MayBeRefused = true },
        new("private field behind a computed getter", "private int _#n; public int #N => 2 * _#n;", "_#n = #D % 3;")
            { MayBeRefused = true },
        new("private list behind a count", Items + "public int #N => _#n.Count;", AddItems) { MayBeRefused = true },
        new("private set behind a question", "private readonly HashSet<int> _#n = new(); public bool Has#N(int one) => _#n.Contains(one);",
            "_#n.Add(2);", "Has#N(2)") { MayBeRefused = true },
    ];

    /// <summary>A parameter of the constructor.</summary>
    public string? Parameter { get; init; }

    public string Argument { get; init; } = "#V";

    /// <summary>Statements of the constructor.</summary>
    public string? Constructor { get; init; }

    /// <summary>A part of the object initializer that creates an instance.</summary>
    public string? Initializer { get; init; }

    /// <summary>Whether it declares the static field <c>Common#D</c>, which no write or read may change.</summary>
    public bool HasStatic { get; init; }

    public bool NeedsClass { get; init; }

    /// <summary>Whether the format may lack a way to store it.</summary>
    public bool MayBeRefused { get; init; }
}
