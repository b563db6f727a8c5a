namespace RaftOrleans.Lab;

/// <content>What single nodes believe.</content>
internal abstract partial record ScenarioFact
{
    /// <param name="For">Null for no vote in the current term.</param>
    internal sealed record HasVoted(NodeSet Of, NodeSet? For) : ScenarioFact
    {
        public override bool IsSeen => true;

        public override string Statement =>
            $"{(Of.IsSeveral ? "each of " : "")}{Of.InWords} has {(For is null ? "not voted in its term" : $"voted for {For.InWords}")}";
    }

    /// <summary>The leader has committed its membership, which is not joint and has no joining node.</summary>
    internal sealed record SettledMembership : ScenarioFact
    {
        public override bool IsSeen => true;

        public override string Statement => "the members no longer change";
    }

    /// <summary>The latest membership in the log of nodes, committed or not.</summary>
    /// <param name="Learners">All members without a vote; null for any.</param>
    /// <param name="IsJoint">Null for either.</param>
    internal sealed record HasMembership(NodeSet Of, NodeSet Voting, NodeSet? Learners, bool? IsJoint) : ScenarioFact
    {
        public override bool IsSeen => true;

        public override string Statement =>
            $"{(Of.IsSeveral ? "each of " : "")}{Of.InWords} has {(IsJoint == true ? "a joint" : "a")} membership "
            + $"with the voters {Voting.InWords}{(Learners is null ? "" : $" and the learners {Learners.InWords}")}"
            + (IsJoint == false ? ", which is not joint" : "");
    }
}
