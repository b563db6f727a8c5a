namespace RaftOrleans.Simulation;

/// <summary>Checks the parts of a saved run, because users edit such files. Each method says why its part is invalid, or returns null.</summary>
internal static class RunChecks
{
    private const int MaxClients = 1_000;
    private const int MaxKeys = 1_000_000;

    /// <summary>The maximum number of fault intervals in a plan whose schedule is still to be drawn.</summary>
    private const int MaxIntervals = 100_000;

    /// <summary>A run multiplies the times of its plan by up to a few thousand, which must not overflow.</summary>
    private static readonly TimeSpan MaxDuration = TimeSpan.FromDays(365);

    private static readonly TimeSpan MaxMoment = 100 * MaxDuration;

    /// <summary>The first problem of some parts.</summary>
    public static string? First<T>(IEnumerable<T> parts, Func<T, string?> whyNot) =>
        parts.Select(whyNot).FirstOrDefault(static problem => problem is not null);

    public static string? WhyNotMoment(string name, TimeSpan time) => WhyNot(name, time, TimeSpan.Zero, MaxMoment);

    public static string? WhyNot(SearchPlan? plan)
    {
        if (plan is null || plan.Options is null || plan.World is null)
        {
            return "the plan, its options or its world are missing";
        }

        TimeSpan tick = TimeSpan.FromTicks(1);
        return WhyNot(nameof(plan.Nodes), plan.Nodes, 1, GroupSpecification.MaxNodes)
            ?? WhyNot(nameof(plan.Clients), plan.Clients, 0, MaxClients)
            ?? WhyNot(nameof(plan.Keys), plan.Keys, 1, MaxKeys)
            ?? WhyNot(nameof(plan.Reads), plan.Reads, 0, 1)
            ?? WhyNot(nameof(plan.LeaseReads), plan.LeaseReads, 0, 1)
            ?? WhyNot(nameof(plan.Sessions), plan.Sessions, 0, 1)
            ?? WhyNot(nameof(plan.FaultInterval), plan.FaultInterval, tick, MaxDuration)
            ?? WhyNot(nameof(plan.FaultTime), plan.FaultTime, TimeSpan.Zero, MaxDuration)
            ?? WhyNot(nameof(plan.ThinkTime), plan.ThinkTime, tick, MaxDuration)
            ?? WhyNot(nameof(plan.Patience), plan.Patience, tick, MaxDuration)
            ?? WhyNot(nameof(plan.SessionTimeout), plan.SessionTimeout, tick, MaxDuration)
            ?? WhyNot(nameof(plan.StateTime), plan.StateTime, TimeSpan.Zero, MaxDuration)
            ?? WhyNot(plan.World)
            ?? FirstOf(plan.Options.Validate())
            ?? (plan.Schedule is { } schedule ? First(schedule, WhyNot)
                : plan.FaultTime / plan.FaultInterval > MaxIntervals ? $"FaultTime must be at most {MaxIntervals} times FaultInterval"
                : null);
    }

    public static string? WhyNot(WorldOptions world) =>
        WhyNot(nameof(world.LatencyMin), world.LatencyMin, TimeSpan.Zero, MaxDuration)
        ?? WhyNot(nameof(world.Revision), world.Revision, 0, WorldOptions.Default.Revision)
        ?? WhyNot(nameof(NarrowLinks.BytesPerSecond), world.NarrowLinks?.BytesPerSecond ?? 1, 1, long.MaxValue)
        ?? WhyNot(nameof(NarrowLinks.Unit), world.NarrowLinks?.Unit ?? 1, 1, LinkEnd.DefaultUnit)
        ?? WhyNot(nameof(world.LatencyMax), world.LatencyMax, world.LatencyMin, MaxDuration)
        ?? WhyNot(nameof(world.SyncMin), world.SyncMin, TimeSpan.Zero, MaxDuration)
        ?? WhyNot(nameof(world.SyncMax), world.SyncMax, world.SyncMin, MaxDuration)
        ?? WhyNot(nameof(world.TimerLatenessMax), world.TimerLatenessMax, TimeSpan.Zero, MaxDuration)
        ?? WhyNot(nameof(world.PausedInboxLimit), world.PausedInboxLimit, 0, int.MaxValue)
        ?? WhyNotDefined(nameof(world.Latency), world.Latency);

    public static string? WhyNot(Violation? violation) => violation is null ? null
        : violation.Fact is null || violation.Conflict is null ? "the fact or the conflict of its violation is missing"
        : WhyNotDefined(nameof(violation.Property), violation.Property) ?? WhyNotMoment("the time of its violation", violation.Time);

    /// <summary>Checks the values of a command. Whether its group and nodes exist shows only when the run is repeated.</summary>
    public static string? WhyNot(RecordedCommand recorded) => WhyNotMoment(nameof(recorded.At), recorded.At) ?? recorded.Command switch
    {
        WorldCommand.CreateGroup create =>
            FirstOf(create.Specification.Validate()) is { } error ? $"a group cannot be created: {error}" : null,
        WorldCommand.PlannedFaults faults => WhyNot(faults.Plan),
        WorldCommand.ChangeOptions change => FirstOf(change.Options.Validate()),
        WorldCommand.Hold hold => WhyNot(nameof(hold.By), hold.By, TimeSpan.Zero, MaxDuration),
        WorldCommand.ProposeTogether batch when batch.Commands is [] || batch.Headers?.Length < batch.Commands.Length =>
            "a proposal lacks its commands or their numbers",
        WorldCommand.Request request => request.Asked.Validate(),
        WorldCommand.Shape shape => WhyNotDefined(nameof(shape.Kind), shape.Kind),
        WorldCommand.Process process => WhyNotDefined(nameof(process.Action), process.Action),
        WorldCommand.Read read => WhyNotDefined(nameof(read.Consistency), read.Consistency),
        WorldCommand.Partition partition when partition.Sides.Any(static side => side is null) => "a side of a partition is missing",
        var other => FirstOf(other.ToFault()?.Validate() ?? []),
    };

    private static string? WhyNot(PlannedFault? fault) =>
        fault is null || fault.Kind == FaultKinds.YoungLeaders || !FaultCatalog.All.Any(known => known.Kind == fault.Kind)
            ? "a fault of its schedule is missing or of no kind that can be planned"
            : WhyNotMoment("the time of a fault", fault.At);

    private static string? WhyNot<T>(string name, T value, T min, T max)
        where T : IComparable<T> => value.CompareTo(min) >= 0 && value.CompareTo(max) <= 0
        ? null
        : FormattableString.Invariant($"{name} is {value}; it must be {min} to {max}");

    private static string? WhyNotDefined<T>(string name, T value)
        where T : struct, Enum => Enum.IsDefined(value) ? null : $"{name} is {value}; it must be one of {string.Join(", ", Enum.GetNames<T>())}";

    private static string? FirstOf(IReadOnlyList<string> errors) => errors is [var error, ..] ? error : null;
}
