using static RaftOrleans.Simulation.FaultKinds;

namespace RaftOrleans.Lab;

/// <summary>An experiment as a file: a group, steps and expectations; a lesson and a test, reproducible by its seed.</summary>
internal sealed record Scenario
{
    /// <summary>Most nodes of a group in a scenario.</summary>
    public const int MaxNodes = 25;

    /// <summary>Most entries of a log with which a node begins in a scenario: the file is for people to read.</summary>
    public const int MaxLogEntries = 1_000;

    /// <summary>Most steps, and most expectations at the end.</summary>
    public const int MaxSteps = 500;

    /// <summary>The maximum number of steps when all repetitions are written out.</summary>
    internal const int MaxRepeatedSteps = 10_000;

    /// <summary>The worlds that there are, as <see cref="LabCapabilities.World"/> names them.</summary>
    public static IReadOnlyList<string> AllWorlds { get; } = ["simulated", "orleans"];

    /// <summary>Its name, by which it is run; that of its file.</summary>
    public required string Name { get; init; }

    /// <summary>Its number in the list of experiments, which variants of the same experiment share; 0 for none.</summary>
    public int Number { get; init; }

    public required string Title { get; init; }

    public required string Lesson { get; init; }

    /// <summary>Every fault that its steps bring about, and whether Raft promises to survive it.</summary>
    public required IReadOnlyDictionary<ScenarioFault, FaultCoverage> Model { get; init; }

    public IReadOnlyList<string> Worlds { get; init; } = AllWorlds;

    /// <summary>The rule or options without which it does not hold, or null.</summary>
    public ScenarioOff? Off { get; init; }

    /// <summary>The group it is about. Its name is given by the runner.</summary>
    public required GroupSpecification Group { get; init; }

    /// <summary>Everything random derives from it.</summary>
    public long Seed { get; init; } = 1;

    /// <summary>Clients that read and write all the time, or null.</summary>
    public ScenarioWorkload? Workload { get; init; }

    public required IReadOnlyList<ScenarioStep> Steps { get; init; }

    /// <summary>The expectations after the last step, when the clients have stopped.</summary>
    public required IReadOnlyList<ScenarioStep> Expectations { get; init; }

    /// <summary>The file it was read from, or null.</summary>
    public string? Source { get; init; }

    /// <summary>The text that it was read from, which the console sends to the host.</summary>
    internal string Text { get; init; } = "";

    /// <summary>Only a <see cref="ScenarioFile.Draft"/> has any. It then has no steps.</summary>
    internal IReadOnlyList<ScenarioError> Errors { get; init; } = [];

    /// <summary>Whether its file says <c>exact: true</c>.</summary>
    internal bool SaysExact { get; init; }

    /// <summary>Whether no time passes unless a step waits. A step that has nothing to act on is then skipped.</summary>
    internal bool IsByHand { get; init; }

    internal bool PicksEvents => IsByHand || Steps.Any(static step => step.Action is { IsByHand: true } or ScenarioAction.Work);

    /// <summary>Whether it runs one event at a time. Only then can grains have initial logs or a bug, and are their steps judged.</summary>
    internal bool IsExact => SaysExact || Group.SimulatedOnly is not null || ExpectsViolation || PicksEvents;

    internal bool ExpectsViolation => Steps.Concat(Expectations).Any(static step =>
        step.When is ScenarioFact.IsViolated || step.Action is ScenarioAction.Expect(ScenarioFact.IsViolated));

    /// <summary>Whether its text gives its name.</summary>
    internal bool IsNamed { get; init; }

    /// <summary>Whether its file chooses a variant, or standard Raft by name.</summary>
    internal bool NamesVariant { get; init; }

    /// <summary>The names of the file's parameters.</summary>
    internal IReadOnlyList<string> Parameters { get; init; } = [];

    internal ScenarioStudy? Study { get; init; }

    /// <summary>Whether it is a lesson that plants a bug or leaves Raft's model on purpose. Only its expectations then decide.</summary>
    internal bool TeachesViolation { get; init; }

    /// <summary>Its number, name and title, as far as it has them.</summary>
    internal string Heading => (Number == 0 ? "" : $"{Number} ") + (Title == Name ? Name : $"{Name}: {Title}");

    /// <summary>How the user has changed it, as in <c>preVote=false</c>. Its prepared text is then about another run.</summary>
    internal IReadOnlyList<string> Changes { get; init; } = [];

