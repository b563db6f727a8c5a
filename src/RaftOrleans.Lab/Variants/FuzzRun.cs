namespace RaftOrleans.Lab;

/// <summary>The search of <c>raft fuzz</c> and of the Search page: it decides the quorums of a variant, and samples the rest.</summary>
/// <param name="Proof">Null for standard Raft.</param>
/// <param name="Account">Null if unsafe quorums have ended it before any run.</param>
internal sealed record FuzzRun(QuorumProof? Proof, SearchAccount? Account)
{
    public SearchVerdict Verdict => this switch
    {
        { Proof.Gap: not null } or { Account.Report.Failures.Count: > 0 } => SearchVerdict.Violated,
        { Account.WhyNoVerdict: null } => SearchVerdict.Holds,
        _ => SearchVerdict.None,
    };

    /// <param name="decided">Gets the result on the quorums in words, before the seeds are tried.</param>
    /// <param name="sample">Tries the seeds.</param>
    /// <inheritdoc cref="VariantUse.Asking" path="/exception"/>
    public static FuzzRun Of(SwarmSearchOptions options, Action<string> decided, Func<SwarmReport> sample)
    {
        QuorumProof? proof = VariantUse.Decide(options.Variant, SearchAccount.SizesToDecide(options), decided);
        bool isUnsafe = proof?.Gap is not null;
        return isUnsafe && !options.KeepsGoing
            ? new FuzzRun(proof, null)
            : new FuzzRun(proof, new SearchAccount(options, VariantUse.Asking(options.Variant, sample), isUnsafe));
    }
}

internal enum SearchVerdict
{
    /// <summary>The search was stopped, has covered too little, or has missed its bug.</summary>
    None,

    Holds,

    Violated,
}
