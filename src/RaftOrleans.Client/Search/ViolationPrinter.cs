using System.Text.RegularExpressions;

namespace RaftOrleans.Client;

/// <summary>Prints which rule is broken and what went wrong, in the same words for <c>fuzz</c>, <c>replay</c> and <c>explore</c>.</summary>
internal static partial class ViolationPrinter
{
    public static void PrintRule(Terminal terminal, BrokenRule? rule)
    {
        if (rule is not null)
        {
            terminal.Wrapped($"rule {rule.Number} is broken on purpose: {rule.Broken} ({rule.Section})");
        }
    }

    /// <param name="isOfTest">Whether the run is of a user's test, whose own invariants are no promises of Raft.</param>
    public static void Print(Terminal terminal, Violation violation, bool isOfTest = false)
    {
        if (!isOfTest)
        {
            terminal.Wrapped(SafetyPromises.Of(violation.Property), "  promised: ");
        }

        string[] conflict = violation.Conflict.Split('\n');
        terminal.Wrapped(InWords(violation.Fact), "  happened: ");
        terminal.Wrapped(InWords(conflict[0]), "       but: ");
        foreach (string line in conflict.Skip(1))
        {
            terminal.Line($"  {Terminal.Clean(line)}");
        }

        // Facts about the operations of clients hold their values, not positions.
        string InWords(string fact) => Terminal.Clean(
            isOfTest || violation.Property == SafetyProperty.Linearizability ? fact : Position().Replace(fact, "entry ${index} of term ${term}"));
    }

    [GeneratedRegex(@"(entry )?\b(?<index>[0-9]+)@(?<term>[0-9]+)\b", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 10_000)]
    private static partial Regex Position();
}
