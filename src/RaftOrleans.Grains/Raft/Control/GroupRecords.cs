using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Orleans.Storage;

namespace RaftOrleans.Grains;

/// <summary>Answers questions about groups from their stored records, so that only changes need a control.</summary>
/// <remarks>
/// A control stores each decision before it acts, so the record is never behind it. The control still answers if it is on this silo, if
/// nodes have no homes with files, or if the record is slow.
/// </remarks>
internal sealed class GroupRecords(
    SiloControls controls, IGrainFactory grains, IOptions<RaftGrainsOptions> options, IServiceProvider services, [Clock] TimeProvider time)
    : IGroupRecords
{
    /// <summary>Further questions wait here. In the storage's queue they would seem slow, and each would activate a control.</summary>
    private const int MaxQuestions = 64;

    /// <summary>A grain that is not active yet must read the same slow storage, so only few questions try both.</summary>
    private const int MaxDetours = 4;

    private static readonly TimeSpan RecordTimeout = TimeSpan.FromSeconds(1);

    private readonly AsyncGate _questions = new(MaxQuestions), _detours = new(MaxDetours);

    public bool AreAtHome { get; } = options.Value.Placement == NodePlacement.Home && services.GetService<WriteAheadLog>() is not null;

    public Task<NodeConfiguration?> GetConfigurationAsync(string group, NodeId node) =>
        AskAsync(group, stored => stored.ConfigureAsync(node), control => control.GetConfiguration(node));

    public Task<string?> GetPlaceAsync(string group, NodeId node) =>
        AskAsync(group, stored => stored.Control.FindHomeAsync(node), control => control.GetPlace(node));

    public Task<(GroupSpecification? Group, NodePlaces Places)> DescribeAsync(string group) =>
        AskAsync(group, static stored => Task.FromResult((stored.Specification, stored.Places)), static control => control.Describe());

    /// <summary>Reads only the record, and so makes no grain call.</summary>
    public async Task<bool> IsStoredAsync(string group) => (await ReadAsync(group)).Specification is not null;

    /// <summary>The names of all groups.</summary>
    public Task<IReadOnlyList<string>> ListAsync()
    {
        return AreAtHome ? PreferAsync(ReadNamesAsync(), AskDirectoryAsync) : AskDirectoryAsync();

        Task<IReadOnlyList<string>> AskDirectoryAsync() => GrainCall.AskAsync(grains.GetDirectory().GetGroups, time);
    }

    /// <summary>Only the control knows the time of a hold, and one of an earlier version has yet to choose the homes.</summary>
    private static bool SaysAll(GroupControl stored) =>
        stored.Record is ControlState { IsHeld: false, Group: null or { IsTemporary: false, ExactSeed: null } }
        && stored.Members.All(node => stored.Record.Homes.ContainsKey(node.Number));

    private Task<T> AskAsync<T>(string group, Func<ControlProcess, Task<T>> ofRecord, Func<IControlGrain, Task<T>> ofControl)
    {
        return AreAtHome && !controls.Has(group)
            ? _questions.RunAsync(() => PreferAsync(AskRecordAsync(), AskControlAsync), CancellationToken.None)
            : AskControlAsync();

        Task<T> AskControlAsync() => controls.AskAsync(group, ofControl);

        async Task<T> AskRecordAsync() =>
            await (await ReadAsync(group) is var stored && SaysAll(stored.Control) ? ofRecord(stored) : AskControlAsync());
    }

    /// <summary>The storage of the records may lack a majority while the grain runs, and the other way round.</summary>
    private async Task<T> PreferAsync<T>(Task<T> reading, Func<Task<T>> askGrain)
    {
        await ((Task)reading).WaitAsync(RecordTimeout, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (reading.IsCompletedSuccessfully)
        {
            return await reading;
        }

        using CancellationTokenSource queued = new();
        Task<T> asking = _detours.RunAsync(askGrain, queued.Token);
        Task.WhenAll(reading, asking).Ignore();
        await foreach (Task<T> answer in Task.WhenEach(reading, asking))
        {
            // After a failed read, the caller's next attempt is better than a wait behind grains that do not answer either.
            await queued.CancelAsync();
            if (answer.IsCompletedSuccessfully)
            {
                return await answer;
            }
        }

        return await (asking.IsCanceled ? reading : asking);
    }

    private async Task<ControlProcess> ReadAsync(string group)
    {
        ControlProcess stored = new(group, services, failed: static () => { });
        await stored.LoadAsync();
        return stored;
    }

    private async Task<IReadOnlyList<string>> ReadNamesAsync()
    {
        IGrainStorage storage = services.GetRequiredKeyedService<IGrainStorage>(options.Value.StorageProvider);
        GroupNames names = new(storage, time, hasHomes: true, failed: static () => { });
        await names.LoadAsync();
        return names.All;
    }
}
