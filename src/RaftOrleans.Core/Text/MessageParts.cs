using System.Text.RegularExpressions;

namespace RaftOrleans.Core;

/// <summary>Finds the parts of a message that is one string. They only decide on which lines its words are shown.</summary>
internal static partial class MessageParts
{
    /// <summary>Splits <c>what, because cause; hint</c> into the lines that a view shows.</summary>
    /// <remarks>
    /// A semicolon begins the hint, whatever its verb. It continues the error only before a conjunction, a pronoun or an article, as in
    /// <c>nodes is 7; it must be 1 to 5</c>, and before <c>only</c> or <c>expected</c>.
    /// </remarks>
    /// <param name="typed">Texts of the user, such as keys and file names. They are not split wherever the message repeats them.</param>
    public static Diagnostic Of(string message, IReadOnlyList<string>? typed)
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
            hint is null ? null : message[(end + hint.Length)..]);
    }

    /// <summary>Quotations and parentheses match first, so that nothing splits a user's key or value.</summary>
    [GeneratedRegex(
        """(?<!\w)'([^']|\b'\b)*'|"(\\.|[^"\\])*"|\([^()]*\)|(?<cause>, because )"""
        + @"|(?<hint>; )(?!(and|but|or|it|its|they|this|each|some|nothing|there|the|a|an|only|expected)\b)",
        RegexOptions.ExplicitCapture,
        Timeout.Infinite)]
    private static partial Regex Joints();
}
