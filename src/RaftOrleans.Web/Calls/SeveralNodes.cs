namespace RaftOrleans.Web;

/// <summary>Applies a control to several nodes. A node that refuses, such as one with a damaged disk, does not keep it from the others.</summary>
internal static class SeveralNodes
{
    /// <exception cref="LabException">A node refused. The message has the first refusal, and the outcome for the other nodes.</exception>
    public static async Task ChangeAsync(IReadOnlyList<NodeId> nodes, Func<NodeId, Task> change)
    {
        List<(NodeId Node, LabException Failure)> refusals = [];
        foreach (NodeId node in nodes)
        {
            try
            {
                await change(node);
            }
            catch (LabException failure) when (nodes.Count > 1 && failure.Reason is LabFailure.Conflict or LabFailure.Unavailable)
            {
                refusals.Add((node, failure));
            }
        }

        if (refusals is [(_, LabException first), ..])
        {
            var message = Diagnostic.Of(first);
            string what = message.What.TrimEnd('.') + Outcomes(nodes, [.. refusals.Select(static one => one.Node)]);
            throw new LabException(first.Reason, message with { What = what }, first);
        }
    }

    private static string Outcomes(IReadOnlyList<NodeId> nodes, NodeId[] refused)
    {
        string failed = Prose.List(refused.Skip(1).Select(static node => $"{node}"));
        string changed = Prose.List(nodes.Except(refused).Select(static node => $"{node}"));
        return (failed, changed) switch
        {
            ("", _) => $", but the command succeeded for {changed}",
            (_, "") => $", and the command also failed for {failed}",
            _ => $", and the command also failed for {failed}, but succeeded for {changed}",
        };
    }
}
