using RaftOrleans.Lab;

namespace RaftOrleans.Grains.Tests.Silos;

public class GroupNamesTests
{
    private readonly FaultyStorage _storage = new() { IsPrompt = true };
    private readonly ManualTime _time = new();

    [Fact]
    public async Task A_long_list_in_one_record_opens_whole_and_grows_by_pages()
    {
        string[] all = [.. Enumerable.Range(0, 1_000).Select(static group => $"g{group:000}")];
        StoredDocument<DirectoryState> released = new(_storage, "raft-groups", GrainKeys.RecordsOfDirectory, static () => { });
        released.Value.Groups.UnionWith(all[..600]);
        await released.SaveAsync();

        GroupNames names = await LoadAsync();
        foreach (string name in all[600..])
        {
            await names.AddAsync(name);
        }

        await names.RemoveAsync(all[0]);
        await names.RemoveAsync(all[^1]);

        Assert.Equal(all[1..^1], (await LoadAsync()).All.ToArray());
        Assert.Equal(["raft-groups", "raft-groups-1", "raft-groups-2"], _storage.Names.Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task No_change_is_acknowledged_after_a_failed_write()
    {
        GroupNames names = await LoadAsync();
        _storage.FailAfter = 0;
        await Assert.ThrowsAsync<LabException>(() => names.AddAsync("a"));
        _storage.FailAfter = null;

        await Assert.ThrowsAsync<LabException>(() => names.AddAsync("b"));
        Assert.Empty((await LoadAsync()).All);
    }

    [Theory]
    [InlineData(true, 1)]
    [InlineData(false, 0)]
    public async Task A_list_notices_what_its_predecessor_has_stored_late_if_nodes_have_homes(bool hasHomes, int noticed)
    {
        int failures = 0;
        (GroupNames old, GroupNames current) = (await LoadAsync(), await LoadAsync(hasHomes, () => failures++));
        _time.Advance(TimeSpan.FromSeconds(10));
        await current.VerifyIfDueAsync();
        await old.AddAsync("a");
        await current.VerifyIfDueAsync();
        Assert.Equal(0, failures);

        _time.Advance(TimeSpan.FromSeconds(10));
        await current.VerifyIfDueAsync();

        Assert.Equal(noticed, failures);
    }

    private async Task<GroupNames> LoadAsync(bool hasHomes = true, Action? failed = null)
    {
        GroupNames names = new(_storage, _time, hasHomes, failed ?? (static () => { }));
        await names.LoadAsync();
        return names;
    }
}
