namespace RaftOrleans.Lab;

/// <summary>Lays the steps of one run out as lines, the same for the console and for the message of a failed test.</summary>
/// <param name="isVerbose">Whether to list every step with its findings, instead of telling the run.</param>
internal sealed class RunTranscript(bool isVerbose = false)
{
    /// <summary>As wide as the time before a sentence.</summary>
    private const string Margin = "             ";

    private bool _hasLegend;

    /// <param name="hasAsked">Whether the lines of its stop are printed already.</param>
    public IEnumerable<TranscriptLine> Of(TimelineEntry entry, bool hasAsked = false)
    {
        IEnumerable<TranscriptLine> stop = hasAsked ? [] : OfStop(entry.Question, entry.Telling?.Logs);

        // A host of an earlier release sends no telling.
        IEnumerable<TranscriptLine> step = isVerbose || entry.Telling is null ? Listed(entry) : Told(entry, entry.Telling);
        IEnumerable<TranscriptLine> failure = entry.Telling?.Failure is { } scene ? Picture(scene) : [];
        return [.. stop, .. step, .. failure];
    }

    public IEnumerable<TranscriptLine> OfStop(string? question, IReadOnlyList<string>? logs)
    {
        if (logs is null)
        {
            return question is null ? [] : [new(Margin, question, LineKind.Question)];
        }

        TranscriptLine caption = new(Margin, question ?? "The logs now:", LineKind.Question);
        return [new("", "", LineKind.Picture), caption, .. Picture(logs.Select(static row => $"  {row}"))];
    }

    private static string TimeOf(TimelineEntry entry) => FormattableString.Invariant($"{entry.Time.TotalSeconds,9:0.000} s  ");

    private static IEnumerable<TranscriptLine> Told(TimelineEntry entry, StepTelling telling)
    {
        string margin = TimeOf(entry);
        if (entry.Say is { } say)
        {
            // A sentence of the run has the names beside their nodes.
            yield return new(margin, telling is { Sentence: null, Names: { } names } ? $"{say} ({names}.)" : say, LineKind.Sentence);
            margin = Margin;
        }

        if (telling.Sentence is { } sentence)
        {
            bool isBroken = entry.Verdict == ScenarioVerdict.Broken;
            yield return isBroken ? new(margin, $"BROKEN: {sentence}", LineKind.Broken) : new(margin, sentence, LineKind.Sentence);
            margin = Margin;
        }

        if (entry.Hint is { } hint)
        {
            bool isTold = margin == Margin;
            yield return new(margin, isTold ? $"hint: {hint}" : $"hint for line {entry.Line}: {hint}", LineKind.Hint);
        }
    }

    private static IEnumerable<TranscriptLine> Listed(TimelineEntry entry)
    {
        if (entry.Say is { } say)
        {
            yield return new(Margin, say, LineKind.Sentence);
        }

        if (entry.Verdict is { } verdict)
        {
            yield return verdict == ScenarioVerdict.Held
                ? new(TimeOf(entry), $"met     {entry.What}", LineKind.Sentence)
                : new(TimeOf(entry), $"BROKEN  {entry.What}", LineKind.Broken);
            yield return new($"{Margin}        ", $"found: {entry.Found}", LineKind.Sentence);
        }
        else if (entry.What.Length > 0)
        {
            yield return new(TimeOf(entry), entry.What, LineKind.Sentence);
        }

        foreach (string remark in entry.Remarks)
        {
            yield return new(Margin, remark, LineKind.Hint);
        }
    }

    private IEnumerable<TranscriptLine> Picture(IEnumerable<string> rows)
    {
        TranscriptLine[] legend = _hasLegend ? [] : [new(Margin, $"  {LogRows.Legend}", LineKind.Legend)];
        _hasLegend = true;
        return [.. rows.Select(static row => new TranscriptLine(Margin, row, LineKind.Picture)), .. legend];
    }
}

/// <param name="Margin">A time or spaces. Further lines of the text begin below its first.</param>
internal sealed record TranscriptLine(string Margin, string Text, LineKind Kind)
{
    public override string ToString() => Margin + Text.ReplaceLineEndings("\n" + new string(' ', Margin.Length));
}

internal enum LineKind
{
    Sentence,
    Question,
    Broken,
    Hint,
    Legend,

    /// <summary>Its columns must stay as they are.</summary>
    Picture,
}
