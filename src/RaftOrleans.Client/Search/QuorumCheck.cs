namespace RaftOrleans.Client;

/// <summary>Decides the quorums of a variant before a search samples the rest.</summary>
internal static class QuorumCheck
{
    /// <returns>Null for standard Raft.</returns>
    /// <inheritdoc cref="VariantOptions.Asking" path="/exception"/>
    public static QuorumProof? Decide(Invocation run, string? name, IReadOnlyList<int>? sizes) =>
        VariantOptions.Asking(name, () => VariantUse.Decide(name, sizes, words => Tell(run, words)));

    public static void Tell(Invocation run, string decided) => run.Narration.Wrapped(Terminal.Clean(decided));

    /// <summary>Ends a command whose quorums are unsafe.</summary>
    /// <param name="directory">Gets the scenario if the user has named no file; null for no scenario then.</param>
    public static int Fail(Invocation run, ScenarioOption scenario, string variant, QuorumProof proof, string? directory)
    {
        object document = new { Variant = variant, KnownVariants.Find(variant)!.Build, Quorums = VerdictReport.Document(proof) };
        scenario.Show(run, document, tell: static () => { }, conclude: () => Write(run, scenario, variant, proof.Gap!, directory));
        return ExitCode.Failed;
    }

    /// <inheritdoc cref="Fail" path="/param"/>
    public static void Write(Invocation run, ScenarioOption scenario, string variant, QuorumGap gap, string? directory)
    {
        if (scenario.PathOf(run, directory, variant) is not { } path)
        {
            run.Narration.Line(ScenarioOption.Advice("the same command and"));
            return;
        }

        scenario.Save(run, path, GapScenario.Find(gap, variant)
            ?? throw CommandException.Failed($"{path} was not written, because {GapScenario.WhyNone}"));
    }
}
