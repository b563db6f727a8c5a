// The namespace under which it was released.
namespace RaftOrleans.Lab;

/// <summary>
/// A line of the story with the steps behind it. An election of five nodes takes thirty lines: as one line, it leaves the crash that
/// caused it in sight.
/// </summary>
/// <param name="Headline">For an election, its result, or its first step before there is one.</param>
/// <param name="Steps">All steps of an election, oldest first; the headline alone for any other line.</param>
/// <param name="IsOver">False for an election that still goes on.</param>
internal sealed record StoryPart(LabEvent Headline, IReadOnlyList<LabEvent> Steps, bool IsOver)
{
    private static readonly HashSet<string> ElectionSteps =
    [
        nameof(TraceKind.ElectionStarted), nameof(TraceKind.RoleChanged), nameof(TraceKind.TermChanged), nameof(TraceKind.LeaderChanged),
        nameof(TraceKind.VoteGranted), nameof(TraceKind.VoteRefused), nameof(TraceKind.VoteReceived),
    ];

    /// <summary>Whether it has steps worth a list of their own.</summary>
    public bool IsElection => Steps.Count > 1;

    /// <summary>The last refusal of each voter to each candidate that has not won; empty for any other line.</summary>
    internal IEnumerable<LabEvent> Refusals => Steps
        .Where(step => step.Name == nameof(TraceKind.VoteRefused)
            && !(LabEvents.IsElection(Headline) && step.ReadFacts().Peer == Headline.Node))
        .Reverse().DistinctBy(static step => (step.Node, step.ReadFacts().Peer)).Reverse();

    /// <summary>The lines of a view without a list of steps. Only the refusals say why an election was lost.</summary>
    internal IEnumerable<LabEvent> Summary => Steps.Intersect(Refusals.Append(Headline));

    /// <param name="story">Lines in order of time.</param>
    /// <returns>Parts in the same order.</returns>
    public static IReadOnlyList<StoryPart> Of(IReadOnlyList<LabEvent> story)
    {
        List<StoryPart> parts = [];
        List<LabEvent> election = [];
        foreach (LabEvent line in story)
        {
            bool isStep = line.Kind == LabEventKind.Node && (ElectionSteps.Contains(line.Name) || IsRefusalDuringVote(line));

            // Elections can overlap, and each winner needs a line.
            bool startsOrWins = line.Name == nameof(TraceKind.ElectionStarted) || LabEvents.IsElection(line);
            if (!isStep || (startsOrWins && election.Exists(LabEvents.IsElection)))
            {
                End(isOver: true);
            }

            if (isStep)
            {
                election.Add(line);
            }
            else
            {
                parts.Add(new StoryPart(line, [line], IsOver: true));
            }
        }

        End(isOver: election.Exists(LabEvents.IsElection));
        return parts;

        // A heartbeat of the old leader often crosses the candidate's requests.
        bool IsRefusalDuringVote(LabEvent line) => line.Name == nameof(TraceKind.AppendRefused)
            && election.Exists(static step => step.Name == nameof(TraceKind.ElectionStarted)) && !election.Exists(LabEvents.IsElection);

        void End(bool isOver)
        {
            if (election.Count > 0)
            {
                // That a leader steps down says more than that it enters a term.
                LabEvent first = election is [{ Name: nameof(TraceKind.TermChanged) } entering, ..]
                    ? election.Find(step => step.Node == entering.Node && step.Name == nameof(TraceKind.RoleChanged)) ?? entering
                    : election[0];
                parts.Add(new StoryPart(election.FindLast(LabEvents.IsElection) ?? first, [.. election], isOver));
                election.Clear();
            }
        }
    }
}
