using System.Collections.Immutable;

namespace RaftOrleans.Simulation;

/// <summary>What the runs of a search have covered, and have cost.</summary>
/// <remarks>A run that fails ends early, so no comparison with standard Raft counts it.</remarks>
internal sealed record SearchCoverage
{
    /// <summary>The numbers of nodes with which runs began.</summary>
    public ImmutableSortedSet<int> Sizes { get; init; } = [];

    /// <summary>Those at which a run has differed from its twin without the variant.</summary>
    public ImmutableSortedSet<int> DifferingSizes { get; init; } = [];

    public GroupCosts Costs { get; init; }

    public GroupService Service { get; init; }

    /// <summary>Those of the twins.</summary>
    public GroupCosts StandardCosts { get; init; }

    /// <inheritdoc cref="StandardCosts"/>
    public GroupService StandardService { get; init; }

    /// <inheritdoc cref="RaftNode.Overruled"/>
    public ImmutableSortedSet<string> Overruled { get; init; } = ImmutableSortedSet.Create<string>(StringComparer.Ordinal);

    public SearchCoverage With(SearchResult run)
    {
        SearchCoverage next = this with
        {
            Sizes = Sizes.Add(run.Plan.Nodes),
            DifferingSizes = run.Twin is { } twin && twin.EventHash != run.EventHash ? DifferingSizes.Add(run.Plan.Nodes) : DifferingSizes,
            Overruled = run.Overruled is { } overruled ? Overruled.Add(overruled) : Overruled,
        };
        return run is { Twin: not null, Failure: not null } ? next : next with
        {
            Costs = Costs + run.Costs,
            Service = Service + run.Service,
            StandardCosts = StandardCosts + (run.Twin?.Costs ?? default),
            StandardService = StandardService + (run.Twin?.Service ?? default),
        };
    }

    /// <summary>What this and another search have covered together, as far as <see cref="WhyNoVerdict"/> needs it.</summary>
    public SearchCoverage Beside(SearchCoverage other) => new()
    {
        Sizes = Sizes.Union(other.Sizes),
        DifferingSizes = DifferingSizes.Union(other.DifferingSizes),
        Service = Service + other.Service,
    };

    /// <summary>Why runs without a violation say nothing; null if they do.</summary>
    /// <param name="asked">The sizes that the user has named, or null.</param>
    public string? WhyNoVerdict(bool hasVariant, IReadOnlyList<int>? asked = null) => this switch
    {
        { Sizes.IsEmpty: true } => "no run was made",
        { Service.Answered: 0 } => "no call was answered",
        { DifferingSizes.IsEmpty: true } when hasVariant => "the variant never differed from standard Raft in these runs",
        _ when asked?.Except(Sizes).ToArray() is [var size, ..] => $"no run had {Plural.Of(size, "node")}",
        _ when hasVariant && asked?.Except(DifferingSizes).ToArray() is [var size, ..] =>
            $"with {Plural.Of(size, "node")}, the variant never differed from standard Raft",
        _ => null,
    };
}
