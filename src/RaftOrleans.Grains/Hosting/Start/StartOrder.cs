using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace RaftOrleans.Grains;

/// <summary>Holds the application's startup tasks until its groups exist and its shared configuration has arrived.</summary>
/// <remarks>
/// Groups need an active silo, and Orleans runs startup tasks in the very next stage. So this shares the stage that makes the silo active,
/// and begins the library's part of the next one early.
/// </remarks>
internal sealed class StartOrder(
    StartStages stages,
    ISiloStatusOracle silos,
    IEnumerable<RequiredMachine> machines,
    IOptions<RaftClusteringOptions> clustering,
    IOptions<RaftGrainsOptions> options,
    ILogger<StartOrder> logger,
    bool hasStartupTasks,
    ConfigurationWatcher? configuration = null)
    : ISiloPart
{
    private static readonly TimeSpan Period = TimeSpan.FromMilliseconds(250);

    public static bool RecognizesTasks =>
        SiloDraft.Describe(static silo => silo.AddStartupTask(static (_, _) => Task.CompletedTask)).Any(IsStartupTask);

    /// <summary>Founding silos start together. Any other silo may start only when this one is ready, so it must not be awaited.</summary>
    private bool ExpectsEnoughSilos
    {
        get
        {
            int listed = silos.GetApproximateSiloStatuses().Values.Count(static silo => silo is SiloStatus.Joining or SiloStatus.Active);
            return Math.Max(clustering.Value.Members.Count, listed) >= options.Value.Silos;
        }
    }

    public static void AddTo(IServiceCollection services) =>
        services.AddSingleton<ISiloPart>(provider => ActivatorUtilities.CreateInstance<StartOrder>(provider, services.Any(IsStartupTask)));

    public void Join(SiloLifecycle lifecycle)
    {
        if (hasStartupTasks && machines.Any())
        {
            lifecycle.On(SiloSteps.StartupTasks, cancellation => WaitAsync(lifecycle, cancellation));
        }
    }

    /// <summary>Orleans registers each task with a lambda, which the compiler nests in the class of <c>AddStartupTask</c>.</summary>
    private static bool IsStartupTask(ServiceDescriptor service) => !service.IsKeyedService
        && service.ImplementationFactory?.Method.DeclaringType?.DeclaringType == typeof(SiloBuilderStartupExtensions);

    /// <summary>A silo that is still joining may bring the state machine of a postponed group.</summary>
    private bool IsAwaited(RequiredMachine required) => !stages.WhenCreated(required.Group).IsCompleted
        && !(stages.IsPostponed(required.Group) && silos.GetActiveSilos().Length >= options.Value.Silos);

    private async Task WaitAsync(SiloLifecycle lifecycle, CancellationToken cancellation)
    {
        using TimeLimit limit = new(SiloSteps.StartupTasks.Limit, HostClock.Time, cancellation);
        await HostClock.UntilAsync(() => silos.CurrentStatus >= SiloStatus.Active, limit.Token);
        if (silos.CurrentStatus != SiloStatus.Active)
        {
            return;
        }

        // A check that refuses the silo throws in its own stage.
        Task checks = lifecycle.BeginEarlyAsync(SiloSteps.Checks, cancellation);
        lifecycle.BeginEarlyAsync(SiloSteps.Work, cancellation).Ignore();
        Task configured = configuration?.Begin() ?? Task.CompletedTask;
        Task created = Task.WhenAll([configured, .. machines.Select(required => stages.WhenCreated(required.Group))]);
        StartProgress progress = new(new GuardedLogger(logger), HostClock.Time);
        while ((!configured.IsCompleted || (machines.Any(IsAwaited) && ExpectsEnoughSilos))
            && checks.Exception is null && !limit.IsCancellationRequested)
        {
            progress.Waits(SiloSteps.StartupTasks.Waits!);
            await created.WaitAsync(Period, HostClock.Time, limit.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
