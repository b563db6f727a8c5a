using System.Diagnostics;

namespace RaftOrleans.Simulation;

/// <summary>Gives every run of a search a verdict: an exception or a flood of events becomes a violation, which ends the run.</summary>
/// <remarks>It counts events and reads no real clock or heap, so the same seed gets the same verdict on any machine.</remarks>
internal sealed class RunGuard(World world, RunLimits limits, Action<Violation> report)
{
    /// <summary>After so many events it looks at the limits.</summary>
    private const int Interval = 256;

    private int _uncounted;
    private double _excess;
    private TimeSpan _countedAt;

    public bool CatchesExceptions { get; init; } = true;

    /// <summary>Whether an exception belongs to the run. An interrupt does not, nor does a user's program that cannot start.</summary>
    public static bool IsOfRun(Exception error) => error is not (OperationCanceledException or LabException);

    public static Violation ViolationOf(Exception error, TimeSpan now)
    {
        DiagnosticMethodInfo? thrower = new StackTrace(error).GetFrames().Select(DiagnosticMethodInfo.Create)
            .FirstOrDefault(static method => method?.DeclaringTypeName?.StartsWith(nameof(RaftOrleans), StringComparison.Ordinal) == true);
        string place = thrower is null ? "it" : $"{thrower.DeclaringTypeName!.Split('.')[^1]}.{thrower.Name}";
        return new Violation(
            SafetyProperty.NodeIntegrity,
            now,
            "nodes and clients handle every event",
            $"{place} threw {error.GetType().Name}: {error.Message}");
    }

    /// <summary>Whether it turns an exception into a verdict. A failure to write the events to a file is none.</summary>
    public bool Catches(Exception error) => CatchesExceptions && IsOfRun(error) && (error is not IOException || world.Log.Text is null);

    public void Threw(Exception error) => report(ViolationOf(error, world.Now));

    /// <summary>Counts an event.</summary>
    /// <param name="waiting">How many are scheduled.</param>
    public void Count(int waiting)
    {
        if (++_uncounted < Interval)
        {
            return;
        }

        _excess = Math.Max(0, _excess + _uncounted - ((world.Now - _countedAt).TotalSeconds * limits.PerSecond));
        (_uncounted, _countedAt) = (0, world.Now);
        if (waiting > limits.Waiting)
        {
            Flood($"this run has room for {limits.Waiting} events at a time", $"{waiting} wait, which is a flood");
        }
        else if (_excess > limits.Burst)
        {
            Flood($"this run may have {limits.Burst} events more than its nodes and clients explain", "it has more, which is a flood");
        }
    }

    private void Flood(string fact, string conflict) => report(new Violation(SafetyProperty.Liveness, world.Now, fact, conflict));
}

/// <summary>How many events a run may have.</summary>
/// <param name="Burst">Events beyond the rate.</param>
/// <param name="PerSecond">The rate, in simulated time.</param>
/// <param name="Waiting">Events that are scheduled at the same time. They hold most of a run's memory.</param>
internal sealed record RunLimits(long Burst, double PerSecond, long Waiting)
{
    /// <summary>A usual run has a few thousand events in all.</summary>
    private const int Room = 200_000;

    /// <summary>The most that repeated windows explain, so that a true flood still ends its run within seconds.</summary>
    private const int MostRepeated = 5_000_000;

    /// <summary>The events of one exchange between two nodes, with its writes, timers and duplicates, and much to spare.</summary>
    private const int PerExchange = 20;

    /// <summary>The ending of a sketch has few calls, and each of its messages takes a millisecond.</summary>
    public static RunLimits OfSketch { get; } = new(Room, PerExchange * MembershipChurn.MaxNodes * 1_000, Room);

    /// <summary>Each pair of nodes may talk without a pause, besides the heartbeats and the calls of clients.</summary>
    public static RunLimits Of(SearchPlan plan)
    {
        int nodes = Math.Max(plan.Nodes, MembershipChurn.MaxNodes);
        double exchanges = (nodes * PerSecondOf(plan.Options.HeartbeatInterval)) + (plan.Clients * PerSecondOf(plan.ThinkTime))
            + PerSecondOf(plan.World.LatencyMin + plan.World.LatencyMax);
        long planned = plan.Schedule?.Count ?? (long)(plan.FaultTime / plan.FaultInterval * FaultCatalog.All.Count);

        // A message that overtakes another makes the leader send its window again, at worst once for each message of a long repair.
        double appends = plan.Clients * PerSecondOf(plan.ThinkTime) * plan.FaultTime.TotalSeconds / plan.Options.MaxEntriesPerMessage;
        double again = plan.Faults.HasFlag(FaultKinds.Reordering) ? 2 * appends * plan.Options.MaxInflightMessages : 0;
        return new RunLimits(Room + (long)Math.Min(again, MostRepeated), PerExchange * nodes * exchanges, Room + planned);

        static double PerSecondOf(TimeSpan interval) => (double)TimeSpan.TicksPerSecond / Math.Max(1, interval.Ticks);
    }
}
