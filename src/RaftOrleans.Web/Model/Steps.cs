namespace RaftOrleans.Web;

/// <summary>What a step has done.</summary>
/// <param name="Events">Its events in order; at most the last 20, and none after a jump in time.</param>
/// <param name="IsComplete">Whether these are all.</param>
/// <param name="Changes">The difference between the moments before and after the whole step.</param>
internal sealed record StepReportAnswer(IReadOnlyList<StepEventRow> Events, bool IsComplete, IReadOnlyList<VariableChangeRow> Changes)
{
    /// <param name="isNumbered">Whether a group has numbered nodes.</param>
    public static StepReportAnswer Of(StepAccount report, Func<string, bool> isNumbered) => new(
        [.. report.Events.Select(happened => StepEventRow.Of(happened, isNumbered(happened.Group)))],
        report.IsComplete,
        [.. report.Changes.Select(change => VariableChangeRow.Of(change, isNumbered(change.Group)))]);
}

/// <summary>An event of a step.</summary>
/// <param name="AtMs">The virtual time in milliseconds.</param>
/// <param name="Group">The group, or null.</param>
/// <param name="Node">The node that it happened to, or null.</param>
/// <param name="What">The event in words.</param>
/// <param name="Reactions">What the node has decided and sent.</param>
/// <param name="Changes">The variables that it has changed.</param>
/// <param name="Rules">The rules of Raft that the node has followed.</param>
internal sealed record StepEventRow(
    double AtMs,
    string? Group,
    [property: Numbered] string? Node,
    string What,
    IReadOnlyList<string> Reactions,
    IReadOnlyList<VariableChangeRow> Changes,
    IReadOnlyList<RuleRow> Rules)
{
    public static StepEventRow Of(StepEvent happened, bool isNumbered) => new(
        happened.Time.TotalMilliseconds,
        happened.Group.Length == 0 ? null : happened.Group,
        Names.NodeOrNull(happened.Node, isNumbered),
        Names.InSentence(happened.What, isNumbered),
        [.. happened.Reactions.Select(reaction => Names.InSentence(reaction, isNumbered))],
        [.. happened.Changes.Select(change => VariableChangeRow.Of(change, isNumbered))],
        [.. happened.Rules.Select(static rule => new RuleRow(rule.Source, rule.Text))]);
}

/// <summary>A changed variable of a node.</summary>
/// <param name="Group">The group of the node.</param>
/// <param name="Node">The node.</param>
/// <param name="Variable"><c>state</c>, or a name from figure 2 of the Raft paper, such as <c>currentTerm</c> or <c>matchIndex[n2]</c>.</param>
/// <param name="Before">The old value as text; <c>-</c> if the node did not have the variable.</param>
/// <param name="After">The new value.</param>
internal sealed record VariableChangeRow(string Group, [property: Numbered] string Node, string Variable, string Before, string After)
{
    public static VariableChangeRow Of(VariableChange change, bool isNumbered) => new(
        change.Group,
        Names.NodeOrNull(change.Node, isNumbered)!,
        Names.InSentence(change.Name, isNumbered),
        Names.InSentence(change.Before, isNumbered),
        Names.InSentence(change.After, isNumbered));
}

/// <summary>A rule of Raft.</summary>
/// <param name="Source">Its place in the paper or the dissertation.</param>
/// <param name="Text">The rule in a sentence.</param>
internal sealed record RuleRow(string Source, string Text);
