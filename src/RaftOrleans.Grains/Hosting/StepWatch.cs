using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace RaftOrleans.Grains;

/// <summary>Logs the step of a start or stop that takes long. A start ends when the registered groups exist.</summary>
/// <remarks>Steps that know their cause log it themselves. This one also sees those of Orleans and of the application.</remarks>
/// <param name="stages">Null on a silo that only uses Raft clustering.</param>
internal sealed class StepWatch(IEnumerable<GroupSpecification> groups, ILogger<StepWatch> logger, StartStages? stages = null)
    : ISiloPart, IDisposable
{
    public static readonly TimeSpan StartPeriod = TimeSpan.FromSeconds(15);
    public static readonly TimeSpan StopPeriod = TimeSpan.FromSeconds(5);

    private ITimer? _start;
    private ITimer? _stop;

    public TimeProvider Time { get; set; } = HostClock.Time;

    public static void AddTo(IServiceCollection services) => services.AddSingleton<ISiloPart, StepWatch>();

    public void Join(SiloLifecycle lifecycle)
    {
        lifecycle.On(SiloSteps.Begin, () => _start = Watch(StartPeriod, () => FindStartWait(lifecycle) ?? End(_start)));
        lifecycle.On(SiloSteps.BeginStop, () => _stop = Watch(StopPeriod, () => lifecycle.StopWaits ?? End(_stop)));

        static string? End(ITimer? timer)
        {
            timer?.Dispose();
            return null;
        }
    }

    public void Dispose()
    {
        _start?.Dispose();
        _stop?.Dispose();
    }

    private ITimer Watch(TimeSpan period, Func<string?> findWait)
    {
        StartProgress progress = new(new GuardedLogger(logger), Time);
        return Time.CreateTimer(_ => Report(), null, period, period);

        void Report()
        {
            if (findWait() is { } wait)
            {
                progress.Waits(wait);
            }
        }
    }

    private string? FindStartWait(SiloLifecycle lifecycle) => lifecycle.IsStopping ? null : lifecycle.StartWaits ?? FindMissingGroup();

    private string? FindMissingGroup()
    {
        if (stages is null || groups.Select(static group => group.Name)
            .FirstOrDefault(group => !stages.WhenCreated(group).IsCompleted && !stages.IsPostponed(group)) is not { } missing)
        {
            return null;
        }

        string cause = stages.Obstacles.TryGetValue(missing, out string? obstacle) ? $": {obstacle}" : "";
        return $"for the creation of group '{missing}'{cause}";
    }
}
