using Microsoft.JSInterop;

namespace RaftOrleans.Lab.Dashboard;

/// <summary>The study of one browser tab: its form, and its latest run. The run stops when the page is left or reloaded.</summary>
internal sealed class StudyDesk(ILab host, ScenarioPlays plays, KeptFiles files, PageDialogs dialogs, IJSRuntime browser) : IDisposable
{
    /// <summary>Stands in the address in the place of a scenario's name.</summary>
    public const string Address = "study";

    private const string FirstExample = "failover";

    private readonly TabStudy _tab = new(browser);

    /// <summary>Null until <see cref="RestoreAsync"/>.</summary>
    public StudyForm? Form { get; private set; }

    public StudyPlay? Play { get; private set; }

    /// <summary>Replaces the study and its result. It asks first if the user would lose typed text or runs.</summary>
    /// <returns>False if the user keeps them.</returns>
    public async Task<bool> OpenAsync(string fileName, string text)
    {
        SavedStudy? saved = Form is null ? await _tab.ReadAsync() : null;
        bool hasRuns = Play is { IsRunning: true } or { Finished: > 0 } || saved is { Rows: [_, ..] };
        if ((Form ?? saved?.Form) is { } shown && (shown.IsEdited || hasRuns)
            && !await dialogs.AskAsync(StudyTexts.Title, StudyTexts.DiscardQuestion(shown, hasRuns)))
        {
            return false;
        }

        Open(fileName, text);
        return true;
    }

    public Task<bool> OpenExampleAsync(string name) => OpenAsync($"{name}.yaml", ScenarioLibrary.Shipped.Load(name).Text);

    /// <summary>Continues with what the tab had before a reload, or else with an example.</summary>
    public async Task RestoreAsync()
    {
        SavedStudy? saved = Form is null ? await _tab.ReadAsync() : null;
        Form ??= saved?.Form;
        if (Form is null)
        {
            Open($"{FirstExample}.yaml", ScenarioLibrary.Shipped.Load(FirstExample).Text);
        }

        Form!.IsOnHost &= plays.HostWorld == ScenarioPlays.Orleans;
        if (saved is { Started: { } started, Rows: [_, ..] rows } && Play is null)
        {
            StudyPlay play = Play = started.Plan();
            await play.RunAsync(place: null, () => play.RestoreAsync(rows, files));
        }
    }

    /// <exception cref="ScenarioFormatException">The text is no scenario.</exception>
    /// <exception cref="LabException">The study is invalid or too large, or too many run already.</exception>
    public void Start()
    {
        StudyPlay play = Form!.Plan();
        Play?.Stop();
        IDisposable place = plays.TakePlace();
        Action<StudyRow> save = _tab.SaveStart(Form);
        Play = play;
        _ = play.RunAsync(place, () => play.PlayAsync(host, files, save));
    }

    public void Dispose() => Play?.Stop();

    private void Open(string fileName, string text)
    {
        Play?.Stop();
        Play = null;
        Form = (Form ?? new()) with { FileName = fileName, Text = text, OpenedText = text, Vary = "", Runs = "" };
        _tab.SaveOpened(Form);
    }
}
