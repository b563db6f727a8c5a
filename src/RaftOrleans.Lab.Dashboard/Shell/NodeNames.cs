using System.Text.RegularExpressions;

namespace RaftOrleans.Lab.Dashboard;

/// <summary>
/// Shows nodes by the names that their group gives them. Texts and addresses are made with n1, n2, n3; a group with
/// <see cref="GroupSpecification.NumberedNodes"/> gets its numbers only when they are shown.
/// </summary>
public readonly partial record struct NodeNames(bool AreNumbers)
{
    public static NodeNames Of(GroupStatus? status) => new(status?.NumberedNodes == true);

    /// <summary>A name that stands alone: <c>n2</c> or <c>2</c>.</summary>
    public string Name(NodeId node) => AreNumbers ? NumberedNodes.Member($"{node}") : $"{node}";

    /// <summary>A text that names nodes: <c>n2 votes for n1</c> or <c>Node 2 votes for node 1</c>.</summary>
    public string In(string text) => AreNumbers ? SentenceStart().Replace(NumberedNodes.InSentence(text), "N") : text;

    [GeneratedRegex(@"(?<=^|[.?] )n(?=ode [0-9])", RegexOptions.None, Timeout.Infinite)]
    private static partial Regex SentenceStart();
}
