using System.Text.Json.Serialization;

namespace RaftOrleans.Lab.Dashboard;

/// <summary>A search as a user has typed it: the options of <c>raft fuzz</c>.</summary>
internal sealed record SearchForm
{
    /// <summary>The name of the broken rule, or null.</summary>
    public string? Broken { get; set; }

    /// <summary>The name of the variant with its parameters; null for standard Raft.</summary>
    public string? Variant { get; set; }

    public long Seed { get; set; } = 1;

    public long? Runs { get; set; }

    public int? Seconds { get; set; }

    /// <summary>Sizes such as <c>3,5</c>; empty to draw them.</summary>
    public string Nodes { get; set; } = "";

    public FaultKinds Faults { get; set; }

    public bool DrawsFaultsToo { get; set; }

    /// <exception cref="LabException">A size or the variant is invalid.</exception>
    public SwarmSearchOptions ToOptions() => new()
    {
        FirstSeed = Seed,
        Runs = Runs,
        Time = Seconds is { } seconds ? TimeSpan.FromSeconds(seconds) : null,
        Broken = Broken is null ? null : BrokenRule.Find(Broken),
        Variant = KnownVariants.WhyNot(Variant) is { } absent ? throw new LabException(LabFailure.Invalid, absent) : Variant,
        Sizes = string.IsNullOrWhiteSpace(Nodes) ? null : SearchAccount.ReadSizes(SearchTexts.Nodes, Nodes),
        Faults = Faults == FaultKinds.None ? null : Faults,
        DrawsFaultsToo = DrawsFaultsToo && Faults != FaultKinds.None,
    };

    /// <inheritdoc cref="ToOptions" path="/exception"/>
    public string ToCommand() => ToOptions().ToCommand() + VariantsOption.For(Variant);
}

/// <summary>What a tab keeps of its search.</summary>
/// <param name="Summary">Null while the search tries seeds.</param>
/// <param name="Problem">Why the search has failed, or null.</param>
internal sealed record SavedSearch(SearchForm Form, SearchSummary? Summary = null, string? Problem = null);

[JsonSerializable(typeof(SavedSearch))]
[JsonSerializable(typeof(SwarmProgress))]
[JsonSourceGenerationOptions(RespectNullableAnnotations = true)]
internal sealed partial class SearchJson : JsonSerializerContext;
