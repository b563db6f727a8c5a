using System.Text.Json.Serialization;

namespace RaftOrleans.Lab;

/// <summary>How a step is told to a reader, besides the author's text. All of it comes from the run.</summary>
internal sealed record StepTelling
{
    /// <summary>What the step did or found; null for bookkeeping, and where the author's text stands for the step.</summary>
    public string? Sentence { get; init; }

    /// <summary>The <see cref="ExpectationResult.Told"/> of a step with a verdict, which the JSON of a result does not have.</summary>
    public string? Expected { get; init; }

    /// <inheritdoc cref="StepReport.Effect"/>
    public string? Effect { get; init; }

    /// <summary>Whether <see cref="TimelineEntry.Say"/> is the author's text, rather than what was found instead.</summary>
    [JsonIgnore]
    public bool IsPrepared { get; init; }

    /// <summary>The nodes behind the names that stay in the author's text, such as <c>hub is n2</c>; or null.</summary>
    public string? Names { get; init; }

    /// <summary>The <see cref="LogRows"/> at a stop, before its action; or null.</summary>
    public IReadOnlyList<string>? Logs { get; init; }

    /// <summary>The index that the step is about, which a picture must show; or null.</summary>
    [JsonIgnore]
    public long? Entry { get; init; }

    /// <summary>The <see cref="FailureScene"/> of the run's first broken expectation; or null.</summary>
    public IReadOnlyList<string>? Failure { get; init; }
}
