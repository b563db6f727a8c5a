using System.CommandLine;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace RaftOrleans.Client;

/// <summary>The option <c>--scenario</c> of the searches, which writes their failure as a short scenario file.</summary>
internal sealed class ScenarioOption
{
    private string? _written;

    public Option<string?> Option { get; } = new("--scenario")
    {
        Description = "Write the failure to this file, as the shortest exact scenario that is found",
        HelpName = "file",
    };

    /// <summary>The words that lead from a failure to this option.</summary>
    public static string Advice(string command) => $"  write it as a short scenario with: {command} --scenario found.yaml";

    /// <summary>Finds out before a search whether there is a place for the file.</summary>
    /// <returns>Whether it is wanted.</returns>
    /// <exception cref="CommandException">It cannot be written.</exception>
    public bool Prepare(Invocation run)
    {
        if (run.Get(Option) is not { } path)
        {
            return false;
        }

        if (Path.Exists(path))
        {
            throw CommandException.Usage($"{path} already exists", "choose another name, or delete it");
        }

        string? folder = FileOutput.Write(path, () => Path.GetDirectoryName(Path.GetFullPath(path)));
        return Directory.Exists(folder) ? true : throw CommandException.Usage($"cannot write {path}, because there is no folder {folder}");
    }

    /// <summary>
    /// Prints the result of a search, and concludes it. People see the result first, because shrinking takes time. The JSON document
    /// comes last, because it names the file that was written.
    /// </summary>
    /// <param name="conclude">May call <see cref="Write"/>.</param>
    public void Show(Invocation run, object document, Action tell, Action conclude)
    {
        _written = null;
        if (!run.Json)
        {
            tell();
            conclude();
            return;
        }

        JsonNode json = JsonSerializer.SerializeToNode(document, WireJson.Indented)!;
        try
        {
            conclude();
        }
        finally
        {
            if (_written is not null)
            {
                json["scenario"] = _written;
            }

            run.Terminal.Json(json);
        }
    }

    /// <param name="program">The user's program, or null.</param>
    /// <param name="find">Hands the failure to the finder.</param>
    /// <param name="path">The file, unless it is that of the option.</param>
    /// <param name="later">The further failures of the search, for the case that this one gives no file; or null.</param>
    /// <exception cref="CommandException">No file shows the failure, or it cannot be written.</exception>
    public void Write(
        Invocation run,
        SafetyProperty property,
        BrokenRule? bug,
        string? variant,
        NodePool? program,
        Func<ScenarioFinder, FoundScenario?> find,
        CancellationToken cancellation,
        string? path = null,
        IEnumerable<SearchResult>? later = null)
    {
        (FoundScenario? found, string whyNot) = Find(property, find);
        if (found is null && later is not null && !cancellation.IsCancellationRequested)
        {
            run.Narration.Wrapped($"this run gives no file, because {whyNot}; the search continues");
            found = later.Select(failure => Find(failure.Violations[0].Property, finder => finder.FindInRun(failure.Plan)).Found)
                .FirstOrDefault(static file => file is not null);
        }

        path ??= run.Get(Option)!;
        if (found is null)
        {
            throw CommandException.Failed($"{path} was not written, because "
                + (cancellation.IsCancellationRequested ? "the interrupt came before a first file had failed" : whyNot));
        }

        Save(run, path, found, program, isComplete: !cancellation.IsCancellationRequested);

        (FoundScenario? Found, string WhyNot) Find(SafetyProperty violated, Func<ScenarioFinder, FoundScenario?> start) =>
            SearchTeller.WithBar(run.Terminal, "shrinking", bar =>
            {
                SketchTarget target = program is null
                    ? new SketchTarget(violated, bug) { PlainOptions = PaperPreset.PlainElections with { Variant = variant } }
                    : new ProgramTarget(violated, program) { PlainOptions = PaperPreset.PlainElections };
                ScenarioFinder finder = new(target, bar is null ? null : Show, cancellation);
                return (start(finder), WhyNot(finder, target));

                void Show(int steps) => (bar.IsIndeterminate, bar.Description) = (true, $"shrinking, {Plural.Of(steps, "step")}");
            });
    }

    /// <summary>The file of the option, or else one in a directory; null without both.</summary>
    public string? PathOf(Invocation run, string? directory, string variant) =>
        run.Get(Option) ?? (directory is null ? null : Path.Combine(directory, $"{KnownVariants.BareName(variant)}-found.yaml"));

