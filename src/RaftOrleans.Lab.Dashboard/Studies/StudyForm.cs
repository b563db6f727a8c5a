namespace RaftOrleans.Lab.Dashboard;

/// <summary>A study as a user has typed it. The names are those of the fields in the page.</summary>
internal sealed record StudyForm
{
    public const int DefaultRuns = 10;

    public string FileName { get; set; } = "";

    public string Text { get; set; } = "";

    /// <summary>The text as it was opened, to tell whether the user has edited it.</summary>
    public string OpenedText { get; set; } = "";

    /// <summary>Values of <c>--vary</c>, with semicolons between them.</summary>
    public string Vary { get; set; } = "";

    public string Runs { get; set; } = "";

    public bool IsSimulated { get; set; } = true;

    public bool IsOnHost { get; set; }

    /// <summary>Whether the user has typed in a field. A browser ends the lines of a text field in its own way.</summary>
    internal bool IsEdited => Text.ReplaceLineEndings() != OpenedText.ReplaceLineEndings() || !string.IsNullOrWhiteSpace(Vary + Runs);

    /// <exception cref="ScenarioFormatException">The text is no scenario.</exception>
    /// <exception cref="LabException">The study is invalid or too large.</exception>
    public StudyPlay Plan()
    {
        Scenario file = ScenarioFile.Draft(Text, FileName);
        string[] varied = Vary.Split(';', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
        Variation[] typed = [.. varied.Select(text => Variation.Parse(text, file.Parameters) ?? throw Invalid(StudyTexts.BadVary(text)))];
        StudyPlan plan = new(
            Variation.Combine(typed, file, set: []),
            values => ScenarioChanges.Apply(file, isOff: false, values),
            PlacesOf(file),
            Runs.Trim().Length == 0 ? file.Study?.Runs ?? DefaultRuns : ReadRuns(),
            file.Seed);

        // The user has no file of an example, and the console finds that by its name.
        bool isExample = ScenarioLibrary.Shipped.Studies.Files.Any(one => Path.GetFileName(one) == FileName && TextFile.Read(one) == Text);
        string name = isExample ? file.Name : ShellWord.Quoted(FileName);
        string options = string.Concat(varied.Select(static text => $" --vary {ShellWord.Quoted(text)}"));
        options += VariantsOption.For(plan.Variants.Select(static one => one.Scenario.Group.Options.Variant).Max(StringComparer.Ordinal));
        return new StudyPlay(file, plan, $"raft scenario run {name}{options} --runs {plan.Runs} --on {string.Join(',', plan.Places)}");
    }

    private static LabException Invalid(string message) => new(LabFailure.Invalid, message);

    private int ReadRuns() => ValueText.Amount(Runs) is >= 1 and <= ScenarioStudy.MaxRuns and long runs
        ? (int)runs
        : throw Invalid(StudyTexts.BadRuns(Runs));

    private string[] PlacesOf(Scenario file) => (IsSimulated, IsOnHost) switch
    {
        (_, true) when LiveScenario.WhyNotLive(file) is { } reason => throw Invalid(reason),
        (true, true) => [StudyPlan.Simulated, "host"],
        (true, false) => [StudyPlan.Simulated],
        (false, true) => ["host"],
        _ => throw Invalid(StudyTexts.NoWorld),
    };
}
