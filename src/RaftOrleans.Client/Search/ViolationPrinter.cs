namespace RaftOrleans.Client;

/// <summary>Prints which rule is broken and what went wrong, in the same words for <c>fuzz</c>, <c>replay</c> and <c>explore</c>.</summary>
internal static class ViolationPrinter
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

        string InWords(string fact) => Terminal.Clean(isOfTest ? fact : ViolationWords.Spell(violation.Property, fact));
    }
}
