namespace RaftOrleans.Simulation;

/// <summary>The sketches that a failing run of the search can give: its own, and then those of its plan with other seeds.</summary>
/// <remarks>
/// A run may not repeat by hand, as when it needs a torn write. The same group under the same kinds of faults soon fails again.
/// </remarks>
internal static class SketchSources
{
    /// <param name="plans">The plans of the failure, the smallest first. The last one is varied.</param>
    /// <param name="otherSeeds">With how many further seeds.</param>
    public static IEnumerable<(Sketch Sketch, long? Seed)> Of(
        SearchPlan[] plans, int otherSeeds, SketchTarget target, CancellationToken cancellation)
    {
        SearchPlan whole = plans[^1];
        IEnumerable<SearchPlan> others = Enumerable.Range(1, otherSeeds)
            .Select(more => whole with { Seed = whole.Seed + more, Schedule = null });
        foreach (SearchPlan plan in plans.Concat(others.TakeWhile(_ => !cancellation.IsCancellationRequested)))
        {
            MoveRecorder? recorder = null;
            SearchObserver observer = new() { AtBegin = group => group.Inputs = recorder = new MoveRecorder(group) };
            bool mayFail = plans.Contains(plan) || Failing(plan, new SearchObserver()) is not null;
            if (mayFail && Failing(plan, observer) is { } failed)
            {
                IEnumerable<Move> away = target.NeedsEnding ? failed.Away : [];
                Move[] moves = [.. recorder!.Moves, .. away.Select((move, place) => move with { Id = recorder.Moves.Count + place + 1 })];
                yield return (new Sketch(plan.Nodes, plan.Options, moves), plan.Seed);
            }
        }

        SearchResult? Failing(SearchPlan plan, SearchObserver observer)
        {
            SearchResult result = target.WithNodes(guests => SearchRun.Execute(
                plan, target.Bug, observer, new KeyValueWorkload(guest: guests is null ? null : node => guests.NodeOf("", node))));
            return result.Failure?.Property == target.Property ? result : null;
        }
    }
}
