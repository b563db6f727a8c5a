using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace RaftOrleans.Grains;

/// <summary>Holds the application's startup tasks until its groups exist. A task that times out would fail the start.</summary>
/// <remarks>
/// Groups need an active silo, and Orleans runs startup tasks in the very next stage. So this shares the stage that makes the silo active,
/// and begins the library's part of the next one early.
/// </remarks>
internal sealed class StartOrder(IServiceProvider services, bool hasStartupTasks) : ILifecycleParticipant<ISiloLifecycle>
{
    /// <summary>The gateway opens only afterwards, and an operator may need it to repair the cluster.</summary>
    private static readonly TimeSpan MaxWait = TimeSpan.FromMinutes(2);

    private static readonly TimeSpan Period = TimeSpan.FromMilliseconds(250);

    private readonly StartStages _stages = services.GetRequiredService<StartStages>();
    private readonly ISiloStatusOracle _silos = services.GetRequiredService<ISiloStatusOracle>();
    private readonly string[] _groups = [.. services.GetServices<RequiredMachine>().Select(static required => required.Group)];

    public static bool RecognizesTasks =>
        SiloDraft.Describe(static silo => silo.AddStartupTask(static (_, _) => Task.CompletedTask)).Any(IsStartupTask);

    /// <summary>Founding silos start together. Any other silo may start only when this one is ready, so it must not be awaited.</summary>
    private bool ExpectsEnoughSilos
    {
        get
        {
            int founders = services.GetRequiredService<IOptions<RaftClusteringOptions>>().Value.Members.Count;
            int listed = _silos.GetApproximateSiloStatuses().Values.Count(static silo => silo is SiloStatus.Joining or SiloStatus.Active);
            return Math.Max(founders, listed) >= services.GetRequiredService<IOptions<RaftGrainsOptions>>().Value.Silos;
        }
    }

    public static void AddTo(IServiceCollection services) =>
        services.AddSingleton<ILifecycleParticipant<ISiloLifecycle>>(provider => new StartOrder(provider, services.Any(IsStartupTask)));

    public void Participate(ISiloLifecycle lifecycle)
    {
        if (hasStartupTasks && _groups.Length > 0)
        {
            lifecycle.Subscribe(nameof(StartOrder), ServiceLifecycleStage.BecomeActive, WaitAsync);
        }
    }

    /// <summary>Orleans registers each task with a lambda, which the compiler nests in the class of <c>AddStartupTask</c>.</summary>
    private static bool IsStartupTask(ServiceDescriptor service) => !service.IsKeyedService
        && service.ImplementationFactory?.Method.DeclaringType?.DeclaringType == typeof(SiloBuilderStartupExtensions);

    private async Task WaitAsync(CancellationToken cancellation)
    {
        using TimeLimit limit = new(MaxWait, HostClock.Time, cancellation);
        await HostClock.UntilAsync(() => _silos.CurrentStatus >= SiloStatus.Active, limit.Token);
        if (_silos.CurrentStatus != SiloStatus.Active)
        {
            return;
        }

        // A check that refuses the silo throws in its own stage.
        Task checks = _stages.BeginEarlyAsync(cancellation);
        Task created = Task.WhenAll(_groups.Select(_stages.WhenCreated));
        StartProgress progress = new(new GuardedLogger(services.GetRequiredService<ILogger<StartOrder>>()), HostClock.Time);
        while (!created.IsCompleted && checks.Exception is null && ExpectsEnoughSilos && !limit.IsCancellationRequested)
        {
            progress.Waits("with the application's startup tasks until its groups exist");
            await created.WaitAsync(Period, HostClock.Time, limit.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
