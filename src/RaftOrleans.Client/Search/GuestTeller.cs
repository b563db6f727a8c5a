namespace RaftOrleans.Client;

/// <summary>Prints what a search has learned about the user's node: whether it repeats a run, and its standard error.</summary>
internal static class GuestTeller
{
    private const int MostCharacters = 200;

    /// <summary>What is usually behind it, by the end of a word in the command of the node. A compiled program does not tell its language.</summary>
    private static readonly (string End, string Causes)[] Causes =
    [
        (".py", "the order of a set, hash() of a text, random without the seed of 'start', time.time(), a thread"),
        ("js", "Date.now(), Math.random(), a timer or a promise that ends later"),
        (".go", "the order of a map, math/rand without the seed of 'start', time.Now(), a goroutine"),
        ("java", "the order of a HashMap, new Random() without the seed of 'start', System.nanoTime(), a thread"),
        ("dotnet", "the order of a HashSet of texts, Random.Shared, DateTime.Now, a task"),
        ("", "the order of a hash table, random numbers without the seed of 'start', the clock of the machine, a thread"),
    ];

    /// <summary>Names the failures at once, because a user's program can take minutes to repeat and shrink them.</summary>
    public static void Announce(Terminal terminal, IEnumerable<SearchResult> failures)
    {
        foreach (SearchResult failure in failures)
        {
            terminal.Line($"seed {failure.Plan.Seed} fails; `--seed {failure.Plan.Seed} --runs 1` finds it again");
        }
    }

    public static void Tell(Terminal terminal, bool json, string node, GuestDifference? difference)
    {
        if (difference is null)
        {
            return;
        }

        string what = $"this node is not deterministic: {difference.Node} gave two answers to the same inputs, so the run was not shrunk";
        if (json)
        {
            terminal.Warn(what);
            return;
        }

        IReadOnlyList<string> words = CommandText.SplitProgram(node);
        string causes = Array.Find(Causes, cause => words.Any(word => word.EndsWith(cause.End, StringComparison.OrdinalIgnoreCase))).Causes;
        terminal.Line(what);
        terminal.Line($"  input   {Short(difference.Input)}");
        terminal.Line($"  first   {Short(difference.First)}");
        terminal.Line($"  second  {Short(difference.Second)}");
        terminal.Line($"  usual causes: {causes}, or something that it keeps from before 'start'");
    }

    /// <summary>Saves the standard error of a run beside its file, and prints the lines before its violation.</summary>
    /// <param name="guest">The run; null if the nodes are not those of the user.</param>
    /// <param name="until">Another moment to print up to, or null.</param>
    public static void ShowStandardError(Invocation run, GuestExplanation? guest, string file, TimeSpan? until = null)
    {
        if (guest is not null)
        {
            StandardErrorReport.Show(run, guest.StandardError, Path.ChangeExtension(file, null), until ?? guest.Run.Violation?.Time);
        }
    }

    private static string Short(string text) => Terminal.Clean(Excerpt.Of(text, MostCharacters));
}
