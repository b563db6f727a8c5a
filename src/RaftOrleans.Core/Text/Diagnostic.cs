namespace RaftOrleans.Core;

/// <summary>A message for users: what happened, its cause, and the next step.</summary>
/// <remarks>
/// Code decides by <see cref="Code"/>, never by the words. A message without a code may be the one string
/// <c>what, because cause; hint</c>, which is split only to be shown.
/// </remarks>
internal sealed record Diagnostic(string What, string? Cause = null, string? Hint = null)
{
    public FailureCode Code { get; init; }

    /// <summary>Texts of the user, such as keys and file names, which are shown as they were typed.</summary>
    public IReadOnlyList<string>? Typed { get; init; }

    public static Diagnostic Of(Exception failure, IReadOnlyList<string>? typed = null) =>
        failure is IDiagnosed { Diagnostic: { } parts } ? parts with { Typed = typed } : Parse(failure.Message, typed);

    public static Diagnostic Parse(string message, IReadOnlyList<string>? typed = null) =>
        MessageParts.Of(message, typed) with { Typed = typed };

    /// <summary>The message of a failure that another has caused. The hint of the inner message remains the hint.</summary>
    public static string Because(string what, string inner) => new Diagnostic(what, Prose.Clause(inner)).ToString();

    /// <summary>Several errors as one message, in which none is taken for the hint of another.</summary>
    public static string All(IEnumerable<string> errors) => string.Join("; and ", errors);

    /// <summary>The lines for a terminal.</summary>
    /// <param name="advice">A further hint that only the view can give, such as a command of the console.</param>
    public IEnumerable<string> Lines(string severity = "error", string? advice = null)
    {
        yield return $"{severity}: {Sentence(What)}";
        foreach (string cause in Causes())
        {
            yield return $"  cause: {Sentence(cause)}";
        }

        if ((Hint ?? advice) is not null)
        {
            yield return $"  hint: {Prose.Sentences(Hint, advice)}";
        }
    }

    /// <summary>The sentences for a page.</summary>
    public string Paragraph() =>
        Prose.Sentences(Cause is null ? What : $"{What}, because {string.Join(". The reason is that ", Causes())}", Hint);

    public override string ToString() => What + (Cause is null ? "" : $", because {Cause}") + (Hint is null ? "" : $"; {Hint}");

    /// <summary>A file name with a space looks like prose, but must not get a capital.</summary>
    private string Sentence(string clause)
    {
        bool beginsAsTyped = (Typed ?? []).Any(text =>
            text.Contains(' ', StringComparison.Ordinal) && clause.StartsWith(text, StringComparison.Ordinal));
        return beginsAsTyped ? clause[0] + Prose.Sentence(clause)[1..] : Prose.Sentence(clause);
    }

    /// <summary>The cause, then the cause of that, and so on.</summary>
    private IEnumerable<string> Causes()
    {
        string? rest = Cause;
        while (rest is not null)
        {
            Diagnostic inner = Parse(rest, Typed);
            yield return (inner with { Cause = null }).ToString();
            rest = inner.Cause;
        }
    }
}
