namespace RaftOrleans.Library;

/// <summary>The decisions on which the safety of <see cref="VersionGate"/> rests. The search overrides one at a time to plant a bug.</summary>
internal class GateRules
{
    public static readonly GateRules Correct = new();

    /// <summary>A silo that does not answer may run the old program.</summary>
    public virtual bool WaitsForSilentSilos => true;

    /// <summary>The write of a joining silo defeats a rise whose survey has not seen it.</summary>
    public virtual bool RewritesMark => true;

    /// <summary>A running silo cannot be refused any more, so the version must not rise beyond its program.</summary>
    public virtual bool YieldsToOlderSilos => true;

    public virtual bool IsTooOld(VersionRange program, int version) => version > program.Max;

    /// <summary>The other silos need not know the formats of a version that is not active.</summary>
    public virtual int VersionToUse(VersionRange program, int active) => active;
}
