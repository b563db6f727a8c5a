using System.Globalization;
using System.Text.RegularExpressions;

namespace RaftOrleans.Lab;

/// <summary>
/// The names of nodes in a group with <see cref="GroupSpecification.NumberedNodes"/>. Nodes, disks and recordings know only n1, n2, n3:
/// the names change where they are shown.
/// </summary>
internal static partial class NumberedNodes
{
    /// <summary>Whether a group has the setting. The answer is false for a group that is missing or cannot be reached.</summary>
    public static async ValueTask<bool> AreInAsync(ILabGroup group, CancellationToken cancellationToken)
    {
        try
        {
            return group is INodeNaming naming && await naming.HasNumberedNodesAsync(cancellationToken);
        }
        catch (LabException)
        {
            // The caller's own request reports the failure.
            return false;
        }
    }

    /// <summary><c>3</c> for <c>n3</c>, and also for <c>n3.1</c>: clients find a server by its number, whichever incarnation runs there.</summary>
    public static string Server(string name) =>
        NodeId.TryParse(name, out NodeId node) ? node.Number.ToString(CultureInfo.InvariantCulture) : name;

    /// <summary><c>3</c> for <c>n3</c>, and <c>3.1</c> for <c>n3.1</c>: a membership may hold both.</summary>
    public static string Member(string name) => NodeId.TryParse(name, out NodeId node) ? node.ToString()[1..] : name;

    /// <summary>
    /// <c>node 2 votes for node 1</c> for <c>n2 votes for n1</c>, because a bare number could be a term or an index. Quoted text is the
    /// user's and stays as it is.
    /// </summary>
    public static string InSentence(string text) => Names().Replace(text, static match =>
        !match.Groups["number"].Success ? match.Value : (match.Groups["noun"].Success ? match.Groups["noun"].Value : "node ") + match.Groups["number"].Value);

    [GeneratedRegex(
        """(?<!\w)'[^']*'|"[^"]*"|(?<noun>\b(node|leader|candidate) )?(?<![\w/.])n(?<number>[1-9][0-9]*(\.[0-9]+)?)\b""",
        RegexOptions.ExplicitCapture | RegexOptions.CultureInvariant,
        Timeout.Infinite)]
    private static partial Regex Names();
}
