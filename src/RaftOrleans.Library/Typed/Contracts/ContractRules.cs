namespace RaftOrleans.Library;

/// <summary>The decisions that keep a new build from changing stored values. A planted bug overrides one.</summary>
internal class ContractRules
{
    public static readonly ContractRules Correct = new();

    /// <summary>A node stops before it reads data under a contract that refuses its build.</summary>
    public virtual bool RefusesBuilds => true;

    /// <summary>A log is replayed on the state with which the group began, whatever the initializers say today.</summary>
    public virtual bool BeginsWithStoredState => true;

    /// <summary>A new handler meets no earlier command, or is refused if it gives another result.</summary>
    public virtual bool GuardsPast => true;

    /// <summary>A refused build must not take words away from the old silos before its node has learned of the contract.</summary>
    public virtual bool IgnoresRefusedNodes => true;

    /// <summary>A command that the old nodes cannot read would stop them.</summary>
    public virtual bool ChecksCommands => true;
}
