using RaftOrleans.Consensus;

namespace RaftOrleans.Lab.Tests.Scenarios;

/// <summary>Any so many of five voters elect, and any so many commit.</summary>
internal sealed class SizedQuorums(int elect, int commit) : RaftVariant
{
    public override string Name => $"elect-{elect}-commit-{commit}";

    /// <returns>The name of the variant, which is now loaded.</returns>
    public static string Load(int elect, int commit)
    {
        SizedQuorums variant = new(elect, commit);
        variant.Register();
        return variant.Name;
    }

    public override bool Elects(IReadOnlyList<NodeId> nodes, IReadOnlyList<NodeId> voters) => nodes.Count >= Math.Min(elect, voters.Count);

    public override bool Commits(IReadOnlyList<NodeId> nodes, IReadOnlyList<NodeId> voters) =>
        nodes.Count >= Math.Min(commit, voters.Count);
}
