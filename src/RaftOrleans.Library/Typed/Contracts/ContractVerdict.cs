namespace RaftOrleans.Library;

/// <summary>Judges a build by the contracts of a group, in the order of its log. It is immutable.</summary>
/// <remarks>
/// A rollback withdraws contracts that stand earlier in the log. So a refusal that a rollback would lift is only an objection until the
/// log has ended. The node reads on meanwhile, and stops at data that it would drop, as the build of that rollback did.
/// </remarks>
internal sealed class ContractVerdict
{
    public static readonly ContractVerdict Accepted = new([]);

    private const string KeepsData = "The node keeps its data, and continues with the previous build or a corrected one";
    private const string RollBack = "To continue from an earlier build, first roll all silos back to it";

    private readonly (StoredContract Contract, string Text)[] _objections;

    private ContractVerdict((StoredContract, string)[] objections) => _objections = objections;

    /// <summary>Why the build is refused unless a rollback follows, with the remedies; null if it is accepted.</summary>
    public string? Objection => _objections is [var first, ..] ? first.Text : null;

    /// <summary>The verdict once the group has recorded another contract.</summary>
    /// <exception cref="NewerVersionException">That contract refuses the build, whatever follows.</exception>
    public ContractVerdict After(StoredContract recorded, StoredContract build)
    {
        (StoredContract, string)[] standing = Array.FindAll(_objections, objection => recorded.HasRun(objection.Contract));
        if (recorded.Refuse(build) is not { } refusal)
        {
            return new ContractVerdict(standing);
        }

        if (recorded.Earlier is null || ContractComparison.Of(recorded, build).Exists(static change => change.OutlastsRollback))
        {
            throw new NewerVersionException($"{refusal}. {KeepsData}");
        }

        return new ContractVerdict([.. standing, (recorded, $"{refusal}. {KeepsData}. {RollBack}")]);
    }
}