    /// <summary>Writes the file, and says how to run it. Only a file that the command has named itself replaces an earlier one.</summary>
    /// <exception cref="CommandException">It cannot be written.</exception>
    public void Save(Invocation run, string path, FoundScenario found, NodePool? program = null, bool isComplete = true)
    {
        FileOutput.Write(path, () =>
        {
            using StreamWriter file = new(new FileStream(path, run.IsGiven(Option) ? FileMode.CreateNew : FileMode.Create));
            file.Write(found.File.Write(found.Result, Remarks(found, program, isComplete)));
        });
        _written = path;
        Tell(run, found.File, path, program, isComplete);
    }

    private static string WhyNot(ScenarioFinder finder, SketchTarget target) => finder.Obstacle switch
    {
        FileObstacle.TooLong => $"the shortest way to the failure has more than the {Scenario.MaxSteps} steps of a file",
        FileObstacle.NotShown => "steps repeat the failure, but the checks of a scenario do not notice it",
        FileObstacle.FailsWithCorrectNode => "each file that shows the failure also fails with a correct node",
        _ when finder.Unsayable is not [] =>
            $"the run has {Prose.List(finder.Unsayable)}, which steps cannot repeat, and its other events do not fail",
        _ when target.NeedsEnding => "the group serves after the events of the run are repeated one by one and all is healed",
        _ => "the failure does not come again when the events of the run are repeated one by one",
    };

    private static IEnumerable<string> Remarks(FoundScenario found, NodePool? program, bool isComplete)
    {
        FoundFile file = found.File;
        string source = file.Seed is { } seed ? $"A run of the search with seed {seed}" : "A way that the exhaustive search has found";
        yield return file.Gap is { } gap
            ? Prose.Sentences($"{gap}")
            : $"{source}, shrunk until {(isComplete ? "no step can go" : "an interrupt came")}.";
        yield return (file.Target.Bug, program) switch
        {
            ({ } bug, _) => $"It holds as it is. It fails if {bug.Broken}:",
            (_, not null) => "It holds with the built-in node. It has failed with the user's node:",
            _ when file.Options.Variant is { } variant => $"It holds with standard Raft. It fails with the variant '{variant}':",
            _ => "It has failed with the built-in node, so no correct node has tried it yet:",
        };
        foreach (string line in found.Conflict)
        {
            yield return $"  {Terminal.Clean(line)}";
        }

        if (file.Target.Bug is { } planted)
        {
            yield return "The comments tell the run with that bug. To plant it in a test, remove the '#' of the next line.";
            yield return $"rules: {{ broken: {planted.Name} }}";
        }
    }

    private static void Tell(Invocation run, FoundFile file, string path, NodePool? program, bool isComplete)
    {
        Terminal terminal = run.Narration;

        // A bare word would name a built-in scenario.
        string named = Path.HasExtension(path) || Path.GetFileName(path) != path ? path : $"./{path}";
        string command = Terminal.Clean($"raft scenario run {ShellWord.Quoted(named)}{run.VariantsWords}"
            + (file.Target.Bug is { } bug ? $" --break {bug.Name}" : "")
            + (program is null ? "" : $" --node {ShellWord.Quoted(program.Name)}"));
        terminal.Line(Terminal.Clean($"wrote {path}: {Plural.Of(file.Length, "step")} on {Plural.Of(file.Nodes, "node")}")
            + (isComplete ? "" : ", the smallest before the interrupt"));
        terminal.Line($"  it fails with: {command}");
        if (program is not null)
        {
            return;
        }

        if (file.WhyOnlySimulated is { } why)
        {
            terminal.Line($"  run it in the simulator, because {why}");
            return;
        }

        terminal.Line($"  watch it on grains with: {command} --on host");
        string registered = KnownVariants.Find(file.Options.Variant) is { } variant ? $", after new {variant.Class}().Register()" : "";
        terminal.Line($"  keep it as a test on Orleans' TestingHost{registered}:");
        terminal.Line("    [Fact]");
        terminal.Line($"    public Task The_nodes_keep_{file.Target.Property}() =>");
        terminal.Line(Terminal.Clean($"        RaftTestCluster.RunScenarioAsync({SavedYaml.Text(Path.GetFileName(path))});"));
    }
}
