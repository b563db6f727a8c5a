using System.Collections.Immutable;
using Orleans.Storage;

namespace RaftOrleans.Grains;

/// <summary>
/// The stored names of all groups, in pages, so that a change does not write all of them. Changes at the same time share a write. It runs on the
/// turns of one grain.
/// </summary>
/// <remarks>The pages are the records <c>raft-groups</c>, <c>raft-groups-1</c>, and so on without a gap. A stored page may be longer than new ones get.</remarks>
internal sealed class GroupNames
{
    public const int PerPage = 256;

    private readonly IGrainStorage _storage;
    private readonly Action _failed;
    private readonly LateWriteCheck _lateWrites;
    private readonly AsyncGate _writing = new();
    private readonly List<StoredDocument<DirectoryState>> _pages = [];
    private readonly SortedSet<int> _changed = [];
    private Task _saving = Task.CompletedTask;

    /// <param name="failed">Called when the names in memory are not the stored ones.</param>
    public GroupNames(IGrainStorage storage, TimeProvider time, bool hasHomes, Action failed)
    {
        (_storage, _failed) = (storage, failed);
        _lateWrites = new LateWriteCheck(time, hasHomes, _writing, () => Task.WhenAll(_pages.ConvertAll(static page => page.VerifyAsync())));
    }

    public ImmutableSortedSet<string> All { get; private set; } = ImmutableSortedSet.Create<string>(StringComparer.Ordinal);

    public async Task LoadAsync()
    {
        do
        {
            await AddPage().LoadAsync();
            All = All.Union(_pages[^1].Value.Groups);
        }
        while (_pages[^1].IsStored);
    }

    /// <exception cref="LabException">The storage has failed.</exception>
    public Task AddAsync(string name)
    {
        if (_pages.TrueForAll(static page => page.Value.Groups.Count >= PerPage))
        {
            AddPage();
        }

        int page = _pages.FindIndex(static page => page.Value.Groups.Count < PerPage);
        _pages[page].Value.Groups.Add(name);
        All = All.Add(name);
        return SaveAsync(page);
    }

    /// <exception cref="LabException">The storage has failed.</exception>
    public Task RemoveAsync(string name)
    {
        All = All.Remove(name);
        return SaveAsync(_pages.FindIndex(page => page.Value.Groups.Remove(name)));
    }

    /// <summary>Completes when all changes so far are stored.</summary>
    /// <exception cref="LabException">The storage has failed.</exception>
    public Task WhenSavedAsync() => _saving;

    /// <inheritdoc cref="LateWriteCheck.RunIfDueAsync"/>
    public Task VerifyIfDueAsync() => _lateWrites.RunIfDueAsync();

    private StoredDocument<DirectoryState> AddPage()
    {
        string record = _pages.Count == 0 ? "raft-groups" : FormattableString.Invariant($"raft-groups-{_pages.Count}");
        _pages.Add(new StoredDocument<DirectoryState>(_storage, record, GrainKeys.RecordsOfDirectory, _failed));
        return _pages[^1];
    }

    private Task SaveAsync(int page)
    {
        bool isQueued = _changed.Count > 0;
        _changed.Add(page);
        return isQueued ? _saving : _saving = SaveAfterAsync(_saving);
    }

    private async Task SaveAfterAsync(Task earlier)
    {
        await earlier;
        int[] pages = [.. _changed];
        _changed.Clear();
        await _writing.EnterAsync(CancellationToken.None);
        try
        {
            foreach (int page in pages)
            {
                // In order, because a crash must not leave a gap.
                await _pages[page].SaveAsync();
            }
        }
        finally
        {
            _writing.Leave();
        }
    }
}

internal sealed class DirectoryState
{
    public SortedSet<string> Groups { get; set; } = new(StringComparer.Ordinal);
}
