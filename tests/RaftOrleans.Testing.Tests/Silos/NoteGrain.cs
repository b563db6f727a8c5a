using System.Collections.Concurrent;
using System.Threading.Channels;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Concurrency;
using Orleans.Storage;

namespace RaftOrleans.Testing.Tests;

[Alias("Note")]
public interface INoteGrain : IGrainWithStringKey
{
    /// <summary>Changes the text in memory. The grain saves it when it is deactivated.</summary>
    [Alias("Set")]
    Task Set(string text);

    [Alias("Read")]
    Task<string> Read();

    /// <summary>Passes a text on to the test's <see cref="Inbox"/>.</summary>
    [Alias("Tell")]
    [OneWay]
    Task Tell(string text);

    [Alias("Schedule")]
    Task Schedule(TimeSpan timer, TimeSpan reminder);
}

public sealed class NoteGrain([PersistentState("note")] IPersistentState<List<string>> note) : Grain, INoteGrain, IRemindable
{
    public Task Set(string text) => Task.FromResult(note.State = [text]);

    public Task<string> Read() => Task.FromResult(string.Concat(note.State));

    public Task Tell(string text) => ServiceProvider.GetRequiredService<Inbox>().Texts.Writer.WriteAsync(text).AsTask();

    public Task Schedule(TimeSpan timer, TimeSpan reminder)
    {
        this.RegisterGrainTimer(() => SaveAndTellAsync("timer"), timer, Timeout.InfiniteTimeSpan);
        return this.RegisterOrUpdateReminder("reminder", reminder, reminder);
    }

    public Task ReceiveReminder(string reminderName, TickStatus status) => SaveAndTellAsync(reminderName);

    public override Task OnDeactivateAsync(DeactivationReason reason, CancellationToken cancellationToken) =>
        note.WriteStateAsync(CancellationToken.None);

    private async Task SaveAndTellAsync(string what)
    {
        await note.WriteStateAsync();
        await Tell(FormattableString.Invariant($"{what} at {ServiceProvider.GetRequiredService<TimeProvider>().GetUtcNow():HH:mm}"));
    }
}

internal sealed class Inbox
{
    public Channel<string> Texts { get; } = Channel.CreateUnbounded<string>();

    public Task<string> NextAsync() => Texts.Reader.ReadAsync().AsTask().WaitAsync(TimeSpan.FromMinutes(1));
}

/// <summary>A database outside the cluster, which every silo reaches whatever happens to the network.</summary>
internal sealed class FakeDatabase : IGrainStorage
{
    public ConcurrentDictionary<GrainId, object?> Rows { get; } = new();

    public void AddTo(ISiloBuilder silo) =>
        silo.Services.AddKeyedSingleton<IGrainStorage>("Default", this).AddSingleton<IGrainStorage>(this);

    public Task ReadStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState) =>
        Task.FromResult(grainState.State = (T)Rows.GetValueOrDefault(grainId, grainState.State)!);

    public Task WriteStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState) =>
        Task.FromResult(Rows[grainId] = grainState.State);

    public Task ClearStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState) =>
        Task.FromResult(Rows.TryRemove(grainId, out _));
}
