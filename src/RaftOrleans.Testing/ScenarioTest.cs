namespace RaftOrleans.Testing;

/// <summary>Finds the scenario that a test names, and turns its result into the outcome of the test.</summary>
internal static class ScenarioTest
{
    /// <summary>A run draws its pictures only for a reader.</summary>
    public static ScenarioRunOptions Options { get; } = new() { Narrate = static _ => { } };

    /// <remarks>Tests run in their output folder, to which a project copies no file unless it is told to.</remarks>
    public static Scenario Load(string nameOrFile, string sourceFile)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(nameOrFile);
        if (typeof(ScenarioTest).Assembly.GetManifestResourceStream(nameOrFile) is { } builtIn)
        {
            using StreamReader text = new(builtIn);
            return ScenarioFile.Parse(text.ReadToEnd(), nameOrFile);
        }

        string[] folders = [Environment.CurrentDirectory, .. Above(sourceFile), .. Above(AppContext.BaseDirectory)];
        return ScenarioFile.Load(folders.Select(folder => Path.Combine(folder, nameOrFile)).FirstOrDefault(File.Exists) ?? throw new FileNotFoundException(
            $"'{nameOrFile}' is neither a built-in scenario nor a file in {folders[0]}, in {folders[1]} or above them; a file needs its extension", nameOrFile));
    }

    public static ScenarioResult RequireHeld(Scenario scenario, ScenarioResult result)
    {
        if (result.Held)
        {
            return result;
        }

        RunTranscript transcript = new();
        string details = string.Join('\n', (IEnumerable<string>)
        [
            .. result.Expectations.Where(static one => one.Verdict == ScenarioVerdict.Broken).Select(Summary),
            .. result.Violation is { Words: var words } && !result.Expectations.Any(one => one.Found == words)
                ? [$"First violation: {words}"]
                : (string[])[],
            .. result.Hint is { } hint ? [$"Hint: {hint}"] : (string[])[],
            "Steps:",
            .. result.Timeline.SelectMany(step => transcript.Of(step)).Select(static line => $"{line}"),
        ]);
        throw result.Undecided is { } stall
            ? new TimeoutException($"{scenario.Name} has no verdict: {stall}. Run fewer tests in parallel.\n{details}")
            : new InvalidOperationException($"{scenario.Name} does not hold with seed {result.Seed}.\n{details}");

        // The steps state a violation, beside the logs that show it.
        string Summary(ExpectationResult broken) => broken.IsViolation
            ? $"{scenario.Source}, {broken.Place} (line {broken.Line}): expected that {broken.Told}; see BROKEN below"
            : $"{scenario.Source}, {broken}";
    }

    private static IEnumerable<string> Above(string path) => Path.GetDirectoryName(path) is { Length: > 0 } folder ? [folder, .. Above(folder)] : [];
}
