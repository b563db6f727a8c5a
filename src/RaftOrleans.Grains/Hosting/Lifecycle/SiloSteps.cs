using static Orleans.ServiceLifecycleStage;

namespace RaftOrleans.Grains;

/// <summary>One step of a silo's start or stop.</summary>
/// <param name="stage">Its stage in Orleans' lifecycle. The steps of one stage run at the same time.</param>
/// <param name="waits">Completes "This silo waits"; null if it waits for nothing.</param>
/// <param name="limit">The time after which the silo continues without it.</param>
internal sealed class SiloStep(int stage, string? waits, TimeSpan limit)
{
    public int Stage => stage;

    public string? Waits => waits;

    public TimeSpan Limit => limit;

    /// <summary>The limit of a step that may take only a third of the host's time for a stop.</summary>
    public TimeSpan LimitWithin(TimeSpan shutdownTimeout) =>
        shutdownTimeout >= TimeSpan.Zero && shutdownTimeout / 3 < limit ? shutdownTimeout / 3 : limit;
}

/// <summary>All steps of a silo's start and stop, in order. No other class chooses a stage of Orleans.</summary>
/// <remarks>
/// A step without a limit waits until the host cancels the start, or until its <c>ShutdownTimeout</c>. The first step of a stage also
/// stands for the work of Orleans and of the application in that stage.
/// </remarks>
internal static class SiloSteps
{
    private static readonly List<SiloStep> StartSteps = [], StopSteps = [];

    // The start, before Orleans runs. Only the founding silos can answer.
    public static readonly SiloStep Begin = Start(First, "for the first step of its start");
    public static readonly SiloStep Original = Start(First, "for the founding silos to say whether it is a copy");
    public static readonly SiloStep Founders = Start(First + 1, "for the founding silos");
    public static readonly SiloStep Identity = Start(First + 2, "for the check of its files and its version");
    public static readonly SiloStep RestoreClaim = Start(First + 3, "for the claim of a restore");

    /// <summary>It fails after Orleans' <c>MaxJoinAttemptTime</c>.</summary>
    public static readonly SiloStep EndedSilos = Start(RuntimeInitialize - 2, "until each active silo accepts connections or is dead");
    public static readonly SiloStep IdentityClaim = Start(RuntimeInitialize - 1, "until the cluster has recorded its identity");

    // Orleans listens, and joins its cluster.
    public static readonly SiloStep Runtime = Start(RuntimeInitialize, "for the start of Orleans' runtime");
    public static readonly SiloStep GrainServices = Start(RuntimeGrainServices, "for the list of silos, or for the table of reminders");
    public static readonly SiloStep OpenCluster = Start(AfterRuntimeGrainServices - 2, "for its handshake with an active silo");
    public static readonly SiloStep TurnToJoin = Start(AfterRuntimeGrainServices - 1, "for its turn to join");
    public static readonly SiloStep Join =
        Start(AfterRuntimeGrainServices, "until it is in the list of silos; Orleans logs each failure at level Debug");
    public static readonly SiloStep Providers = Start(ApplicationServices, "for the start of a provider");
    public static readonly SiloStep Groups = Start(ApplicationServices, "for the records of its groups", seconds: 10);
    public static readonly SiloStep Connectivity = Start(ValidateInitialConnectivity, "until it reaches all active silos");
    public static readonly SiloStep TurnToBeActive = Start(BecomeActive - 1, "for its turn to become active");
    public static readonly SiloStep Activation = Start(BecomeActive, "until it is active");

    /// <summary>The gateway opens only afterwards, and an operator may need it to repair the cluster.</summary>
    public static readonly SiloStep StartupTasks =
        Start(BecomeActive, "with the application's startup tasks until its groups exist", seconds: 120);

    // The silo gets grains, and its nodes start.
    public static readonly SiloStep Work = Start(Active, "for a startup task or a grain service");

    /// <summary>The cluster may need this silo to recover. A later finding stops the application.</summary>
    public static readonly SiloStep Checks = Start(Active, "for the checks of its filters, version and groups", seconds: 10);
    public static readonly SiloStep Serving = Start(Active + 1, "for the last step of its start");
    public static readonly SiloStep Started = Start(Last, waits: null);

    // The stop, while the silo is active.
    public static readonly SiloStep BeginStop = Stop(Last, "for the first step of its stop");

    /// <summary>Its work begins when the application begins to stop, and has its own share of the <c>ShutdownTimeout</c>.</summary>
    public static readonly SiloStep Majorities = Stop(Active + 1, "until the other silos have the majorities of its groups", seconds: 60);
    public static readonly SiloStep EndWork = Stop(Active, "for the end of its background work");
    public static readonly SiloStep Handover = Stop(Active, "until other silos lead its groups", seconds: 3);

    /// <summary>Its work begins with <see cref="Majorities"/>. It also ends after a third of the <c>ShutdownTimeout</c>.</summary>
    public static readonly SiloStep FirstRound = Stop(Active, "until the stopping silos have saved their grains", seconds: 60);

    // Orleans activates no more grains here. It has no stage between that change and the deactivation, so two steps share one.
    public static readonly SiloStep ShuttingDown = Stop(BecomeActive, "until the list of silos says that it shuts down");
    public static readonly SiloStep SecondRound = Stop(BecomeActive, "until the stopping silos have saved their last grains");
    public static readonly SiloStep Nodes = Stop(GrainDeactivation, "for the deactivation of its nodes");

    /// <summary>Without a majority of the founders, a silo may never learn that the others have stopped.</summary>
    public static readonly SiloStep Directory = Stop(GrainDirectoryShutdown, "until others have its part of the directory", seconds: 5);
    public static readonly SiloStep EndProviders = Stop(ApplicationServices, "for the stop of a provider");
    public static readonly SiloStep EndLinks = Stop(RuntimeServices, "for the end of its links");
    public static readonly SiloStep TurnToLeave = Stop(RuntimeInitialize + 2, "for its turn to leave", seconds: 2);
    public static readonly SiloStep Leave = Stop(RuntimeInitialize + 1, "until it has left the list of silos");
    public static readonly SiloStep EndRuntime = Stop(RuntimeInitialize, "for the stop of Orleans' runtime");
    public static readonly SiloStep EndFounders = Stop(First + 1, "for the stop of its founder");
    public static readonly SiloStep Stopped = Stop(First, waits: null);

    public static IReadOnlyList<SiloStep> OfStart => StartSteps;

    public static IReadOnlyList<SiloStep> OfStop => StopSteps;

    private static SiloStep Start(int stage, string? waits, int? seconds = null) => Add(StartSteps, stage, waits, seconds);

    private static SiloStep Stop(int stage, string? waits, int? seconds = null) => Add(StopSteps, stage, waits, seconds);

    private static SiloStep Add(List<SiloStep> steps, int stage, string? waits, int? seconds)
    {
        steps.Add(new SiloStep(stage, waits, seconds is { } limit ? TimeSpan.FromSeconds(limit) : Timeout.InfiniteTimeSpan));
        return steps[^1];
    }
}