    /// <summary>The <see cref="Changes"/> as a sentence; null without any.</summary>
    internal string? ChangeText => Changes.Count == 0 ? null : $"This run differs from its file: {Prose.List(Changes)}.";

    /// <summary>What to read before the run.</summary>
    internal string Introduction => ChangeText ?? Lesson;

    /// <summary>Whether its comments tell the whole run, so that the console need not add sentences of its own.</summary>
    internal bool IsNarrated { get; init; }

    internal bool HasNamedStops => Steps.Concat(Expectations).Any(static step => step.Stop is not null);

    /// <summary>Whether it sets or checks single entries. A workload would push them out of a picture.</summary>
    internal bool IsAboutLogs => Workload is null && (Group.Logs is not null || Steps.Concat(Expectations).Any(static step =>
        step.When?.IsAboutEntries == true || step.Action is ScenarioAction.Expect { Fact.IsAboutEntries: true }));

    internal bool HasMeasureStep => Steps.Any(static step => step.Action is ScenarioAction.Measure);

    /// <summary>The time within which a request must be answered to count for the availability.</summary>
    internal TimeSpan Deadline => Workload?.Deadline ?? HealthyDeadline;

    internal TimeSpan LongestDelay =>
        (Group.Layout?.Delays ?? []).Select(static pair => pair.Delay).Append(Group.Network?.Delay ?? TimeSpan.Zero).Max();

    /// <summary>100 ms more than twice what a write can take in this network, wherever the leader is.</summary>
    internal TimeSpan HealthyDeadline
    {
        get
        {
            LinkFaults links = Group.Network ?? LinkFaults.None;
            TimeSpan toLeader = Workload?.Regions is null ? TimeSpan.Zero : LongestDelay;
            TimeSpan sending = Group.Layout?.TimeToSend((Group.Nodes - 1L) * (Workload?.Size ?? 0)) ?? TimeSpan.Zero;
            TimeSpan write = (2 * (toLeader + LongestDelay + links.Jitter)) + sending;
            return TimeSpan.FromMilliseconds(100 + Math.Ceiling(2 * write.TotalMilliseconds));
        }
    }

    /// <summary>The time of all waits, with ranges at their upper end.</summary>
    internal TimeSpan PlannedTime => EarliestEnds().LastOrDefault().End
        + new TimeSpan(Steps.Sum(static step => (step.Action as ScenarioAction.Wait)?.Spread.Ticks ?? 0));

    /// <summary>The network in words; null if the file says nothing about it.</summary>
    internal string? NetworkText
    {
        get
        {
            IReadOnlyList<string> regions = Group.Layout?.Regions ?? [];
            string?[] parts =
            [
                Group.Network is { } links ? $"{links.Describe()} on all links" : null,
                regions.Count > 0 ? $"nodes in {string.Join(", ", regions)}" : null,
                Group.Layout is { BytesPerSecond: > 0 and var rate } ? $"{AmountText.Bandwidth(rate)}/s from each node" : null,
            ];
            return string.Join(", ", parts.OfType<string>()) is { Length: > 0 } text ? text : null;
        }
    }

    /// <exception cref="ScenarioFormatException">It has errors.</exception>
    internal Scenario Valid() => Errors.Count == 0 ? this : throw new ScenarioFormatException(Errors);

    /// <summary>For each step, the earliest time at which it can be over.</summary>
    internal IEnumerable<(ScenarioStep Step, TimeSpan End)> EarliestEnds()
    {
        TimeSpan time = TimeSpan.Zero;
        Stack<TimeSpan> faults = [];
        foreach (ScenarioStep step in Steps)
        {
            TimeSpan? earliest = step.Action is ScenarioAction.EndFault(var duration) ? faults.Pop() + duration : step.At;
            time = earliest > time ? earliest.Value : time;
            time += step.Action is ScenarioAction.Wait(var wait) ? wait : TimeSpan.Zero;
            if (step.IsTimed)
            {
                faults.Push(time);
            }

            yield return (step, time);
        }
    }
}

/// <summary>One step: its time, its action and the author's comment.</summary>
internal sealed record ScenarioStep
{
    /// <summary>The default time in which a condition or expectation must become true.</summary>
    public static readonly TimeSpan DefaultWithin = TimeSpan.FromSeconds(10);

    public int Line { get; init; }

    /// <summary>Not before this time after the beginning, in the world's time; null for at once.</summary>
    public TimeSpan? At { get; init; }

    public ScenarioFact? When { get; init; }

