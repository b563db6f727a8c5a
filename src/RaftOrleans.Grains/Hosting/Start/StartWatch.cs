using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace RaftOrleans.Grains;

/// <summary>Warns of a start that does not end, and names its step. A start ends when the registered groups exist.</summary>
/// <remarks>Steps that know their cause log it themselves. This one also sees those of Orleans and of the application.</remarks>
internal sealed class StartWatch(IServiceProvider services, TimeProvider time) : ILifecycleParticipant<ISiloLifecycle>, IDisposable
{
    public static readonly TimeSpan Period = TimeSpan.FromSeconds(15);

    /// <summary>Each text completes "This silo waits".</summary>
    private static readonly (int Stage, string Text)[] Steps =
    [
        (ServiceLifecycleStage.First, "for the first step of its start"),
        (ServiceLifecycleStage.RuntimeInitialize, "for the start of Orleans' runtime"),
        (ServiceLifecycleStage.RuntimeGrainServices, "for the list of silos, or for the table of reminders"),
        (ServiceLifecycleStage.AfterRuntimeGrainServices, "until it is in the list of silos; Orleans logs each failure at level Debug"),
        (ServiceLifecycleStage.ApplicationServices, "for the start of a provider"),
        (ServiceLifecycleStage.ValidateInitialConnectivity, "until it reaches all active silos"),
        (ServiceLifecycleStage.BecomeActive, "until it is active"),
        (ServiceLifecycleStage.Active, "for a startup task or a grain service"),
    ];

    /// <summary>Null on a silo that only uses Raft clustering.</summary>
    private readonly StartStages? _stages = services.GetService<StartStages>();
    private readonly string[] _groups = [.. services.GetServices<GroupSpecification>().Select(static group => group.Name)];
    private readonly ILogger _logger = new GuardedLogger(services.GetRequiredService<ILogger<StartWatch>>());
    private volatile string? _step;
    private ITimer? _timer;

    public static void AddTo(IServiceCollection services) =>
        services.AddSingleton<ILifecycleParticipant<ISiloLifecycle>>(static provider => new StartWatch(provider, HostClock.Time));

    public void Participate(ISiloLifecycle lifecycle)
    {
        lifecycle.Subscribe(nameof(StartWatch), ServiceLifecycleStage.First, BeginAsync, EndAsync);
        foreach ((int stage, string text) in Steps)
        {
            lifecycle.Subscribe(nameof(StartWatch), stage, _ => Task.FromResult(_step = text), EndAsync);
        }

        lifecycle.Subscribe(nameof(StartWatch), ServiceLifecycleStage.Last, _ => Task.FromResult(_step = null), EndAsync);
    }

    public void Dispose() => _timer?.Dispose();

    private Task BeginAsync(CancellationToken cancellation)
    {
        StartProgress progress = new(_logger, time);
        _timer = time.CreateTimer(_ => Report(progress), null, Period, Period);
        return Task.CompletedTask;
    }

    private Task EndAsync(CancellationToken cancellation)
    {
        Dispose();
        return Task.CompletedTask;
    }

    private void Report(StartProgress progress)
    {
        if (_step is { } step)
        {
            progress.Waits(step);
        }
        else if (_stages is { } stages && Array.Find(_groups, group => !stages.WhenCreated(group).IsCompleted) is { } missing)
        {
            string cause = stages.Obstacles.TryGetValue(missing, out string? obstacle) ? $": {obstacle}" : "";
            progress.Waits($"for the creation of group '{missing}'{cause}");
        }
        else
        {
            Dispose();
        }
    }
}
