namespace RaftOrleans.Library.Search;

/// <summary>The faults of the search over applications, beside those of nodes and links (<see cref="FaultKinds"/>).</summary>
[Flags]
internal enum ApplicationFaults
{
    None = 0,

    /// <summary>Wall clocks differ by up to a day and jump: those of processes at any time, those of nodes while they are down.</summary>
    ClockJumps = 1 << 0,

    /// <summary>The group is deleted and created again while its clients live.</summary>
    Recreation = 1 << 1,

    /// <summary>All disks go back to an earlier moment while the clients live.</summary>
    Restore = 1 << 2,

    /// <summary>All disks take up to 700 ms for a sync.</summary>
    SlowCommits = 1 << 3,

    /// <summary>A process starts many calls at once.</summary>
    Bursts = 1 << 4,

    /// <summary>Links carry few bytes per second, during the whole run.</summary>
    NarrowLinks = 1 << 5,

    /// <summary>A process stands still for a while.</summary>
    Freezes = 1 << 6,

    /// <summary>A process loses some or all of its calls and answers for a while.</summary>
    LostCalls = 1 << 7,

    All = (1 << 8) - 1,

    /// <summary>The faults that take acknowledged commands away.</summary>
    LostHistory = Recreation | Restore,
}

/// <summary>A run of the search over applications, drawn from its seed.</summary>
/// <param name="Nodes">The group, its world, and the faults of its nodes and links.</param>
/// <param name="Processes">How many processes the application has.</param>
internal sealed record ApplicationPlan(ApplicationWorkload Workload, SearchPlan Nodes, ApplicationFaults Faults, int Processes)
{
    /// <summary>A restored disk belongs to the member that it was, so the members of a group that may lose its history stay the same.</summary>
    public const FaultKinds ChangesMembers = FaultKinds.MembershipChanges | FaultKinds.Wipes | FaultKinds.BitRot;

    public long Seed => Nodes.Seed;

    /// <summary>Null if all documents stay in memory.</summary>
    public EnginePlan? Engines { get; init; }

    public ApplicationPlan WithLinks(NarrowLinks links) =>
        this with { Faults = Faults | ApplicationFaults.NarrowLinks, Nodes = Nodes with { World = Nodes.World with { NarrowLinks = links } } };

    public bool Has(ApplicationFaults fault) => (Faults & fault) != ApplicationFaults.None;
}

/// <summary>A kind of application that the search runs: production code of the library, callers, and the checks of what they are told.</summary>
internal abstract class ApplicationWorkload
{
    /// <summary>Its name on the command line.</summary>
    public abstract string Name { get; }

    /// <summary>Its share of the seeds, relative to the others.</summary>
    public virtual int Weight => 10;

    /// <summary>The bugs that it must find.</summary>
    public abstract IReadOnlyList<LibraryBug> Bugs { get; }

    /// <summary>Changes a drawn plan, for instance to leave out the faults that its promises exclude.</summary>
    public virtual ApplicationPlan Adapt(ApplicationPlan plan, DeterministicRandom random) => plan;

    /// <summary>Runs the application to its end. Several runs share this object, so their state must be elsewhere.</summary>
    public abstract Task RunAsync(ApplicationWorld world);
}

/// <summary>A bug that is planted in the library's code to prove that the search can find it.</summary>
/// <param name="Check">The check that fails.</param>
/// <param name="Duties">Replaces the standard duties of its type, such as <see cref="ClientDuties"/> or <see cref="SafetyRules"/>.</param>
internal sealed record LibraryBug(string Name, string Description, string Check, object Duties);
