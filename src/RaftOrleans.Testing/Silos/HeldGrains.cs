using System.Reflection;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace RaftOrleans.Testing;

/// <summary>Keeps the application's grains on one silo from running further turns, whatever they await. Thread-safe.</summary>
/// <remarks>Orleans has no public way to do that. A scheduler that seems to run already only queues its work.</remarks>
internal sealed partial class HeldGrains
{
    private const BindingFlags Hidden = BindingFlags.Instance | BindingFlags.NonPublic;

    private static readonly Type? Scheduler = typeof(Silo).Assembly.GetType("Orleans.Runtime.Scheduler.WorkItemGroup");
    private static readonly FieldInfo? Gate = Scheduler?.GetField("_lockObj", Hidden);
    private static readonly FieldInfo? State = Scheduler?.GetField("_state", Hidden);

    private readonly ApplicationGrains? _grains;
    private readonly HashSet<IWorkItemScheduler> _held = [];
    private readonly Lock _lock = new();

    public HeldGrains(IServiceProvider silo)
    {
        _grains = IsPossible ? silo.GetService<ApplicationGrains>() : null;
        if (!IsPossible)
        {
            LogImpossible(silo.GetRequiredService<ILogger<HeldGrains>>());
        }
    }

    /// <summary>False if a later Orleans has changed its scheduler.</summary>
    public static bool IsPossible { get; } = Gate?.FieldType == typeof(Lock) && State?.FieldType is { IsEnum: true } states
        && Enum.GetNames(states) is ["Waiting", "Runnable", "Running"] && Scheduler!.IsAssignableTo(typeof(IThreadPoolWorkItem));

    /// <summary>Holds the grains that are between two turns.</summary>
    /// <returns>Whether all are held.</returns>
    public bool TryHoldAll()
    {
        lock (_lock)
        {
            IWorkItemScheduler[] free = [.. (_grains?.All ?? []).Select(static grain => grain.Scheduler).Except(_held)];
            _held.UnionWith(free.Where(TryHold));
            return _held.IsSupersetOf(free);
        }
    }

    public void Release()
    {
        lock (_lock)
        {
            foreach (IWorkItemScheduler scheduler in _held)
            {
                ThreadPool.UnsafeQueueUserWorkItem((IThreadPoolWorkItem)scheduler, preferLocal: false);
            }

            _held.Clear();
        }
    }

    [LoggerMessage(Level = LogLevel.Warning, Message =
        "Orleans has changed its scheduler, so grains keep running after a kill or in a pause")]
    private static partial void LogImpossible(ILogger logger);

    private static bool TryHold(IWorkItemScheduler scheduler)
    {
        lock ((Lock)Gate!.GetValue(scheduler)!)
        {
            bool isIdle = State!.GetValue(scheduler)!.ToString() == "Waiting";
            if (isIdle)
            {
                State.SetValue(scheduler, Enum.Parse(State.FieldType, "Runnable"));
            }

            return isIdle;
        }
    }
}
