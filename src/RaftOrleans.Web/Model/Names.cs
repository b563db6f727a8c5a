using System.Text.Json;

namespace RaftOrleans.Web;

/// <summary>The words of answers for nodes and states: in snake case, and null for no node.</summary>
internal static class Names
{
    /// <summary>A node's name, or null for no node.</summary>
    /// <param name="isNumbered">For rows of answers about several groups; <see cref="NodeJson"/> renames the nodes of all other answers.</param>
    public static string? NodeOrNull(NodeId node, bool isNumbered = false) =>
        node.IsNone ? null : isNumbered ? NumberedNodes.Server(node.ToString()) : node.ToString();

    public static string InSentence(string text, bool isNumbered) => isNumbered ? NumberedNodes.InSentence(text) : text;

    public static string Of<TEnum>(TEnum value)
        where TEnum : struct, Enum =>
        JsonNamingPolicy.SnakeCaseLower.ConvertName(value.ToString());

    /// <summary>A node's role, or its health where it does not run.</summary>
    public static string State(NodeStatus node) => node.Health == NodeHealth.Running ? Of(node.Role) : Of(node.Health);
}
