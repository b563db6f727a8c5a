namespace RaftOrleans.Lab.Dashboard;

/// <summary>What the speaker sees in a window of their own.</summary>
/// <param name="Title">The name of the window.</param>
/// <param name="Place">The stop and the number of the step.</param>
/// <param name="Said">The sentence on the screen.</param>
/// <param name="Notes">The author's notes for this step or the latest one that has some.</param>
/// <param name="Next">What comes next, with its label; empty at the end.</param>
internal sealed record LessonNotes(string Title, string Place, string Said, IReadOnlyList<string> Notes, string Next)
{
    public static LessonNotes Of(Lesson lesson, int place)
    {
        LessonMoment now = lesson.Moments[place];
        LessonStop? stop = lesson.Stops.LastOrDefault(stop => stop.Place <= place);
        string? notes = lesson.Moments.Take(place + 1).Reverse().Select(static moment => moment.Notes).FirstOrDefault(static notes => notes is not null);
        string next = place + 1 < lesson.Moments.Count ? LessonTexts.Coming(Sentence(lesson.Moments[place + 1])) : "";
        return new LessonNotes(
            LessonTexts.Notes,
            $"{(stop is null ? "" : $"{LessonTexts.Stop(stop.Name)}, ")}{LessonTexts.Place(place, lesson.Moments.Count)}",
            Sentence(now),
            (notes ?? LessonTexts.NoNotes).Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries),
            next);
    }

    private static string Sentence(LessonMoment moment) => moment.Answer
        ?? (moment.IsSaidNow || moment.Question is not null || moment.Lines.Count == 0 ? moment.Sayings[0] : moment.Lines[0].Words);
}
