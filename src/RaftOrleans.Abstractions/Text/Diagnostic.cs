using System.Text.RegularExpressions;

namespace RaftOrleans.Lab;

/// <summary>A message for users: what happened, its cause, and the next step.</summary>
/// <remarks>
/// Exceptions, grain calls and REST problems carry one string, so a message travels as the English sentence
/// <c>what, because cause; hint</c>. Only the view that shows it takes it apart. A hint begins with one of the words in
/// <see cref="Joints"/>; any other clause stays where it is.
/// </remarks>
internal sealed partial record Diagnostic(string What, string? Cause = null, string? Hint = null)
{
    private IReadOnlyList<string>? Typed { get; init; }

    /// <param name="typed">Texts of the user, such as keys and file names. They are not split wherever the message repeats them.</param>
    public static Diagnostic Parse(string message, IReadOnlyList<string>? typed = null)
    {
        string masked = message;
        foreach (string text in (typed ?? []).Where(static text => Joints().IsMatch(text)))
        {
            masked = masked.Replace(text, new string('_', text.Length), StringComparison.Ordinal);
        }

        MatchCollection joints = Joints().Matches(masked);
        Match? hint = joints.FirstOrDefault(static joint => joint.Groups["hint"].Success);
        int end = hint?.Index ?? message.Length;
        Match? cause = joints.FirstOrDefault(joint => joint.Groups["cause"].Success && joint.Index < end);
        return new Diagnostic(
            message[..(cause?.Index ?? end)],
            cause is null ? null : message[(cause.Index + cause.Length)..end],
            hint is null ? null : message[(end + hint.Length)..])
        {
            Typed = typed,
        };
    }

    /// <summary>The message of a failure that another has caused. The hint of the inner message remains the hint.</summary>
    public static string Because(string what, string inner) => new Diagnostic(what, Prose.Clause(inner)).ToString();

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

    /// <summary>Quotations and parentheses match first, so that nothing splits a user's key or value.</summary>
    [GeneratedRegex(
        """(?<!\w)'([^']|\b'\b)*'|"(\\.|[^"\\])*"|\([^()]*\)|(?<cause>, because )|(?<hint>; )(?=(did you mean|add|ask|check|choose"""
        + "|close|continue|copy|create|delete|divide|give|go|keep|leave|let|list|load|look|make|name|open|put|raise|read|recover|remove"
        + "|repeat|restart|resume|run|save|see|send|shorten|split|start|to|try|unpack|update|use|wait|write) (?!is ))",
        RegexOptions.ExplicitCapture,
        Timeout.Infinite)]
    private static partial Regex Joints();
}
