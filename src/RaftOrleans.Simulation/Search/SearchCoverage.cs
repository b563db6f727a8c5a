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

    /// <summary>Why runs without a violation say nothing; null if they do.</summary>
    public string? WhyNoVerdict(bool hasVariant) => this switch
    {
        { Sizes.IsEmpty: true } => "no run was made",
        { Service.Answered: 0 } => "no call was answered",
        { DifferingSizes.IsEmpty: true } when hasVariant => "the variant never differed from standard Raft in these runs",
        _ => null,
    };
}
