namespace RaftOrleans.Lab.Dashboard;

/// <summary>Words of the card with a study.</summary>
internal static class StudyTexts
{
    public const string Title = "Measure in a study";
    public const string Lead = "A study runs a scenario many times with different values. Edit an example, or open your own file.";
    public const string Example = "Example";
    public const string Text = "Scenario text";
    public const string Vary = "Vary";
    public const string VaryHint = "nodes=3,5; loss=0,10%";
    public const string Runs = "Runs";
    public const string Chart = "Chart";
    public const string Csv = "Download the CSV";
    public const string Report = "Report of the study";
    public const string NoWorld = "Choose at least one world.";

    public static string RunsHint => $"the file's, or {StudyForm.DefaultRuns}";

    public static string Progress(StudyPlay play) => $"{play.Finished} of {Plural.Of(play.Length, "run")}";

    public static string BadRuns(string text) => $"{Runs} is '{text}'; it must be a whole number from 1 to {ScenarioStudy.MaxRuns:N0}.";

    internal static string DiscardQuestion(StudyForm form, bool hasRuns) => (form.IsEdited, hasRuns) switch
    {
        (true, true) => $"You have edited and run {form.FileName}. Discard your changes and its runs?",
        (true, false) => $"You have edited {form.FileName}. Discard your changes?",
        _ => $"You have run {form.FileName}. Discard its runs?",
    };

    public static string BadVary(string text) => $"'{text}' must be a name and its values, for example nodes=3,5,7.";
}
