using System.Runtime.CompilerServices;

namespace RaftOrleans.Grains;

/// <summary>Has Orleans read its reminders again after a restore or an import. It would fire the earlier ones for minutes.</summary>
/// <remarks>Its service reads them whenever it is told of a new range of grains, so it is told of its present one.</remarks>
internal sealed class ReplacedReminders(IReminderService reminders) : IHeldData
{
    public Task ForgetAsync(string[] groups, string[]? grainTypes)
    {
        if (!groups.Contains(ProviderNames.RemindersGroup) || reminders is not GrainService service)
        {
            return Task.CompletedTask;
        }

        // A service without a range has not read anything yet.
        Task<Task> turn = new(() => RangeOf(service) is { } range ? service.OnRangeChange(range, range, false) : Task.CompletedTask);
        ((IGrainContext)service).Scheduler.QueueTask(turn);
        return turn.Unwrap();
    }

    /// <summary>The property is protected.</summary>
    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "get_RingRange")]
    private static extern IRingRange? RangeOf(GrainService service);
}
