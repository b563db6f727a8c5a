namespace RaftOrleans.Rehearsal;

internal enum BankQuestion
{
    /// <summary>The answer is whether the silo is ready.</summary>
    IsReady,

    IsHealthy,

    /// <summary>Starts transfers, typed commands and locks. They end with the process.</summary>
    StartLoad,

    /// <summary>The answer is the <see cref="Acknowledged"/> of this silo's load.</summary>
    Acknowledged,

    /// <summary>Writes as many megabytes of grain states as the argument says.</summary>
    Fill,

    /// <summary>Reads these states. The answer is the number of those that differ.</summary>
    Verify,

    /// <summary>Saves to the file of the argument. The answer is the longest write meanwhile, in seconds.</summary>
    Save,

    Restore,

    /// <summary>The answer is an <see cref="Audit"/>.</summary>
    Audit,

    /// <summary>The answer is the resident bytes of the process, and their peak since the last such question.</summary>
    Memory,
}

internal sealed record BankOrder(BankQuestion Question, string Argument = "");

/// <param name="Transfers">How many transfers of this silo's load are committed.</param>
/// <param name="Commands">The highest answer of the typed group.</param>
/// <param name="Token">The highest token of the lock.</param>
internal sealed record Acknowledged(long Transfers, long Commands, long Token);

/// <param name="Sum">Of all balances; 0 unless a transfer is applied in part.</param>
/// <param name="Transfers">How many transfers of each of the first silos are committed.</param>
/// <param name="Commands">The count of the typed group.</param>
/// <param name="Token">That of a new holder of the lock.</param>
internal sealed record Audit(long Sum, long[] Transfers, long Commands, long Token);
