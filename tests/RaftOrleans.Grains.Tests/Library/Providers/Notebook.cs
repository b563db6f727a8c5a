using System.Collections.Concurrent;

namespace RaftOrleans.Grains.Tests.Providers;

/// <summary>An ordinary grain with a state and a reminder.</summary>
public interface INotebook : IGrainWithStringKey
{
    Task WriteAsync(string line);

    /// <summary>Adds a line that is only written when the grain is deactivated.</summary>
    Task DraftAsync(string line);

    Task<IReadOnlyList<string>> ReadAsync();

    Task ClearAsync();

    Task RemindAsync(TimeSpan period);

    Task ForgetReminderAsync();

    /// <summary>Answers when the test lets it.</summary>
    Task WaitAsync();
}

[GenerateSerializer]
public sealed class Notes
{
    [Id(0)]
    public List<string> Lines { get; set; } = [];
}

public sealed class Notebook([PersistentState("notes")] IPersistentState<Notes> notes) : Grain, INotebook, IRemindable
{
    private const string ReminderName = "look/again";

    private bool _hasDraft;

    /// <summary>How often the reminder of each notebook has come.</summary>
    public static ConcurrentDictionary<string, int> Reminders { get; } = new();

    /// <summary>How many activations of each notebook have ended.</summary>
    public static ConcurrentDictionary<string, int> Ends { get; } = new();

    /// <summary>The calls that wait until a test lets them go on.</summary>
    public static ConcurrentDictionary<string, TaskCompletionSource> Waiting { get; } = new();

    public override async Task OnDeactivateAsync(DeactivationReason reason, CancellationToken cancellationToken)
    {
        if (_hasDraft)
        {
            await notes.WriteStateAsync(cancellationToken);
        }

        Ends.AddOrUpdate(this.GetPrimaryKeyString(), 1, static (_, count) => count + 1);
    }

    public Task DraftAsync(string line)
    {
        _hasDraft = true;
        notes.State.Lines.Add(line);
        return Task.CompletedTask;
    }

    public Task WriteAsync(string line)
    {
        notes.State.Lines.Add(line);
        return notes.WriteStateAsync();
    }

    public Task<IReadOnlyList<string>> ReadAsync() => Task.FromResult<IReadOnlyList<string>>(notes.State.Lines);

    public Task ClearAsync() => notes.ClearStateAsync();

    public Task WaitAsync() => Waiting.GetOrAdd(this.GetPrimaryKeyString(), static _ => new TaskCompletionSource()).Task;

    public Task RemindAsync(TimeSpan period) => this.RegisterOrUpdateReminder(ReminderName, period, period);

    public async Task ForgetReminderAsync() => await this.UnregisterReminder((await this.GetReminder(ReminderName))!);

    public Task ReceiveReminder(string reminderName, TickStatus status)
    {
        Reminders.AddOrUpdate(this.GetPrimaryKeyString(), 1, static (_, count) => count + 1);
        return Task.CompletedTask;
    }
}
