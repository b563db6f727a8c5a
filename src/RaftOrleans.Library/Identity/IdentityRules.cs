namespace RaftOrleans.Library;

/// <summary>The rules of <see cref="IdentityJudge"/>, numbered as in its remarks. A search overrides one at a time to plant a bug.</summary>
internal class IdentityRules
{
    public static readonly IdentityRules Correct = new();

    /// <summary>Rule 1.</summary>
    public virtual bool ChecksService => true;

    /// <summary>Rule 2.</summary>
    public virtual bool ChecksCluster => true;

    /// <summary>Rule 3.</summary>
    public virtual bool ChecksFounding => true;

    /// <summary>Rule 4.</summary>
    public virtual bool ChecksName => true;

    /// <summary>Rule 5.</summary>
    public virtual bool ChecksClusterId => true;

    /// <summary>Rule 6.</summary>
    public virtual bool ChecksCopies => true;
}
