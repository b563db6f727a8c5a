namespace RaftOrleans.Tests;

/// <summary>How many seeds or rounds a test takes. The variable <c>RAFT_LONG_TESTS</c> selects one of three sizes; every size runs every test.</summary>
internal static class LongTests
{
    private static readonly string? Size = Environment.GetEnvironmentVariable("RAFT_LONG_TESTS");

    /// <summary>The number for this run: without the variable, with <c>1</c>, and with <c>all</c>.</summary>
    public static int Count(int usual, int whenLong, int? whenAll = null) => Size switch
    {
        "all" => whenAll ?? whenLong,
        "1" => whenLong,
        _ => usual,
    };
}
