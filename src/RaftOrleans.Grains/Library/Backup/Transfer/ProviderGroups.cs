using System.Globalization;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace RaftOrleans.Grains;

/// <summary>The groups of a grain storage, or the one of the reminders.</summary>
/// <param name="MaxBytes">The maximum size of a document.</param>
internal sealed record DocumentTarget(IReadOnlyList<GroupDocuments> Groups, int MaxBytes)
{
    public GroupDocuments GroupOf(string name) => Groups[StorageSpread.PlaceOf(name, Groups.Count)];
}

/// <summary>Finds the groups of the providers in the cluster, because a client does not have the silos' settings. One transfer uses it.</summary>
internal sealed class ProviderGroups : IAsyncDisposable
{
    private readonly Dictionary<string, DocumentTarget> _storages = new(StringComparer.Ordinal);
    private readonly Dictionary<string, GroupDocuments> _opened = new(StringComparer.Ordinal);
    private readonly IServiceProvider _services;
    private readonly IReadOnlyList<string> _groups;
    private readonly ILookup<string, int> _numbers;
    private DocumentTarget? _reminders;
    private int? _version;

    private ProviderGroups(IServiceProvider services, IReadOnlyList<string> groups)
    {
        (_services, _groups) = (services, groups);
        _numbers = groups.Select(ParseGroup).OfType<(string Storage, int Number)>().ToLookup(static group => group.Storage, static group => group.Number, StringComparer.Ordinal);
        Storages = [.. _numbers.Select(static storage => storage.Key).Order(StringComparer.Ordinal)];
        HasReminders = groups.Contains(ProviderNames.RemindersGroup);
    }

    public IReadOnlyList<string> Storages { get; }

    public bool HasReminders { get; }

    /// <summary>Ends a sentence about a storage that does not exist.</summary>
    public string KnownStorages => Storages.Count == 0 ? "it has none" : $"it has {string.Join(", ", Storages.Select(static name => $"'{name}'"))}";

    public static async Task<ProviderGroups> FindAsync(IServiceProvider services, CancellationToken cancellationToken)
    {
        // An application may begin a transfer as soon as its silo has started, before the groups exist.
        if (services.GetService<StartStages>() is { } stages)
        {
            TimeSpan timeout = services.GetRequiredService<IOptions<RaftGroupOptions>>().Value.Timeout;
            foreach (string group in services.GetServices<GroupSpecification>().Select(static group => group.Name)
                .Where(static group => group == ProviderNames.RemindersGroup || ParseGroup(group) is not null))
            {
                await GrainCall.Run(stages.WhenCreated(group), $"group '{group}' is not created yet, and", services.GetClock(), cancellationToken, timeout);
            }
        }

        return new ProviderGroups(services, await services.GetRequiredService<IRaftGroups>().GetGroupsAsync(cancellationToken));
    }

    /// <param name="storage">Null for the reminders.</param>
    /// <exception cref="LabException">The cluster lacks it, or one of its groups.</exception>
    public async ValueTask<DocumentTarget> OpenAsync(string? storage, CancellationToken cancellationToken)
    {
        if (storage is null)
        {
            return _reminders ??= await DescribeAsync([Open(ProviderNames.RemindersGroup)], cancellationToken);
        }

        if (_storages.TryGetValue(storage, out DocumentTarget? known))
        {
            return known;
        }

        if (!_numbers.Contains(storage))
        {
            throw new LabException(LabFailure.NotFound, $"the cluster has no Raft grain storage '{storage}'; {KnownStorages}");
        }

        // The record counts, as it does for a silo. A storage that was never used has none.
        Document record = await Open(GroupName(1)).FindAsync(StorageSpread.CountName, cancellationToken);
        int count = _numbers[storage].Max();
        if (record.Version > 0
            && !(int.TryParse(record.Content.Span, NumberStyles.None, CultureInfo.InvariantCulture, out count) && count > 0))
        {
            throw new LabException(LabFailure.Conflict, $"the number of groups that '{GroupName(1)}' records is corrupt; restore a backup");
        }

        return _storages[storage] = await DescribeAsync([.. Enumerable.Range(1, count).Select(number => Open(GroupName(number)))], cancellationToken);

        string GroupName(int number) => FormattableString.Invariant($"{ProviderNames.StoragePrefix}{storage}-{number}");
    }

    /// <summary>The active version of the cluster when this was first asked. It never falls.</summary>
    /// <exception cref="LabException">The cluster does not answer.</exception>
    public async ValueTask<int> GetVersionAsync(CancellationToken cancellationToken)
    {
        if (_version is null)
        {
            ISurveyGrain survey = _services.GetRequiredService<IGrainFactory>().GetGrain<ISurveyGrain>(0);
            _version = (await GrainCall.Run(survey.GetReport(), "the cluster", _services.GetClock(), cancellationToken)).ActiveVersion;
        }

        return _version.Value;
    }

    public async ValueTask DisposeAsync() => await Task.WhenAll(_opened.Values.Select(static group => group.Client.CloseAsync()));

    private static (string Storage, int Number)? ParseGroup(string group)
    {
        const string prefix = ProviderNames.StoragePrefix;
        return group.StartsWith(prefix, StringComparison.Ordinal) && group.LastIndexOf('-') is var dash && dash >= prefix.Length
            && int.TryParse(group.AsSpan(dash + 1), NumberStyles.None, CultureInfo.InvariantCulture, out int number) && number > 0
            ? (group[prefix.Length..dash], number)
            : null;
    }

    private GroupDocuments Open(string group)
    {
        if (!_groups.Contains(group))
        {
            throw new LabException(
                LabFailure.Conflict, $"the cluster lacks the group '{group}', which was deleted or is not created yet");
        }

        if (!_opened.TryGetValue(group, out GroupDocuments? documents))
        {
            long? quota = _services.GetServices<LimitedGroup>().FirstOrDefault(limited => limited.Name == group)?.Setting;
            _opened[group] = documents = new GroupDocuments(GroupClients.Create(_services, group), quota);
        }

        return documents;
    }

    private async Task<DocumentTarget> DescribeAsync(GroupDocuments[] groups, CancellationToken cancellationToken)
    {
        IRaftGroups cluster = _services.GetRequiredService<IRaftGroups>();
        RaftOptions[] options = await Task.WhenAll(groups.Select(group => cluster.Group(group.Client.Name).GetOptionsAsync(cancellationToken)));
        return new DocumentTarget(groups, options.Min(static each => each.MaxCommandBytes) - StorageGroups.CommandOverhead);
    }
}
