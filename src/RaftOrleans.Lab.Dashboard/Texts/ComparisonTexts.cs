namespace RaftOrleans.Lab.Dashboard;

/// <summary>Words of the page that compares two runs.</summary>
internal static class ComparisonTexts
{
    public const string Title = "Compare";
    public const string Heading = "Two runs side by side";
    public const string Hint =
        "Run it again with different options or a different seed. The run of this world gets the same commands at the same times. "
        + "A scenario gets the same steps, which may wait for different times. The first difference is highlighted.";
    public const string Run = "Run";
    public const string ThisRun = "The run of this world";
    public const string Seed = "Other seed";
    public const string SameSeed = "the same";
    public const string Option = "Other option";
    public const string NoOption = "none";
    public const string Value = "Value";
    public const string Start = "Compare";
    public const string Busy = "Running both...";
    public const string Left = "Left";
    public const string Right = "Right";
    public const string AsItIs = "as it is";
    public const string Open = "Open the run at this moment";
    public const string Before = "The same in both runs";
    public const string Nothing = "Nothing more happens.";
    public const string OfSearch = "a search run generates its faults and clients from its seed, so it cannot be compared";

    public static string TooLong(long events) => $"this run has more than {events:#,0} events; go back to an earlier moment";

    public static string TooMany(int most) => $"{most} other pages are comparing runs right now; try again in a moment";

    /// <summary>What is different in the right run.</summary>
    public static string Describe(RunVariant variant) => string.Join(", ",
    [
        .. variant.Seed is { } seed ? [CommonTexts.Seed(seed)] : Array.Empty<string>(),
        .. variant.Options.Select(static option => $"{option.Key} {option.Value}"),
    ]);

    /// <summary>The figures of a run, each with its name. Totals come with their rates, because two runs may differ in length.</summary>
    public static IReadOnlyList<(string Name, string Value)> Figures(ComparedRun run)
    {
        RunFigures figures = RunFigures.Of(run.Steps);
        TimeSpan duration = run.Result?.Duration ?? (run.Recording.Time - run.Began);
        return
        [
            ("duration", Words.Seconds(duration)),
            ("elections", $"{figures.Elections:#,0}"),
            ("leaders", $"{figures.Leaders:#,0}"),
            ("longest pause between commits", figures.LongestPause is { } pause ? $"{pause.TotalMilliseconds:#,0} ms" : "none"),
            WithRate("entries committed", figures.Committed),
            WithRate("messages", figures.Messages),
        ];

        (string, string) WithRate(string name, long total) =>
            (duration > TimeSpan.Zero ? $"{name}, {total / duration.TotalSeconds:#,0.#}/s" : name, $"{total:#,0}");
    }

    /// <summary>Says when the runs begin to differ.</summary>
    public static string Parting(RunComparison comparison) =>
        comparison.DiffersAt is not { } time ? $"Both runs are the same for all {comparison.SameSteps:#,0} steps."
        : comparison.SameSteps == 0 ? "The runs differ from the beginning."
        : $"Both runs are the same up to {Words.Seconds(time)}.";
}
