using FsCheck;

namespace RaftOrleans.Consensus.Tests;

internal static class Quiet
{
    /// <summary>FsCheck would print a line in the terminal for each property that holds.</summary>
    public static Config Config { get; } = Config.QuickThrowOnFailure.WithQuietOnSuccess(true);
}
