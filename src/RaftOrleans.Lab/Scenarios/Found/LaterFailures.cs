namespace RaftOrleans.Lab;

/// <summary>The next failures of a search, for the case that one cannot become a file.</summary>
internal static class LaterFailures
{
    /// <summary>A run that does not repeat costs little, and one that does nearly always gives a file.</summary>
    private const int MaxFailures = 20;

    /// <summary>A short search continues for so many seeds, and a longer one for as many as it was given.</summary>
    private const long MinRuns = 3_000;

    /// <summary>Searches only when the next failure is asked for.</summary>
    public static IEnumerable<SearchResult> After(long seed, SwarmSearchOptions options, Func<SwarmSearchOptions, SwarmReport> search)
    {
        long last = Math.Min(SwarmSearchOptions.MaxFirstSeed, seed + Math.Max(MinRuns, options.Runs ?? 0));
        for (int found = 0; found < MaxFailures && seed < last; found++)
        {
            if (search(options with { FirstSeed = seed + 1, Runs = last - seed, KeepsGoing = false }).Failures is not [var failure])
            {
                yield break;
            }

            yield return failure;
            seed = failure.Plan.Seed;
        }
    }
}
