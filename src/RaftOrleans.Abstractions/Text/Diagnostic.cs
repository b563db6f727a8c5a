using System.Text.RegularExpressions;

namespace RaftOrleans.Lab;

/// <summary>A message for users: what happened, its cause, and the next step.</summary>
/// <remarks>
/// Exceptions, grain calls and REST problems carry one string, so a message travels as the English sentence
/// <c>what, because cause; hint</c>. Only the view that shows it takes it apart. A hint begins with one of the verbs in
/// <see cref="Joints"/>; any other clause stays where it is.
/// </remarks>
internal sealed partial record Diagnostic(string What, string? Cause = null, string? Hint = null)
{
    public static Diagnostic Parse(string message)
    {
        MatchCollection joints = Joints().Matches(message);
        Match? hint = joints.FirstOrDefault(static joint => joint.Groups["hint"].Success);
        int end = hint?.Index ?? message.Length;
        Match? cause = joints.FirstOrDefault(joint => joint.Groups["cause"].Success && joint.Index < end);
        return new Diagnostic(
            message[..(cause?.Index ?? end)],
            cause is null ? null : message[(cause.Index + cause.Length)..end],
            hint is null ? null : message[(end + hint.Length)..]);
    }

    /// <summary>The message of a failure that another has caused. The hint of the inner message remains the hint.</summary>
    public static string Because(string what, string inner) => new Diagnostic(what, Prose.Clause(inner)).ToString();

    /// <summary>The lines for a terminal.</summary>
    /// <param name="advice">A further hint that only the view can give, such as a command of the console.</param>
    public IEnumerable<string> Lines(string severity = "error", string? advice = null)
    {
        yield return $"{severity}: {Prose.Sentence(What)}";
        foreach (string cause in Causes())
        {
            yield return $"  cause: {Prose.Sentence(cause)}";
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

    /// <summary>The cause, then the cause of that, and so on.</summary>
    private IEnumerable<string> Causes()
    {
        string? rest = Cause;
        while (rest is not null)
        {
            Diagnostic inner = Parse(rest);
            yield return (inner with { Cause = null }).ToString();
            rest = inner.Cause;
        }
    }

    /// <summary>Quotations and parentheses match first, so that nothing splits a user's key or value.</summary>
    [GeneratedRegex(
        """(?<!\w)'[^']*'|"(\\.|[^"\\])*"|\([^()]*\)|(?<cause>, because )|(?<hint>; )(?=(did you mean|add|ask|check|choose|close|give"""
        + "|leave|make|name|open|put|read|remove|repeat|restart|resume|run|save|see|send|start|try|use|wait) (?!is ))",
        RegexOptions.ExplicitCapture,
        Timeout.Infinite)]
    private static partial Regex Joints();
}
