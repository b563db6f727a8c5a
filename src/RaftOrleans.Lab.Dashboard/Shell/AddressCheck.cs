namespace RaftOrleans.Lab.Dashboard;

/// <summary>Reads the values of an address with the parser of files and the console. Each method returns null for other text.</summary>
internal static class AddressValues
{
    /// <summary>Real time counts from 1970, and the calendar ends in the year 9999.</summary>
    private static readonly TimeSpan LatestMoment = TimeSpan.FromSeconds(100_000_000_000);

    public static long? Whole(string? text) => text is null ? null : ValueText.Amount(text);

    public static long? Count(string? text) => Whole(text) is >= 0 and var count ? count : null;

    public static bool? Flag(string? text) => text is "0" or "1" ? text == "1" : ValueText.Flag(text);

    /// <summary>A bare number is in seconds.</summary>
    public static TimeSpan? Time(string? text) =>
        text is not null && ValueText.Time(text, "s") is { } time && time < LatestMoment ? time : null;
}

/// <summary>A value of an address that no page can show.</summary>
/// <param name="Name">The name of its parameter.</param>
internal sealed record WrongValue(string Name, string Message);

/// <summary>Checks an address before any page reads it, so that a mistake never shows something else.</summary>
internal static class AddressCheck
{
    private const string ANumber = "it must be a whole number";
    private const string ACount = "it must be a whole number from 0";
    private const string AFlag = "it must be 1 or 0";
    private const string ATime = "it must be a time, such as 1.2 or 1200ms";
    private const string ANode = "it must be a node, such as n2";

    private static readonly string[] Pages = [.. PanelList.At(PanelPlace.Page).Select(static page => page.Name)];

    /// <summary>For each parameter: what to write instead of a text, or null if the text is right.</summary>
    private static readonly (string Name, Func<string, string?> Advice)[] Rules =
    [
        (DashboardState.ViewParameter, static text => OneOf(text.ToLowerInvariant(), Pages)),
        (EmbedAddress.Parameter, static text =>
            EmbedAddress.Split(text).Except(EmbedAddress.AllParts)
                .Select(static part => OneOf(part, EmbedAddress.AllParts)).FirstOrDefault()),
        (ScenariosPanel.Parameter, static text => OneOf(text, [.. RunOpener.Scenarios, StudyDesk.Address])),
        (SearchPanel.Parameter, static text => text is SearchPanel.RealNode or SearchPanel.File || BrokenRule.Find(text) is not null
            ? null
            : "it must be the number or name of a known bug"),
        (RunAddress.SeedParameter, static text => Unless(AddressValues.Whole(text), ANumber)),
        (RunAddress.OffParameter, static text => Unless(AddressValues.Flag(text), AFlag)),
        (RunAddress.VariantParameter, static text => KnownVariants.WhyNot(KnownVariants.Read(text))),
        (LessonView.Parameter, static text => Unless(AddressValues.Flag(text), AFlag)),
        (EmbedAddress.ThemeParameter, static text => OneOf(text, ["light", "dark"])),
        (RunAddress.TimeParameter, static text => Unless(AddressValues.Time(text), ATime)),
        (RunAddress.EventsParameter, static text => Unless(AddressValues.Count(text), ACount)),
        (RunAddress.CommandsParameter, static text => Unless(AddressValues.Count(text), ACount)),
        (RunVariant.SeedParameter, static text => Unless(AddressValues.Whole(text), ANumber)),
        (RunVariant.OptionsParameter, static text =>
            RunVariant.Split(text).All(static option => option.Length == 2) ? null : "it must be option=value, such as preVote=false"),
        (Selection.NodeParameter, static text => NodeId.TryParse(text, out _) ? null : ANode),
        (Selection.PeerParameter, static text => NodeId.TryParse(text, out _) ? null : ANode),
        (Selection.EntryParameter, static text => Unless(AddressValues.Count(text), ACount)),
        (Selection.MessageParameter, static text => Unless(AddressValues.Count(text), ACount)),
        (Selection.MomentParameter, static text => Unless(AddressValues.Time(text), ATime)),
    ];

    /// <summary>The parameters that say nothing without one of some others.</summary>
    private static readonly (string Name, string[] OneOf)[] Needs =
    [
        (RunAddress.EventsParameter, [RunAddress.CommandsParameter]),
        (RunAddress.CommandsParameter, [RunAddress.EventsParameter]),
        (RunAddress.EventsParameter, [RunAddress.TimeParameter]),
        (RunAddress.TimeParameter, [RunAddress.ScenarioParameter, RunAddress.RunParameter]),
        (RunAddress.StopParameter, [RunAddress.ScenarioParameter, RunAddress.RunParameter]),
        (RunAddress.SeedParameter, [RunAddress.ScenarioParameter, RunAddress.RunParameter]),
        (RunAddress.OffParameter, [RunAddress.ScenarioParameter]),
        (RunAddress.VariantParameter, [RunAddress.ScenarioParameter]),
    ];

    /// <returns>The first wrong value, or null.</returns>
    public static WrongValue? FindWrong(Func<string, string?> parameter)
    {
        foreach ((string name, Func<string, string?> adviceFor) in Rules)
        {
            if (parameter(name) is { } text && adviceFor(text) is { } advice)
            {
                return new WrongValue(name, $"{name} is '{Words.Short(text)}'; {advice}");
            }
        }

        return Needs.Where(need => parameter(need.Name) is not null && need.OneOf.All(other => parameter(other) is null))
            .Select(static need => new WrongValue(need.Name, $"{need.Name} needs {string.Join(" or ", need.OneOf)} beside it"))
            .FirstOrDefault();
    }

    private static string? OneOf(string text, IReadOnlyList<string> words) => words.Contains(text) ? null : Spelling.Advice(text, words);

    private static string? Unless(object? value, string advice) => value is null ? advice : null;
}
