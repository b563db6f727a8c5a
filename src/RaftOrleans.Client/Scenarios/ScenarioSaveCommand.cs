using System.CommandLine;

namespace RaftOrleans.Client;

/// <summary>Keeps an experiment that was done by hand: <c>scenario save</c>.</summary>
internal sealed class ScenarioSaveCommand
{
    private readonly Argument<string> _file = new("file") { Description = "The file to write, such as mine.yaml" };
    private readonly Option<bool> _force = new("--force") { Description = "Overwrite the file if it exists" };

    public Command Create(CommandScope scope) => scope.Handle(
        new Command(
            "save", "Save a group's faults, writes and steps by hand from the console and the dashboard as a scenario")
        {
            _file, _force, VariantOptions.CreateFile(),
        },
        SaveAsync);

    private async Task<int> SaveAsync(Invocation run, CancellationToken cancellation)
    {
        string path = run.Get(_file);
        FileOutput.KeepScript(path);
        if (!run.Get(_force) && File.Exists(path))
        {
            throw CommandException.Usage($"{path} already exists", "choose another name, or add --force to overwrite it");
        }

        RaftConnection connection = await run.ConnectAsync(cancellation);
        SavedScenario saved = (await connection.GetAsync<SavedScenario>("scenario", cancellation)).Value;
        FileOutput.Write(path, () => File.WriteAllText(path, saved.Text));
        foreach (string omitted in saved.NotSaved)
        {
            run.Terminal.Warn($"not saved: {omitted}");
        }

        if (saved.Variant is { } variant && KnownVariants.Find(variant) is null)
        {
            run.Terminal.Warn($"the file was not tried, because the variant '{variant}' is not loaded here; name its file with --variants");
            return Done($"raft scenario run {ShellWord.Quoted(path)}{VariantsOption.For(variant)}", held: null);
        }

        string? failure = Replay(run.Terminal, saved.Text, path, cancellation);
        if (failure is not null)
        {
            run.Terminal.Warn(Diagnostic.Because("the scenario does not hold in the simulator", failure));
        }

        return Done($"raft scenario run {ShellWord.Quoted(path)}{run.VariantsWords}", held: failure is null);

        int Done(string command, bool? held) => run.Done(
            Terminal.Clean($"saved {Plural.Of(saved.Steps, "step")}; run the file with: {command}"),
            new { File = path, saved.Steps, saved.NotSaved, Held = held });
    }

    /// <summary>A session may have depended on luck, or on something that was not saved.</summary>
    /// <returns>The first failure, or null.</returns>
    private static string? Replay(Terminal terminal, string text, string path, CancellationToken cancellation)
    {
        try
        {
            ScenarioResult result = ScenarioRunner.RunSimulated(ScenarioFile.Parse(text, path), cancellation: cancellation);
            if (result.Timeline.FirstOrDefault(static step => step.Report is { IsSkipped: true }) is { } skipped)
            {
                terminal.Warn($"a replay differs from the session: {path}:{skipped.Line}: {skipped.Hint}");
            }

            return result.Expectations
                .Where(static expectation => expectation.Verdict == ScenarioVerdict.Broken)
                .Select(broken => $"{path}:{broken.Line} expected that {broken.Expected}, but {broken.Found.ReplaceLineEndings(" ")}")
                .FirstOrDefault();
        }
        catch (ScenarioFormatException failure)
        {
            return failure.Errors[0].ToString();
        }
    }
}
