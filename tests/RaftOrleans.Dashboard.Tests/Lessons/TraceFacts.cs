using RaftOrleans.Consensus;
using RaftOrleans.Verification;

namespace RaftOrleans.Dashboard.Tests;

/// <summary>The events of one step of a lesson, and what had happened before.</summary>
/// <param name="trace">All steps of the run.</param>
/// <param name="from">Index of the first event of the step.</param>
/// <param name="to">Index after its last event.</param>
internal sealed class TraceFacts(IReadOnlyList<TraceStep> trace, int from, int to)
{
    /// <summary>The events of this step.</summary>
    public IEnumerable<TraceStep> Now => trace.Skip(from).Take(to - from);

    /// <summary>All events up to the end of this step, the latest first.</summary>
    public IEnumerable<TraceStep> Past
    {
        get
        {
            for (int i = to - 1; i >= 0; i--)
            {
                yield return trace[i];
            }
        }
    }

    public bool Has(string happened, string node, Func<TraceStep, bool>? isIt = null) =>
        Now.Any(step => step.Event == happened && $"{step.Node}" == node && isIt?.Invoke(step) != false);

    /// <summary>The latest state of a node.</summary>
    public TraceState StateOf(string node) => Past.First(step => $"{step.Node}" == node && step.State is not null).State!.Value;

    /// <summary>A step and all events before it, the latest first.</summary>
    public IEnumerable<TraceStep> Before(TraceStep step) => Past.SkipWhile(other => !ReferenceEquals(other, step));

    /// <summary>The messages that the node of a step has received by then, the latest first.</summary>
    public IEnumerable<TraceMessage> Received(TraceStep step) =>
        Before(step).Where(other => other.Event == TraceEvents.Recv && other.Node == step.Node).Select(static other => other.Message!);

    /// <summary>The state of a node before the input that has led to a step.</summary>
    public TraceState StateBefore(TraceStep step) => Before(step).Where(other => other.Node == step.Node && other.State is not null)
        .SkipWhile(static other => other.Event is not (TraceEvents.Recv or TraceEvents.Client or TraceEvents.Control or TraceEvents.Tick or TraceEvents.Timeout or TraceEvents.Synced))
        .ElementAt(1).State!.Value;

    /// <summary>Whether a log ended with an entry of another term before a step. Replacing a conflicting entry always has that effect.</summary>
    public bool HasChangedLog(TraceStep step) =>
        Before(step).Where(other => other.Node == step.Node && other.State is not null).SkipWhile(other => other.Time == step.Time)
            .Select(static other => other.State!.Value).Take(1).Append(StateBefore(step))
            .Any(earlier => earlier.LastTerm != step.State!.Value.LastTerm);

    /// <summary>The state of a voter when the request came. A busy node takes several inputs before it remarks on them.</summary>
    public TraceState StateAsked(TraceStep vote) => Before(vote).First(step => step.Event == TraceEvents.Recv && step.Node == vote.Node
        && step.Message is { Type: "RV" or "PV" } message && message.From == vote.Peer).State!.Value;

    /// <summary>The end of a candidate's log when it asked for the vote that a step gives or refuses.</summary>
    public (long Index, long Term) LogAsked(TraceStep vote)
    {
        TraceMessage asked = Before(vote).First(step => step.Event == TraceEvents.Recv && step.Node == vote.Node
            && step.Message is { Type: "RV" or "PV" } message && message.From == vote.Peer).Message!;
        return (asked.LastLogIndex!.Value, asked.LastLogTerm!.Value);
    }

    /// <summary>Whether a majority of those that vote had told the leader that it holds an entry, or was the leader, when that took it as committed.</summary>
    public bool IsOnMajority(TraceStep commit)
    {
        (string leader, long index, long term) = ($"{commit.Node}", commit.Index, commit.State!.Value.Term);
        HashSet<string> holders = [leader];
        foreach (TraceStep step in Before(commit).TakeWhile(step => step.State?.Term != term - 1 || $"{step.Node}" != leader))
        {
            if (step.Event == TraceEvents.Recv && $"{step.Node}" == leader && step.Message is { Type: "AER", Ok: true } reply && reply.Match >= index && reply.Term == term)
            {
                holders.Add($"{reply.From}");
            }
            else if (step.Event == TraceEvents.Recv && $"{step.Node}" == leader && step.Message is { Type: "ISR", Ok: true } installed && installed.LastLogIndex >= index)
            {
                holders.Add($"{installed.From}");
            }
        }

        return VotersOf(leader, commit).All(voters => voters.Count(holders.Contains) > voters.Count / 2);
    }

    /// <summary>The voters as a node knows them at an event, or else at the end; two groups while it needs both.</summary>
    public IReadOnlyList<IReadOnlyList<string>> VotersOf(string node, TraceStep? at = null)
    {
        string? members = (at is null ? Past : Before(at))
            .FirstOrDefault(step => step.Event == nameof(TraceKind.MembershipChanged) && $"{step.Node}" == node)?.Why;
        return members is null
            ? [[.. trace.TakeWhile(static step => step.Event == TraceEvents.Start).Select(static step => $"{step.Node}")]]
            : [.. members.Replace("back to ", "", StringComparison.Ordinal).Replace(" together", "", StringComparison.Ordinal).Split(',')[0]
                .Split(" and ").Select(static group => group.Split(' ', StringSplitOptions.RemoveEmptyEntries))];
    }
}
