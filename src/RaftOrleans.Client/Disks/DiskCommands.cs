using System.CommandLine;

namespace RaftOrleans.Client;

/// <summary>Faults of nodes' disks, clocks and processes: <c>disk</c>, <c>clock</c> and <c>slow</c>.</summary>
internal sealed class DiskCommands : ICommandGroup
{
    private readonly Argument<string> _node = new("node")
    {
        Description = NodeArgument.Several,
        HelpName = "node",
    };
    private readonly Option<string?> _stall = new("--stall")
    {
        Description = "Stall all writes for a time such as 2s, or until --ok if no time is given",
        HelpName = "time",
        Arity = ArgumentArity.ZeroOrOne,
    };
    private readonly Option<string?> _latency = new("--latency")
    {
        Description = "Added to the time of every write: 20 or 20ms, 1s",
        HelpName = "time",
    };
    private readonly Option<bool> _fail = new("--fail") { Description = "Every write fails; the process stops at the first one" };
    private readonly Option<bool> _full = new("--full") { Description = "Every write that adds an entry or a snapshot fails" };
    private readonly Option<bool> _lie = new("--lie")
    {
        Description = "Acknowledge writes without syncing them; a crash loses them (beyond Raft's model)",
    };
    private readonly Option<bool> _corrupt = new("--corrupt")
    {
        Description = "One record is corrupt, so the node cannot restart",
    };
    private readonly Option<string?> _unsynced = new("--unsynced")
    {
        Description = "How much unsynced data a crash loses: everything, nothing, torn (simulated world only)",
        HelpName = "everything|nothing|torn",
    };
    private readonly Option<bool> _diskOk = new("--ok") { Description = "Clear all disk faults" };
    private readonly Option<string?> _step = new("--step")
    {
        Description = "How long it takes for every input: 20 or 20ms, 1s",
        HelpName = "time",
    };
    private readonly Option<bool> _speedOk = new("--ok") { Description = "Restore normal speed" };
    private readonly Option<string?> _offset = new("--offset")
    {
        Description = "Set the clock forward by this now: 500 or 500ms, 1h",
        HelpName = "time",
    };
    private readonly Option<string?> _drift = new("--drift")
    {
        Description = "The clock's drift: 0.1 or 10% for fast, -5% for slow [default: none]",
        HelpName = "share",
    };
    private readonly Option<bool> _clockOk = new("--ok")
    {
        Description = "Clear the drift; an earlier offset stays, because a node's time never goes back",
    };

    public IEnumerable<Command> Create(CommandScope scope)
    {
        _unsynced.AcceptOnly("everything", "nothing", "torn");
        _node.CompletionSources.Add(_ => [.. scope.KnownNodes, .. NodeArgument.AllWords]);
        yield return scope.Handle(
            new Command("disk", "Set the faults of a node's disk; all others are cleared")
            {
                _node, _stall, _latency, _fail, _full, _lie, _corrupt, _unsynced, _diskOk,
            },
            DiskAsync);
        yield return scope.Handle(
            new Command("slow", "Slow a node down by adding a delay to every input") { _node, _step, _speedOk },
            SlowAsync);
        yield return scope.Handle(
            new Command("clock", "Set a node's clock forward, or make it drift") { _node, _offset, _drift, _clockOk },
            ClockAsync);
    }

    private Task<int> DiskAsync(Invocation run, CancellationToken cancellation)
    {
        bool isStalled = run.IsGiven(_stall);
        bool isFault = isStalled || run.IsGiven(_latency) || run.IsGiven(_unsynced)
            || run.Get(_fail) || run.Get(_full) || run.Get(_lie) || run.Get(_corrupt);
        if (run.Get(_diskOk) == isFault)
        {
            throw CommandException.Usage(isFault
                ? "--ok clears all faults of the disk, so it cannot be combined with a fault"
                : "name a disk fault: --stall, --latency, --fail, --full, --lie, --corrupt, --unsynced, or --ok for none");
        }

        TimeSpan stall = isStalled && run.Get(_stall) is null ? DiskFaults.UntilMended : Time(run, _stall, "1h");
        UnsyncedLoss unsynced = run.Get(_unsynced) is { } loss ? Enum.Parse<UnsyncedLoss>(loss, ignoreCase: true) : UnsyncedLoss.Drawn;
        DiskFaults faults = new(
            stall, Time(run, _latency, "1h"), run.Get(_fail), run.Get(_full), run.Get(_lie), run.Get(_corrupt), unsynced);
        Check(faults.Validate());
        return run.ControlAsync("disk", DiskRequest.Of(Node(run), faults), cancellation);
    }

    private Task<int> ClockAsync(Invocation run, CancellationToken cancellation)
    {
        bool isFault = run.IsGiven(_offset) || run.IsGiven(_drift);
        if (run.Get(_clockOk) == isFault)
        {
            throw CommandException.Usage("name a clock fault: --offset, --drift or both, or --ok for none");
        }

        ClockFaults faults = new(Time(run, _offset, "24h"), Drift(run));
        Check(faults.Validate());
        return run.ControlAsync("clock", new ClockRequest(Node(run), faults.Offset.TotalMilliseconds, faults.Drift), cancellation);
    }

    private Task<int> SlowAsync(Invocation run, CancellationToken cancellation)
    {
        if (run.Get(_speedOk) == run.IsGiven(_step))
        {
            throw CommandException.Usage("give the delay for every input, such as --step 20ms, or --ok for normal speed");
        }

        TimeSpan step = Time(run, _step, "1m");
        Check(StepTimes.Validate(step));
        return run.ControlAsync("slow", new SlowRequest(Node(run), step.TotalMilliseconds), cancellation);
    }

    private string Node(Invocation run) => NodeArgument.ParseSeveral(run.Get(_node));

    private static void Check(IReadOnlyList<string> errors)
    {
        if (errors is [var error, ..])
        {
            throw CommandException.Usage(error);
        }
    }

    public static TimeSpan Time(Invocation run, Option<string?> option, string most) =>
        run.Duration(option, "ms", $"from 0 to {most}, for example 50ms or 1.5s") ?? TimeSpan.Zero;

    private double Drift(Invocation run)
    {
        if (run.Get(_drift) is not { } text)
        {
            return 0;
        }

        return ValueText.Number(text)
            ?? throw CommandException.Usage($"--drift is '{text}'; it must be -0.9 to 9, or -90% to 900%");
    }
}
