using System.Collections.Immutable;

namespace RaftOrleans.Lab;

/// <summary>What a run in this process has asked and told, for the pages that show its group. It outlives that group.</summary>
internal sealed class ScenarioBoard
{
    /// <summary>The entries of each log that the last picture has.</summary>
    public const int LogColumns = 6;

    private const int MaxEndedRuns = 20;
    private const int MaxChapters = 50;
    private const int MaxSentences = 4;

    private static ImmutableList<ScenarioBoard> _all = [];

    private readonly string _group;
    private ScenarioStop? _asked;

    private ScenarioBoard(string group) => _group = group;

    /// <summary>The stop at which the run waits, or null.</summary>
    public ScenarioStop? Stop { get; private set; }

    /// <summary>What has happened from each stop to the next, oldest first.</summary>
    public ImmutableList<RunChapter> Chapters { get; private set; } = [];

    /// <summary>Null while the run lasts.</summary>
    public RunEnding? Ending { get; private set; }

    public static ScenarioBoard? Of(string group) => _all.Find(board => board._group == group);

    public static ScenarioBoard Open(string group)
    {
        ScenarioBoard opened = new(group);
        ImmutableInterlocked.Update(
            ref _all, all => all.RemoveRange(all.Where(static board => board.Ending is not null).SkipLast(MaxEndedRuns)).Add(opened));
        return opened;
    }

    public void Wait(ScenarioStop stop) => Stop = _asked = stop;

    public void Continue() => Stop = null;

    /// <summary>The run starts again.</summary>
    public void Clear() => Chapters = [];

    public void Tell(TimelineEntry entry)
    {
        if (_asked is not null || entry.Question is not null || Chapters.IsEmpty)
        {
            Chapters = [.. Chapters.TakeLast(MaxChapters - 1), new RunChapter(entry.Question, [])];
            _asked = null;
        }

        IEnumerable<TranscriptLine> told =
            new RunTranscript().Of(entry).Where(static line => line.Kind is LineKind.Sentence or LineKind.Broken);
        TranscriptLine[] all = [.. Chapters[^1].Lines, .. told];

        // The first sentence answers the question, and the last ones describe the picture.
        Chapters =
            Chapters.SetItem(Chapters.Count - 1, Chapters[^1] with { Lines = [.. all.Take(1), .. all.Skip(1).TakeLast(MaxSentences - 1)] });
    }

    /// <summary>Call it while the group still exists.</summary>
    public async Task EndAsync(ScenarioResult result, ILabGroup group, CancellationToken cancellation)
    {
        int met = result.Expectations.Count(static one => one.Verdict == ScenarioVerdict.Held);
        string verdict = $"{result.Scenario} {result.Verdict}: {met} of {Plural.Of(result.Expectations.Count, "expectation")} met";
        Ending =
            new RunEnding(verdict, result.Held) { Picture = result.KeptGroup is null ? await TryReadAsync(group, cancellation) : null };
    }

    /// <summary>Ends a run that has no result.</summary>
    public void Abandon(string reason) => Ending ??= new RunEnding($"The run has no verdict, because {reason}", Held: false);

    private static async Task<LastPicture?> TryReadAsync(ILabGroup group, CancellationToken cancellation)
    {
        try
        {
            GroupStatus status = await group.GetStatusAsync(cancellation);
            long first = LogRows.FirstColumn(status.Nodes, LogColumns);
            IReadOnlyList<DrawnLog> logs = await LogRows.ReadAsync(group, status, first, LogColumns, cancellation);
            return new LastPicture(status, await group.GetNetworkAsync(cancellation), first, logs);
        }
        catch (LabException)
        {
            // A lost silo must not cost the verdict.
            return null;
        }
    }
}

/// <param name="Question">Null before the first stop, and at a stop without one.</param>
internal sealed record RunChapter(string? Question, IReadOnlyList<TranscriptLine> Lines);

internal sealed record RunEnding(string Verdict, bool Held)
{
    /// <summary>Null if the group stays, or did not answer.</summary>
    public LastPicture? Picture { get; init; }
}

/// <param name="First">The index of the first column of the logs.</param>
internal sealed record LastPicture(GroupStatus Status, NetworkStatus Network, long First, IReadOnlyList<DrawnLog> Logs);
