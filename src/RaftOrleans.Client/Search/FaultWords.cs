namespace RaftOrleans.Client;

/// <summary>The kinds of faults of the search as people write and read them.</summary>
internal static class FaultWords
{
    private const string All = "all";
    private const string Drawn = "drawn";

    /// <summary>Reads kinds with commas between them.</summary>
    /// <returns>The kinds, or null for only those drawn from each seed, and whether drawn kinds are added.</returns>
    /// <exception cref="CommandException">A word is none of them.</exception>
    public static (FaultKinds? Kinds, bool IsDrawnToo) Parse(string text)
    {
        FaultKinds kinds = FaultKinds.None;
        bool isDrawnToo = false;
        foreach (string word in text.Split(',', StringSplitOptions.TrimEntries))
        {
            isDrawnToo |= word.IsWord(Drawn);
            kinds |= word.ToLowerInvariant() switch
            {
                All => FaultKinds.All,
                Drawn => FaultKinds.None,
                _ => FaultCatalog.Find(word)?.Kind ?? throw CommandException.Usage(
                    $"--faults names '{word}', which is not a kind of fault", "list them with `raft fuzz --list-faults`"),
            };
        }

        return (isDrawnToo && kinds == FaultKinds.None ? null : kinds, isDrawnToo);
    }

    /// <summary>Tells all kinds, and what Raft's model says of them.</summary>
    public static int List(Invocation run) => run.Show(
        new { faults = FaultCatalog.All.Select(fault => new { fault.Name, model = Word(fault), fault.Meaning, fault.Reason }) },
        () => run.Terminal.Table(
            ["name", "Raft's model", "what happens", "because"],
            FaultCatalog.All,
            fault => [fault.Name, Word(fault), fault.Meaning, fault.Reason]));

    private static string Word(FaultDescription fault) => fault.Coverage == FaultCoverage.Covered ? "covered" : "beyond";
}
