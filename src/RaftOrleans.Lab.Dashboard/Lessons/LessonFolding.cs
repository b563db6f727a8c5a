namespace RaftOrleans.Lab.Dashboard;

/// <summary>
/// Leaves the steps of a lesson that teach something, so that a lecture can walk through it. Small and repeated events, and steps for which the
/// author has no words, are told with the next step.
/// </summary>
internal sealed class LessonFolding
{
    /// <summary>How often an event of one kind, such as an election, is a step of its own.</summary>
    private const int Often = 2;

    private readonly List<LessonMoment> _kept = [];
    private readonly Dictionary<string, int> _told = new(StringComparer.Ordinal);

    /// <summary>The moments that wait for the next step.</summary>
    private readonly List<LessonMoment> _folded = [];

    /// <param name="start">Index of the moment with which the lesson begins.</param>
    /// <returns>The moments that are left, and the index of the beginning among them.</returns>
    public static (IReadOnlyList<LessonMoment> Moments, int Start) Fold(IReadOnlyList<LessonMoment> moments, int start)
    {
        LessonFolding folding = new();
        int begin = 0;
        for (int place = 0; place < moments.Count; place++)
        {
            if (place == start)
            {
                folding.TellBefore(moments[place]);
                folding._told.Clear();
                begin = folding._kept.Count;
            }

            // The moment after a question answers it.
            bool isNeeded = place == start || place + 1 == moments.Count || (place > 0 && moments[place - 1].Question is not null);
            folding.Take(moments[place], isNeeded ? null : moments[place + 1]);
        }

        return (folding._kept, begin);
    }

    /// <param name="next">The next moment; null if this one is a step in any case.</param>
    private void Take(LessonMoment moment, LessonMoment? next)
    {
        if (next is not null && IsFolded(moment, next))
        {
            _folded.Add(moment with { Lines = [.. moment.Lines.Select(line => line with { IsSmall = IsMinor(line, moment) })] });
            return;
        }

        if (moment.Question is not null)
        {
            TellBefore(moment);
        }

        foreach (string happened in moment.Lines.Select(static line => line.Event).OfType<string>())
        {
            _told[happened] = _told.GetValueOrDefault(happened) + 1;
        }

        _kept.Add(moment.Question is null ? moment with { Lines = Join(moment) } : moment);
        _folded.Clear();
    }

    /// <summary>Makes a step of what was folded before a question or the beginning, which have no room for it, unless that says it all.</summary>
    private void TellBefore(LessonMoment next)
    {
        if (_folded is [.., var last] && _folded.SelectMany(static moment => moment.Lines).Any(line => !line.IsSmall && !line.IsSaidBy(next.Sayings[0])))
        {
            _folded.RemoveAt(_folded.Count - 1);
            _kept.Add(last with { Lines = Join(last) });
        }

        _folded.Clear();
    }

    private bool IsFolded(LessonMoment moment, LessonMoment next) =>
        moment is { IsSaidNow: false, Question: null, Answer: null }
        && moment.Lines.All(static line => !line.IsKey && (line.Holds is null || line.IsSmall))
        && (moment.IsSilent || moment.Lines.All(line => IsMinor(line, moment) || IsRepeated(line)) || (next.IsSaidNow && moment.StepCount == next.StepCount));

    /// <summary>Whether a line can be left out: it is small or repeated, or the latest sentence of the author has said it. Each leader is worth a line.</summary>
    private bool IsMinor(LessonLine line, LessonMoment moment) =>
        line.IsSmall || (line.Event != TraceEvents.Leader && IsRepeated(line)) || line.IsSaidBy(moment.Sayings[0]);

    private bool IsRepeated(LessonLine line) => line.Event is { } happened && _told.GetValueOrDefault(happened) >= Often;

    /// <summary>The lines of a moment with those that were folded, as far as there is room. Beside a sentence of the author small ones are left out.</summary>
    private IReadOnlyList<LessonLine> Join(LessonMoment moment)
    {
        LessonLine[] all =
        [
            .. _folded.SelectMany(static one => one.Lines)
                .Where(line => !moment.IsSaidNow || (!line.IsSmall && !line.IsSaidBy(moment.Sayings[0])))
                .Concat(moment.Lines).Distinct(),
        ];
        HashSet<LessonLine> fitting = [.. moment.Lines.Concat(all.OrderBy(static line => line.IsSmall)).Distinct().Take(LessonBuilder.MostLines)];
        return [.. all.Where(fitting.Contains)];
    }
}
