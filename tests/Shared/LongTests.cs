using Xunit.Sdk;

namespace RaftOrleans.Tests;

/// <summary>How much a run tests. The variable <c>RAFT_LONG_TESTS</c> selects one of three sizes.</summary>
/// <remarks>
/// The usual run takes a sample that reaches the same code. <c>1</c> adds the long tests, as continuous integration does. <c>all</c> adds
/// every seed and set-up. The trait <c>Long</c>, with the value <c>true</c> or <c>all</c>, keeps a test or a class out of the smaller runs.
/// </remarks>
internal static class LongTests
{
    private static readonly string? Size = Environment.GetEnvironmentVariable("RAFT_LONG_TESTS");

    /// <summary>Whether this is the largest run.</summary>
    public static bool AreAllWanted { get; } = Size == "all";

    /// <summary>Whether the long tests run.</summary>
    public static bool AreWanted { get; } = Size == "1" || AreAllWanted;

    /// <summary>Why they are skipped; null where they run.</summary>
    public static string? Reason => AreWanted ? null : "takes long; RAFT_LONG_TESTS=1 runs it";

    /// <summary>The number of seeds or rounds for this run.</summary>
    public static int Count(int usual, int whenLong, int? whenAll = null) => AreAllWanted ? whenAll ?? whenLong : AreWanted ? whenLong : usual;

    /// <summary>All cases in a long run, and every <paramref name="oneIn"/>th otherwise, starting with the first.</summary>
    public static IEnumerable<T> Sample<T>(IEnumerable<T> cases, int oneIn) => cases.Where((_, place) => AreWanted || place % oneIn == 0);
}

/// <summary>A test that takes long. Its trait keeps it out of the usual run, which would print two lines for each skipped test.</summary>
[AttributeUsage(AttributeTargets.Method)]
[TraitDiscoverer("Xunit.Sdk.TraitDiscoverer", "xunit.core")]
internal sealed class LongFactAttribute : FactAttribute, ITraitAttribute
{
    /// <summary>xunit reads the trait from the two arguments.</summary>
    public LongFactAttribute(string trait = "Long", string value = "true") => (Trait, Value, Skip) = (trait, value, LongTests.Reason);

    public string Trait { get; }

    public string Value { get; }
}
