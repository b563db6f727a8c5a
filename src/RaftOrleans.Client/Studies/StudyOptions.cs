using System.CommandLine;

namespace RaftOrleans.Client;

/// <summary>The options that turn <c>scenario run</c> into a study.</summary>
internal sealed class StudyOptions
{
    public Option<string[]> Vary { get; } = new("--vary")
    {
        Description = "Run with each of these values of anything that --set changes; a/b=1/2,3/4 varies two together; may be repeated",
        HelpName = "name=a,b,c",
    };

    public Option<int?> Runs { get; } = new("--runs")
    {
        Description = "Runs of each variant, with consecutive seeds [default: the file's, or 1]",
        HelpName = "n",
    };

    public Option<string?> Show { get; } = new("--show")
    {
        Description = $"Statistics of the runs beside the median; charts draw the first: {string.Join(", ", StudyStatistic.Names)}",
        HelpName = "mean,p99",
    };

    public Option<string?> Csv { get; } = new("--csv") { Description = "Write the measures of each run to this file", HelpName = "file" };

    public Option<int> Cores { get; } = CoresOption.Create("How many simulated runs at once; the results do not depend on it");

    /// <returns>Null if the command line asks for a single run.</returns>
    /// <exception cref="CommandException">The study is invalid or too large.</exception>
    public StudyPlan? Plan(Invocation run, ScenarioArguments arguments, Scenario file)
    {
        List<Variation> variations = Variations(run, file, arguments.Settings(run, file));
        IReadOnlyList<string> places = arguments.Places.AllChosen(run);
        int? runs = run.InRange(Runs, 1, ScenarioStudy.MaxRuns);

        // One variant with one seed is how a user replays a row of a file's study.
        runs ??= variations.Count == 0 && run.IsGiven(arguments.Seed) ? null : file.Study?.Runs;
        if (variations.Count == 0 && runs is null && places.Count <= 1 && run.Get(Csv) is null && run.Get(Show) is null)
        {
            return null;
        }

        if (Array.Find<Option>([arguments.Places.Step, arguments.Places.Keep, arguments.Trace], run.IsGiven) is { } single)
        {
            throw CommandException.Usage($"{single.Name} needs a single run, and this is a study", "choose one run with --seed and --set");
        }

        places = places.Count > 0 ? places : [ScenarioPlaces.Check(file, place: null)];
        long seed = run.Get(arguments.Seed) ?? file.Seed;
        StudyStatistic[]? shown = CommandException.AsUsage(
            () => run.Get(Show)?.Split(',', StringSplitOptions.TrimEntries).Select(StudyStatistic.Find).ToArray(), Show.Name);
        StudyPlan plan = CommandException.AsUsage(
            () => new StudyPlan(variations, values => arguments.Change(run, file, values), places, runs ?? 1, seed) { Shown = shown });
        foreach (StudyVariant variant in plan.Variants)
        {
            places.ToList().ForEach(place => ScenarioPlaces.Check(variant.Scenario, place));
        }

        return plan;
    }

    /// <summary>Those of the command line, and then those of the file that it leaves alone.</summary>
    private List<Variation> Variations(Invocation run, Scenario file, IReadOnlyList<SettingValue> settings)
    {
        Variation[] typed = [.. (run.Get(Vary) ?? []).Select(text => Read(text, file))];
        string[] varied = [.. typed.SelectMany(static one => one.Settings).Select(static setting => setting.Name)];
        string[] set = [.. settings.Select(static value => value.Setting.Name)];
        if (varied.Intersect(set).FirstOrDefault() is { } both)
        {
            throw CommandException.Usage($"{both} is in both --set and --vary; remove one");
        }

        return CommandException.AsUsage(() => Variation.Combine(typed, file, set));
    }

    private Variation Read(string text, Scenario file) => CommandException.AsUsage(() => Variation.Parse(text, file.Parameters), Vary.Name)
        ?? throw CommandException.Usage($"--vary is '{text}'; it must be a name and its values, for example nodes=3,5,7");
}
