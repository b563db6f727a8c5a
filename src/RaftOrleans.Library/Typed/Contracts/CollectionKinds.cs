namespace RaftOrleans.Library;

/// <summary>Collections of one kind have the same JSON, and keep the same elements in the same order.</summary>
internal static class CollectionKinds
{
    private const string Map = "map";
    private const string Set = "set";
    private const string SortedMap = "sorted map";
    private const string SortedSet = "sorted set";

    /// <summary>The only class of the kind <see cref="Map"/> that has its own entries and is allowed in a state.</summary>
    private const string InOrderOfInsertion = "OrderedDictionary";

    public static string Of(Type type) => TypeText.Of(KnownCollections.UsualFor(type) ?? type) switch
    {
        "PriorityQueue" => "priority queue",
        "Stack" or "ConcurrentStack" or "ImmutableStack" => "stack",
        "SortedSet" or "ImmutableSortedSet" => SortedSet,
        "HashSet" or "ImmutableHashSet" or "FrozenSet" => Set,
        "SortedDictionary" or "SortedList" or "ImmutableSortedDictionary" => SortedMap,
        "ConcurrentBag" => "bag",
        _ => type.GenericTypeArguments.Length == 2 ? Map : "list",
    };

    /// <summary>The generic class that a type of a contract is read as, if another type is one of its interfaces; otherwise null.</summary>
    public static Type? ClassBehind(string type, string face)
    {
        Type? declared = Named(type);
        Type? held = declared is { IsInterface: true } ? KnownCollections.UsualKindFor(declared) : declared;

        // The pairs of a map have another JSON than the map.
        return held is not null && Named(face) is { } wanted && wanted.GetGenericArguments().Length == held.GetGenericArguments().Length
            && held.GetInterfaces().Select(TypeText.KindOf).Contains(wanted)
                ? held
                : null;

        static Type? Named(string name) => KnownCollections.Kinds
            .FirstOrDefault(kind => name.EndsWith('>') && name.StartsWith($"{TypeText.Of(kind)}<", StringComparison.Ordinal));
    }

    /// <summary>The kind of a map or set behind its interface; null for other members, and if the class hides its order.</summary>
    public static string? Behind(Member member, object? initial)
    {
        if (initial is null || member is not { IsReadOnly: true, Shape: InterfaceShape } || Of(member.Type) is not (Map or Set))
        {
            return null;
        }

        string kind = Of(initial.GetType());
        return kind is SortedMap or SortedSet || TypeText.Of(initial.GetType()) == InOrderOfInsertion ? kind : null;
    }

    /// <summary>The kind of map or set in a member of a state, however it is declared; null if it is none or is not known.</summary>
    public static string? HeldBy(FormPart member, StoredContract contract)
    {
        string? declared = contract.Find(member.Type!, isInCommand: false)?.Kind;
        bool showsOrder = declared is SortedMap or SortedSet || member.Type!.StartsWith($"{InOrderOfInsertion}<", StringComparison.Ordinal);
        return showsOrder ? declared : member.Holds;
    }
}
