using System.CommandLine;

namespace RaftOrleans.Client;

/// <summary>The part of <c>scenario run</c> that a single run and a study share: which scenario, with which changes, and where.</summary>
internal sealed class ScenarioArguments
{
    public ScenarioArguments()
    {
        Name.CompletionSources.Add(static _ =>
            ScenarioLibrary.Shipped.Files.Concat(ScenarioLibrary.Shipped.Studies.Files)
                .Select(static file => Path.GetFileNameWithoutExtension(file)).Concat(OwnFiles()));
        Break.CompletionSources.Add(static _ => BrokenRule.All.Select(static rule => rule.Name));
        Set.CompletionSources.Add(static _ => GroupOptions.Names.Append("nodes").Select(static name => $"{name}="));
    }

    public Argument<string> Name { get; } = new("scenario")
    {
        Description = "Its name or number, or the path of a file",
        HelpName = "name or file",
    };

    public ScenarioPlaces Places { get; } = new();

    public Option<long?> Seed { get; } = new("--seed")
    {
        Description = "The seed of the run, or of a study's first run [default: the scenario's own]",
        HelpName = "n",
    };

    public Option<string[]> Set { get; } = new("--set")
    {
        Description = "Change a Raft option, nodes, a key of the network or the workload, or a parameter; may be repeated",
        HelpName = "name=value",
    };

    public Option<string?> Break { get; } = new("--break")
    {
        Description = "Run it with nodes that have a known bug, by its number or name",
        HelpName = "bug",
    };

    public Option<string?> Variant { get; } = VariantOptions.CreateName();

    public Option<bool> Off { get; } = new("--off") { Description = "Turn off the option or rule that the file names under 'off'" };

    public Option<string?> Report { get; } = new("--report")
    {
        Description = "Write a page with charts to this directory; for a single run also JSON, the history and the trace",
        HelpName = "dir",
    };

    public Option<string?> Trace { get; } = new("--trace")
    {
        Description = "Write every step of every node to this file, as NDJSON",
        HelpName = "file",
    };

    public Option<string?> Node { get; } = NodeProgramOption.Create();

    public Option<string?> NodeLag { get; } = NodeProgramOption.CreateLag();

    /// <summary>Takes the only variant of <c>--variants</c> if nothing else chooses one. It is called before all other members.</summary>
    /// <param name="varied">The texts of <c>--vary</c>.</param>
    public void ChooseVariant(Invocation run, Scenario file, IEnumerable<string> varied)
    {
        SettingValue[] changed =
        [
            .. varied.Select(text => CommandException.AsUsage(() => Variation.Parse(text, file.Parameters), "--vary")).OfType<Variation>()
                .Concat(file.Study?.Variations ?? []).SelectMany(static one => one.Levels).SelectMany(static level => level),
            .. Settings(run, file),
        ];
        string[] chosen = [.. changed.Where(static value => value.Setting.Path == "group.variant").Select(static value => value.Text)];
        foreach (string? variant in chosen.Select(KnownVariants.Read).DefaultIfEmpty(file.Group.Options.Variant))
        {
            VariantOptions.RequireOfNamedFile(run, variant);
        }

        if (file.NamesVariant || chosen is not [])
        {
            return;
        }

        run.ImpliedVariant = VariantOptions.Only(run);
        if (run.ImpliedVariant is null && Array.Find(changed, static value => ScenarioVariant.IsParameter(value.Setting)) is { } parameter)
        {
            throw CommandException.Usage($"{parameter.Setting.Name} is a parameter of a variant, and none runs", "name one with --variant");
        }
    }

    public IReadOnlyList<SettingValue> Settings(Invocation run, Scenario file) =>
        CommandException.AsUsage(() => ScenarioChanges.Read(file, AllSettings(run, [])), Set.Name);

    /// <summary>The scenario with all changes of the command line.</summary>
    /// <param name="varied">The values of a study's variant.</param>
    public Scenario Change(Invocation run, Scenario file, IReadOnlyList<SettingValue> varied)
    {
        if (run.Get(Off) && file.Off is null)
        {
            throw CommandException.Usage(
                $"--off: {file.Valid().Name} has no key 'off'", "change an option with --set, or break a rule with --break");
        }

        Scenario scenario = CommandException.AsUsage(() => ScenarioChanges.Apply(file, run.Get(Off), [.. Settings(run, file), .. varied]));
        if (run.Get(Break) is not { } bug)
        {
            return scenario;
        }

        return BrokenRule.Find(bug) is { } rule
            ? ScenarioFile.WithBrokenRule(scenario, rule.Name)
            : throw CommandException.Usage(
                $"--break is '{bug}'; it must be a number from 1 to {BrokenRule.All.Count} or a name",
                "list them with `raft fuzz --break list`");
    }

    /// <summary>The same changes, for the host.</summary>
    public ScenarioRequest Request(Invocation run, Scenario scenario, long seed, IReadOnlyList<SettingValue> varied) => new(
        scenario.Text,
        seed,
        run.Get(Off),
        [.. AllSettings(run, varied)],
        Name: scenario.IsNamed ? null : scenario.Name,
        Break: run.Get(Break) is null ? null : scenario.Group.BrokenRule);

    /// <summary>Opens the user's own nodes, or returns null.</summary>
    public NodePool? OpenNodes(Invocation run, Scenario scenario, IReadOnlyList<string> places, CancellationToken cancellation) =>
        run.Get(Node) is not null
            && (places is not [ScenarioPlaces.Simulated] || scenario.Group is not { BrokenRule: null, Options.Variant: null })
            ? throw CommandException.Usage("--node needs the simulated world and no broken rule or variant")
            : NodeProgramOption.Open(run, Node, cancellation);

    /// <summary>The command that repeats one run. It never contains a token or secret.</summary>
    public string CommandOf(Invocation run, IReadOnlyList<string> places, long seed, IReadOnlyList<SettingValue> varied)
    {
        List<string> words = ["raft", "scenario", "run", run.Get(Name), Seed.Name, $"{seed}"];
        words.AddRange(AllSettings(run, varied).SelectMany(setting => (string[])[Set.Name, setting]));
        words.AddRange(run.Get(Off) ? [Off.Name] : []);
        words.AddRange(run.Get(Break) is { } bug ? [Break.Name, bug] : []);
        words.AddRange(run.Get(Node) is { } program ? [Node.Name, program] : []);
        words.AddRange(places is [ScenarioPlaces.Simulated or ScenarioPlaces.Host] ? [] : [Places.On.Name, string.Join(',', places)]);
        if (places.Contains(ScenarioPlaces.Host))
        {
            words.AddRange(run.Settings.Gateway is { } gateway ? ["--gateway", $"{gateway}"] : ["--server", $"{run.Settings.Server}"]);
        }

        return string.Join(' ', words.Select(ShellWord.Quoted)) + run.VariantsWords;
    }

    /// <summary>The scenario files of the working directory, except those whose names a shell would have to quote.</summary>
    private static IEnumerable<string> OwnFiles() => Directory.EnumerateFiles(".", "*.y*ml", new EnumerationOptions())
        .Select(static file => Path.GetFileName(file))
        .Where(static name => name.All(static letter => char.IsLetterOrDigit(letter) || letter is '-' or '_' or '.'));

    private IEnumerable<string> AllSettings(Invocation run, IReadOnlyList<SettingValue> varied) =>
    [
        .. run.Get(Set) ?? [],
        .. (run.Get(Variant) ?? run.ImpliedVariant) is { } variant ? [$"group.variant={variant}"] : (string[])[],
        .. varied.Select(static value => value.ToString()),
    ];
}
