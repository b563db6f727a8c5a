using System.Diagnostics;

namespace RaftOrleans.Core;

/// <summary>
/// A client's write as activities: <see cref="Proposal"/> at the lab, and within it <see cref="Commit"/> at each node. None are made unless
/// a listener wants them.
/// </summary>
internal static class RaftActivities
{
    /// <summary>The name of their source.</summary>
    public const string SourceName = "RaftOrleans";

    /// <summary>A write as its client sees it.</summary>
    public const string Proposal = "raft.proposal";

    /// <summary>A write at one node: from when it comes there until the node answers. A leader answers when it is committed and applied.</summary>
    public const string Commit = "raft.commit";

    private static readonly ActivitySource Source = new(SourceName, typeof(RaftActivities).Assembly.GetName().Version?.ToString(3));

    /// <summary>Whether a listener wants the activities.</summary>
    public static bool AreListenedTo => Source.HasListeners();

    /// <summary>The parent activity of a node's work for a call, or null where the call is not traced.</summary>
    public static string? CurrentParent => Source.HasListeners() && Activity.Current is { Recorded: true } current ? current.Id : null;

    /// <summary>Follows a write from its caller's side.</summary>
    public static Task<ProposalAnswer> FollowAsync(string group, Func<Task<ProposalAnswer>> propose) =>
        Source.HasListeners()
            ? FollowAsync(() => Start(Proposal, parent: null)?.SetTag(RaftMeter.Group, group), propose)
            : propose();

    /// <summary>Follows a write at one node, in the same process.</summary>
    /// <param name="ask">Asks the node.</param>
    public static Task<ProposalAnswer> FollowAsync(string group, NodeId node, Func<Task<ProposalAnswer>> ask) =>
        Source.HasListeners() ? FollowAsync(() => StartCommit(group, node, Activity.Current?.Id), ask) : ask();

    /// <summary>A write has come to a node, perhaps from another process.</summary>
    /// <param name="parent">The parent activity, from <see cref="CurrentParent"/>; null where the call is not traced.</param>
    /// <returns>To be ended by <see cref="End"/>; null where no listener wants it.</returns>
    public static Activity? StartCommit(string group, NodeId node, string? parent) => parent is null
        ? null
        : Start(Commit, parent)?.SetTag(RaftMeter.Group, group).SetTag(RaftMeter.Node, node.ToString());

    /// <summary>A write was answered.</summary>
    public static void End(Activity? activity, ProposalOutcome outcome, long index)
    {
        if (activity is null)
        {
            return;
        }

        activity.SetTag("raft.outcome", outcome.ToString());
        if (outcome == ProposalOutcome.Applied)
        {
            activity.SetTag("raft.index", index);
        }
        else
        {
            activity.SetStatus(ActivityStatusCode.Error, outcome.ToString());
        }

        Stop(activity);
    }

    private static Activity? Start(string name, string? parent)
    {
        Activity? before = Activity.Current;
        try
        {
            return Source.StartActivity(name, ActivityKind.Internal, parent);
        }
        catch (Exception)
        {
            // A listener of the application has failed, which must not fail the write.
            Activity.Current = before;
            return null;
        }
    }

    private static void Stop(Activity? activity) => TelemetryListeners.Call(activity, static ended => ended?.Dispose());

    /// <summary>Starts the activity itself: started by its caller, it would still be the current one there when it is over.</summary>
    private static async Task<ProposalAnswer> FollowAsync(Func<Activity?> start, Func<Task<ProposalAnswer>> ask)
    {
        Activity? activity = start();
        try
        {
            ProposalAnswer answer = await ask();
            End(activity, answer.Outcome, answer.Index);
            return answer;
        }
        finally
        {
            Stop(activity);
        }
    }
}
