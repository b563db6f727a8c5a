namespace RaftOrleans.Lab;

/// <summary>What a verdict has covered, in the same words for every command.</summary>
internal static class VerdictWords
{
    public static string Subject(CheckedVariant variant) =>
        $"the variant '{variant.FullName}' (build {variant.Build}{(variant.File is { } file ? $" of {Path.GetFileName(file)}" : "")})";

    public static string Of(CheckedVariant variant, QuorumProof proof) => $"{Subject(variant)}: {Of(proof)}";

    public static string Of(QuorumProof proof) => proof switch
    {
        { Gap: { } gap } => $"the quorums are unsafe: {gap}",
        { Sizes: { } sizes } => $"the quorums are safe for {Counted(sizes, "voter")}; {Own(proof)}",
        _ => $"the quorums are safe for all voters among n1 to n{QuorumProof.MaxVoters}, and with one replaced node; {Own(proof)}",
    };

    public static string Of(SearchCoverage coverage, long runs) =>
        $"{Plural.Grouped(runs, "run")} with {Counted(coverage.Sizes, "node")}"
        + $" and {Plural.Grouped(coverage.Service.Answered, "answered call")}";

    /// <summary>The sizes about which a search of a variant says nothing, and what its nodes have overruled.</summary>
    public static IEnumerable<string> Remarks(SearchCoverage coverage) =>
    [
        .. coverage.Sizes.Except(coverage.DifferingSizes) is { IsEmpty: false } same && !coverage.DifferingSizes.IsEmpty
            ? [$"with {Counted(same, "node")}, it never differed from standard Raft"]
            : (string[])[],
        .. coverage.Overruled,
    ];

    public static string Of(GroupService service) =>
        $"committed {Plural.Grouped(service.Committed, "entry")}, answered {Plural.Grouped(service.Answered, "call")}"
        + FormattableString.Invariant($" and was {service.Leaderless.TotalSeconds:N1} s without a leader");

    private static string Own(QuorumProof proof) =>
        proof.OwnSizes is [] ? "they are majorities" : $"they are no majorities for {Numbers(proof.OwnSizes)}";

    private static string Counted(IReadOnlyCollection<int> numbers, string noun) =>
        numbers.Count == 1 ? Plural.Of(numbers.First(), noun) : $"{Numbers(numbers)} {noun}s";

    /// <summary>Such as "2, 4 and 6", or "1 to 9".</summary>
    private static string Numbers(IEnumerable<int> numbers) => numbers.Order().ToArray() switch
    {
        [] => "no",
        [var first, _, .., var last] all when last - first == all.Length - 1 => $"{first} to {last}",
        var all => Prose.List([.. all.Select(static number => $"{number}")]),
    };
}