    /// <summary>How long to wait for <see cref="When"/> or the expectation to become true.</summary>
    public TimeSpan Within { get; init; } = DefaultWithin;

    /// <summary>The action, or null if the step only waits or comments.</summary>
    public ScenarioAction? Action { get; init; }

    /// <summary>Name for the one node the action was done to, or null.</summary>
    public string? As { get; init; }

    /// <summary>The author's comment, or null.</summary>
    public string? Say { get; init; }

    /// <summary>Its name as a stop of the lesson, or null.</summary>
    public string? Stop { get; init; }

    /// <summary>The question that the lesson asks at this stop, before it tells the step; or null.</summary>
    public string? Question { get; init; }

    /// <summary>Notes for the speaker, or null.</summary>
    public string? Notes { get; init; }

    /// <summary>The facts that <see cref="Say"/> states, or null. They do not count for the verdict.</summary>
    internal IReadOnlyList<ScenarioFact>? SaysIf { get; init; }

    /// <summary>Whether its fault adds to those in force; null if the file does not say.</summary>
    internal bool? Adds { get; init; }

    /// <summary>Whether a later <see cref="ScenarioAction.EndFault"/> undoes its fault.</summary>
    internal bool IsTimed { get; init; }
}

internal enum ScenarioFault
{
    /// <summary>A process ends and loses what was not durable.</summary>
    Crash,

    Pause,

    /// <summary>The network falls into sides.</summary>
    Partition,

    /// <summary>A single link is cut, in one direction or both.</summary>
    Cut,

    Loss,

    Duplication,

    /// <summary>Messages overtake each other.</summary>
    Reordering,

    Delay,

    /// <summary>A disk forgets everything.</summary>
    DiskLoss,

    /// <summary>A disk takes long to make something durable, or does not come to it.</summary>
    SlowDisk,

    /// <summary>A disk fails to write, and the process stops.</summary>
    DiskError,

    /// <summary>A disk has no room for more, and the process stops.</summary>
    FullDisk,

    /// <summary>It is chosen what a crash leaves of what a disk had not synced.</summary>
    UnsyncedLoss,

    /// <summary>A disk acknowledges what it has not synced.</summary>
    LyingDisk,

    /// <summary>A record of a disk reads back wrong.</summary>
    Corruption,

    SlowProcess,

    /// <summary>Messages of a link wait until it is released.</summary>
    Clog,

    /// <summary>A clock is ahead of the others, or runs faster or slower.</summary>
    WrongClock,

    /// <summary>A node runs twice at the same time, over the same disk.</summary>
    SecondActivation,
}

/// <summary>Which kinds of faults a step's fault can be. <see cref="FaultCatalog"/> says whether those are within Raft's model.</summary>
internal static class ScenarioFaults
{
    /// <summary>The kinds that a fault can be; none for a second activation, which the search never causes.</summary>
    public static FaultKinds KindsOf(ScenarioFault fault) => fault switch
    {
        ScenarioFault.Crash => Crashes,
        ScenarioFault.Pause => Pauses,
        ScenarioFault.Partition => Partitions | Shapes,
        ScenarioFault.Cut => Cuts,
        ScenarioFault.Loss => Loss,
        ScenarioFault.Duplication => Duplication,
        ScenarioFault.Reordering => Reordering,
        ScenarioFault.Delay => Delays | HeavyTails,
        ScenarioFault.DiskLoss => Wipes | OldNames,
        ScenarioFault.SlowDisk => Disks,
        ScenarioFault.DiskError => DiskErrors,
        ScenarioFault.FullDisk => FullDisks,
        ScenarioFault.UnsyncedLoss => FaultKinds.UnsyncedLoss,
        ScenarioFault.LyingDisk => LyingFsync,
        ScenarioFault.Corruption => BitRot | QuorumBitRot,
        ScenarioFault.SlowProcess => SlowProcesses,
        ScenarioFault.Clog => Clogs,
        ScenarioFault.WrongClock => Clocks | WildClocks,
        ScenarioFault.SecondActivation => default,
        _ => throw new ArgumentOutOfRangeException(nameof(fault), fault, "there is no such fault"),
    };

    /// <summary>The coverages that a scenario may declare for a fault.</summary>
    public static IReadOnlyList<FaultCoverage> CoveragesOf(ScenarioFault fault) => fault == ScenarioFault.SecondActivation
        ? [FaultCoverage.Beyond]
        : [.. FaultCatalog.In(KindsOf(fault)).Select(description => description.Coverage).Distinct().Order()];
}
