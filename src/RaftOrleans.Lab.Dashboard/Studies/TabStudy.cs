using System.Text.Json;
using System.Text.Json.Serialization;
using Microsoft.JSInterop;

namespace RaftOrleans.Lab.Dashboard;

/// <summary>Saves a study in its browser tab, where it outlasts a reload and the host. The script saves what the user types.</summary>
internal sealed class TabStudy(IJSRuntime browser)
{
    /// <summary>About as many as the storage of a tab holds.</summary>
    private const int MaxRows = 10_000;
    private const int MaxBytes = 16 << 20;

    private int _starts;

    /// <summary>Saves another study, which has no rows yet.</summary>
    public void SaveOpened(StudyForm form)
    {
        _starts++;
        _ = CallAsync("start", "null");
        _ = CallAsync("save", "form", JsonSerializer.Serialize(form, StudyJson.Default.StudyForm));
    }

    /// <returns>Saves a finished row, until the next study starts.</returns>
    public Action<StudyRow> SaveStart(StudyForm form)
    {
        (int start, int rows) = (++_starts, 0);
        _ = CallAsync("start", JsonSerializer.Serialize(form, StudyJson.Default.StudyForm));
        return row =>
        {
            if (start == _starts && rows < MaxRows)
            {
                _ = CallAsync("save", $"row.{rows++}", JsonSerializer.Serialize(SavedRow.Of(row), StudyJson.Default.SavedRow));
            }
        };
    }

    /// <returns>Null if the tab does not answer, or holds a study of another version.</returns>
    public async Task<SavedStudy?> ReadAsync()
    {
        try
        {
            await using IJSStreamReference saved = await browser.InvokeAsync<IJSStreamReference>("dashboard.study.read");
            await using Stream json = await saved.OpenReadStreamAsync(MaxBytes);
            return await JsonSerializer.DeserializeAsync(json, StudyJson.Default.SavedStudy);
        }
        catch (Exception failure) when (failure is JsonException or TimeoutException || TabStorage.IsOfBrowser(failure))
        {
            return null;
        }
    }

    private async Task CallAsync(string function, params object[] arguments)
    {
        try
        {
            await browser.InvokeVoidAsync($"dashboard.study.{function}", arguments);
        }
        catch (Exception failure) when (TabStorage.IsOfBrowser(failure))
        {
            // The tab has gone, or its storage is full or forbidden. The study itself does not need it.
        }
    }
}

/// <param name="Started">The form as it was when the rows were begun.</param>
internal sealed record SavedStudy(StudyForm? Form, StudyForm? Started, SavedRow[] Rows);

/// <summary>A <see cref="StudyRow"/> with its variant by number.</summary>
internal sealed record SavedRow(
    string Place, int[] Levels, long Seed, string Result, bool? Holds, RunMeasures? Measures, string? Reason, StepHint[] Hints, int? Line)
{
    public static SavedRow Of(StudyRow row) =>
        new(row.Place, [.. row.Variant.Levels], row.Seed, row.Result, row.Holds, row.Measures, row.Reason, [.. row.Hints], row.FailedLine);

    public StudyRow In(StudyPlan plan) =>
        new(Place, plan.Variants.First(one => one.Levels.SequenceEqual(Levels)), Seed, Result, Holds, Measures, Reason)
        {
            Hints = Hints,
            FailedLine = Line,
        };
}

[JsonSerializable(typeof(SavedStudy))]
[JsonSourceGenerationOptions(DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull, RespectNullableAnnotations = true)]
internal sealed partial class StudyJson : JsonSerializerContext;
