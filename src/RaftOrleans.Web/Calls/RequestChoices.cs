namespace RaftOrleans.Web;

/// <summary>What clients choose by words: nodes, by name or role, and values of enumerations.</summary>
internal static class RequestChoices
{
    /// <summary>Reads the name of one node.</summary>
    /// <exception cref="ApiException">It is not a node's name.</exception>
    public static NodeId One(string field, string text) => NodeId.TryParse(text, out NodeId node) && node.IsMember
        ? node
        : throw ApiException.Invalid(field, $"{field} is '{text}'; it must be {NodeAttribute.One}");

    /// <summary>Reads a selector of the query or of a body.</summary>
    /// <exception cref="ApiException">It means no node.</exception>
    public static NodeSelector Parse(string field, string text)
    {
        try
        {
            return NodeSelector.Parse(text) with { Preferred = NodeHealth.Running };
        }
        catch (LabException failure)
        {
            throw ApiException.Invalid(field, $"{field}: {failure.Message}");
        }
    }

    /// <summary>The selector for a repair, which draws a crashed node before a running one.</summary>
    public static NodeSelector ForRepair(this NodeSelector selector) => selector with { Preferred = NodeHealth.Crashed };

    /// <summary>Reads a value of an enumeration.</summary>
    /// <exception cref="ApiException">There is no such value.</exception>
    public static TEnum Word<TEnum>(string field, string text)
        where TEnum : struct, Enum
    {
        TEnum[] values = Enum.GetValues<TEnum>();
        int place = Array.FindIndex(values, value => Names.Of(value) == text);
        return place >= 0
            ? values[place]
            : throw ApiException.Invalid(field, $"{field} is '{text}'; it must be one of {string.Join(", ", values.Select(Names.Of))}");
    }

    /// <summary>Reads selectors that are separated by commas.</summary>
    /// <exception cref="ApiException">One of them means no node.</exception>
    public static IReadOnlyList<NodeSelector> ParseList(string field, params IEnumerable<string> texts) =>
        [.. texts.SelectMany(static text => text.Split(',')).Select(word => Parse(field, word))];

    /// <summary>The nodes of a request that has one list.</summary>
    /// <exception cref="LabException">A selector means no node that is left.</exception>
    public static IReadOnlyList<NodeId> Resolve(
        this IReadOnlyList<NodeSelector> selectors, GroupStatus status, Random random, Func<NodeStatus, bool>? fits = null) =>
        NodeSelector.ResolveLists([selectors], status, random, fits)[0];
}
