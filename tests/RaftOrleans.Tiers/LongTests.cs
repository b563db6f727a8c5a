using System.Globalization;

namespace RaftOrleans.Tests;

/// <summary>The seeds and rounds of a sweep.</summary>
/// <remarks>
/// <c>RAFT_TEST_SEED</c> is the first seed, and only the long tier of <c>.ci/run</c> sets it. <c>RAFT_LONG_TESTS</c> selects one of three sizes.
/// </remarks>
public static class LongTests
{
    private const int MaximumSeed = 1_000_000_000;

    private static readonly string? Size = Environment.GetEnvironmentVariable("RAFT_LONG_TESTS");

    /// <summary>The first seed of every sweep; 1 without the variable.</summary>
    public static int Seed => ParseSeed(Environment.GetEnvironmentVariable("RAFT_TEST_SEED"));

    /// <summary>Whether sweeps are larger than usual, so that the limits of the tiers do not apply.</summary>
    public static bool IsEnlarged => Size is "1" or "all";

    /// <summary>The number for this run: without the variable, with <c>1</c>, and with <c>all</c>.</summary>
    public static int Count(int usual, int whenLong, int? whenAll = null)
    {
        Starts.Current?.IsSweep = true;
        return Size switch
        {
            "all" => whenAll ?? whenLong,
            "1" => whenLong,
            _ => usual,
        };
    }

    /// <summary>As many seeds as <see cref="Count"/> says, from <see cref="Seed"/> on.</summary>
    public static int[] Seeds(int usual, int whenLong, int? whenAll = null) => [.. Enumerable.Range(Seed, Count(usual, whenLong, whenAll))];

    internal static int ParseSeed(string? text)
    {
        if (string.IsNullOrEmpty(text))
        {
            return 1;
        }

        return int.TryParse(text, CultureInfo.InvariantCulture, out int seed) && seed is >= 1 and <= MaximumSeed
            ? seed
            : throw new FormatException($"RAFT_TEST_SEED is '{text}'; it must be a number from 1 to {MaximumSeed}");
    }
}
