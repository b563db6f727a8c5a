using System.CommandLine;

namespace RaftOrleans.Client;

/// <summary>Keeps an experiment that was done by hand: <c>scenario save</c>.</summary>
internal sealed class ScenarioSaveCommand
{
    private readonly Argument<string> _file = new("file") { Description = "The file to write, such as mine.yaml" };
    private readonly Option<bool> _force = new("--force") { Description = "Overwrite the file if it exists" };

    public Command Create(CommandScope scope) => scope.Handle(
        new Command(
            "save", "Save a group's faults, writes and steps by hand from the console and the dashboard as a scenario") { _file, _force },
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

        string? failure = Replay(run.Terminal, saved.Text, path, cancellation);
        if (failure is not null)
        {
            run.Terminal.Warn(Diagnostic.Because("the scenario does not hold in the simulator", failure));
        }

        return run.Done(
            Terminal.Clean($"saved {Words.Count(saved.Steps, "step")}; run the file with: raft scenario run {FileOutput.Quoted(path)}"),
            new { File = path, saved.Steps, saved.NotSaved, Held = failure is null });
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
