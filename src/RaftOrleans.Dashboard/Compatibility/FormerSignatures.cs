using System.Runtime.CompilerServices;

namespace RaftOrleans.Web.Dashboard;

// Compiled programs call these signatures. The low priority makes the compiler choose the current ones.
public sealed partial class LessonNarrator
{
    [Obsolete("Use the constructor with isBroken."), OverloadResolutionPriority(-1)]
    public LessonNarrator(bool isBusy, bool isAlone = false)
        : this(isBusy, isAlone, isBroken: false)
    {
    }
}

public static partial class LessonPace
{
    /// <summary>The speed of virtual time up to the next moment, and the duration by the wall clock.</summary>
    [Obsolete("Use TravelAsync.")]
    public static (double Speed, TimeSpan Time) ToTravel(TimeSpan way) => Travel(way);
}

public static partial class LessonTexts
{
    [Obsolete("Use the overload with isHeartbeat."), OverloadResolutionPriority(-1)]
    public static string AppendRefused(TraceStep step) => AppendRefused(step, isHeartbeat: false);
}

public sealed partial class RingLayout
{
    [Obsolete("Use the constructor with the dropped node."), OverloadResolutionPriority(-1)]
    public RingLayout(IReadOnlyList<IReadOnlyList<NodeId>> sides)
        : this(sides, dropped: null)
    {
    }
}

public partial class RingView
{
    [Obsolete("Use the overload with the place of the node.")]
    public Task MoveNodeAsync(string node, string companion) => MoveAsync(node, companion);
}

public static partial class SearchTexts
{
    [Obsolete("Pass the SearchFinding, whose run shows all faults.")]
    public static string Size(FailingRun run) => $"It takes {KillTableDocument.Describe(run)}.";
}

public sealed partial class RunOpener
{
    [Obsolete("Use the overload with a cancellation token."), OverloadResolutionPriority(-1)]
    public Task<OpenedWorld> OpenAsync(RunAddress address) => OpenAsync(address, CancellationToken.None);
}

public sealed partial class RunVisit
{
    [Obsolete("Use the constructor with an IJSRuntime.")]
    public RunVisit(
        DashboardState state, RunOpener opener, SavedRuns runs, ILab host, GroupWatches watches, GroupActivities activities, TimeProvider time)
        : this(state, opener, runs, host, watches, activities, time, script: null)
    {
    }
}

public sealed partial class StepHistory
{
    [Obsolete("Use the overload with a filter."), OverloadResolutionPriority(-1)]
    public SpaceTimeWindow Show(TimeSpan from, TimeSpan to, int most = SpaceTimeWindow.MostFlights) => Show(from, to, most, filter: null);
}

public sealed partial record TimelinePicture
{
    [Obsolete("Use the overload with watchedSince."), OverloadResolutionPriority(-1)]
    public static TimelinePicture Draw(ActivityReport report, GroupPast past, TimeSpan length, TimeSpan? moment, bool isVirtual) =>
        Draw(report, past, length, moment, isVirtual, watchedSince: null);
}
