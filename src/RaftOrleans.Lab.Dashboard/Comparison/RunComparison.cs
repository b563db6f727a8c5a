namespace RaftOrleans.Lab.Dashboard;

/// <summary>Two runs, and where they part.</summary>
public sealed class RunComparison
{
    /// <summary>How much of the runs is drawn after their first difference.</summary>
    private static readonly TimeSpan Drawn = TimeSpan.FromSeconds(5);

    private readonly StepHistory _left = new();
    private readonly StepHistory _right = new();

    private RunComparison(ComparedRun left, ComparedRun right) => (Left, Right) = (left, right);

    public ComparedRun Left { get; }

    public ComparedRun Right { get; }

    /// <summary>When the first step differs; null if no step does.</summary>
    public TimeSpan? DiffersAt { get; private set; }

    /// <summary>Number of steps before that.</summary>
    public int SameSteps { get; private set; }

    /// <summary>Number of lines that are the same in both runs, from the beginning on.</summary>
    public int SameLines { get; private set; }

    public IReadOnlyList<NodeId> Nodes { get; private set; } = [];

    /// <summary>The messages of one run.</summary>
    public SpaceTimeWindow Show(bool isRight, TimeSpan from, TimeSpan to) => (isRight ? _right : _left).Show(from, to);

    internal static async ValueTask<RunComparison> OfAsync(ComparedRun left, ComparedRun right, Breaks breaks)
    {
        RunComparison comparison = new(left, right);
        await comparison.FindDifferenceAsync(breaks);
        comparison.SameLines = left.Lines.Zip(right.Lines).TakeWhile(static pair => pair.First.IsLike(pair.Second)).Count();
        await comparison.DrawAsync(left, comparison._left, breaks);
        await comparison.DrawAsync(right, comparison._right, breaks);
        return comparison;
    }

    private async ValueTask FindDifferenceAsync(Breaks breaks)
    {
        int most = Math.Min(Left.Steps.Count, Right.Steps.Count);
        while (SameSteps < most && Left.Steps[SameSteps] == Right.Steps[SameSteps])
        {
            SameSteps++;
            if (breaks.IsDue())
            {
                await breaks.TakeAsync();
            }
        }

        DiffersAt = new[] { Left, Right }.Where(run => run.Steps.Count > SameSteps).Select(run => (TimeSpan?)run.Steps[SameSteps].Time).Min();
    }

    /// <summary>Takes the steps of a run into its picture. A history keeps an outline of long runs only, so it ends soon after the difference.</summary>
    private async ValueTask DrawAsync(ComparedRun run, StepHistory history, Breaks breaks)
    {
        HashSet<NodeId> nodes = [.. Nodes];
        foreach (TraceStep step in run.Steps)
        {
            nodes.Add(step.Node.WithoutIncarnation());
            if (DiffersAt is null || step.Time < DiffersAt + Drawn)
            {
                history.Take(step);
            }

            if (breaks.IsDue())
            {
                await breaks.TakeAsync();
            }
        }

        Nodes = [.. nodes.Where(static node => node.IsMember).Order()];
    }
}
