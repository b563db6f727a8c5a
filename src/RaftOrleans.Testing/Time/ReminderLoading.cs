using System.Reflection;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace RaftOrleans.Testing;

/// <summary>Waits until a silo has armed its share of the reminders. A fake clock that jumps earlier would skip their ticks.</summary>
/// <remarks>Orleans loads them in the background after each change of the silos, and only its own tests can wait for that.</remarks>
internal static partial class ReminderLoading
{
    /// <summary>The silos may have a majority while the group of the reminders has none, and a test must be able to cause that.</summary>
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(20);

    private const BindingFlags Hidden = BindingFlags.Instance | BindingFlags.NonPublic;

    /// <summary>Follows a change that the silo already knows of. A failure is a warning of that silo.</summary>
    public static async Task WaitAsync(IServiceProvider silo, CancellationToken cancellation)
    {
        if (!OrleansClocks.RemindersFollowFake(silo) || silo.GetService<IReminderService>() is not GrainService service)
        {
            return;
        }

        ILogger logger = silo.GetRequiredService<ILoggerFactory>().CreateLogger(typeof(ReminderLoading));
        using TimeLimit limit = new(MaxWait, RunningClock.OfProcess, cancellation);
        try
        {
            await LoadAsync(service, limit.Token);
        }
        catch (Exception failure) when (!cancellation.IsCancellationRequested)
        {
            LogNotLoaded(logger, failure);
        }
    }

    private static async Task LoadAsync(GrainService service, CancellationToken cancellation)
    {
        await HostClock.UntilAsync(() => (bool)Call("get_TestOnlyIsStarted"), cancellation);
        await (Task)Call("TestOnlyWaitForSiloStatusListeners", cancellation);

        // Orleans' own attempt may have failed, and its next one waits for the fake clock.
        await ((Task)Call("TestOnlyRefresh")).WaitAsync(cancellation);
        await (Task)Call("TestOnlyWaitForRangeChangeReconciliation", cancellation);

        // The service arms a reminder in the turn after it has loaded it.
        TaskCompletionSource nextTurn = new(TaskCreationOptions.RunContinuationsAsynchronously);
        ((IGrainContext)service).Scheduler.QueueAction(nextTurn.SetResult);
        await nextTurn.Task.WaitAsync(cancellation);

        object Call(string method, params object[] arguments) => service.GetType().GetMethod(method, Hidden)?.Invoke(service, arguments)
            ?? throw new MissingMethodException(service.GetType().Name, method);
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "This silo may not have loaded its reminders, so the fake clock can skip a tick")]
    private static partial void LogNotLoaded(ILogger logger, Exception failure);
}
