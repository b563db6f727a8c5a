using System.Text.Json;
using Microsoft.Extensions.Options;
using Orleans.Configuration;

namespace RaftOrleans.Grains;

/// <summary>The list of silos in documents, so that silos need no database to find each other.</summary>
/// <remarks>
/// The list is one document, replaced only over the version that was read. Signs of life are in documents of their own, so they never
/// conflict with a change.
/// </remarks>
internal sealed class DocumentMembershipTable(IDocuments documents, IOptions<ClusterOptions> cluster) : IMembershipTable
{
    private const string Prefix = "silos/";

    /// <summary>Null where Orleans does not judge the rows, as in a client.</summary>
    public JoiningSilos? Joining { get; init; }

    private string ListName => ListOf(cluster.Value.ClusterId);

    /// <summary>The IDs of all clusters that have a list in the documents of a group.</summary>
    public static async Task<List<string>> FindClusterIdsAsync(GroupDocuments group, CancellationToken cancellation) =>
        await group.ListAsync(Prefix, before: "silos0", cancellation).Select(static list => list.Name[Prefix.Length..]).ToListAsync(cancellation);

    public Task InitializeMembershipTable(bool tryInitTableVersion) => documents.ReadAsync(ListName);

    public async Task DeleteMembershipTableEntries(string clusterId)
    {
        DocumentVersion found;
        do
        {
            found = await documents.ReadAsync(ListOf(clusterId));
        }
        while (!await documents.RemoveAsync(ListOf(clusterId), found.Version));

        foreach (MemberRecord member in Parse(found).Members)
        {
            await ForgetAliveAsync(member);
        }
    }

    public async Task CleanupDefunctSiloEntries(DateTimeOffset beforeDate)
    {
        List<MemberRecord> removed = [];
        await ChangeAsync(async list =>
        {
            removed.Clear();
            foreach (MemberRecord member in list.Members.Where(member => member.Status == SiloStatus.Dead))
            {
                if (LastChangeOf(member.ToEntry(await ReadAliveAsync(member))) < beforeDate.UtcDateTime)
                {
                    removed.Add(member);
                }
            }

            list.Members.RemoveAll(removed.Contains);
            return removed.Count > 0;
        });

        foreach (MemberRecord member in removed)
        {
            await ForgetAliveAsync(member);
        }
    }

    public async Task<MembershipTableData> ReadRow(SiloAddress key) => await ReadAsync(key);

    public async Task<MembershipTableData> ReadAll() => await ReadAsync(null);

    public async Task<bool> InsertRow(MembershipEntry entry, TableVersion tableVersion)
    {
        // Orleans declares a joining silo dead five minutes after its start. The wait for the founding silos must not count.
        if (entry.Status == SiloStatus.Joining && entry.IAmAliveTime > entry.StartTime)
        {
            entry.StartTime = entry.IAmAliveTime;
        }

        if (!await ChangeAsync(entry, tableVersion, static found => found is null))
        {
            return false;
        }

        // Orleans sends this object to the other silos.
        Joining?.Adjust(entry);
        return true;
    }

    public Task<bool> UpdateRow(MembershipEntry entry, string etag, TableVersion tableVersion) =>
        ChangeAsync(entry, tableVersion, found => found?.Tag == etag);

    public async Task UpdateIAmAlive(MembershipEntry entry)
    {
        if (Parse(await documents.ReadAsync(ListName)).Find(entry.SiloAddress) is not { } member)
        {
            return;
        }

        string name = AliveOf(member);
        while (true)
        {
            // Other silos take an unchanged time for silence, so it also rises after the clock was set back.
            DocumentVersion found = await documents.ReadAsync(name);
            DateTime last = member.ToEntry(ParseAlive(found)).IAmAliveTime;
            DateTime next = entry.IAmAliveTime > last ? entry.IAmAliveTime : last.AddTicks(1);
            if (await documents.WriteAsync(name, found.Version, JsonSerializer.SerializeToUtf8Bytes(next)) is not null)
            {
                return;
            }
        }
    }

    /// <summary>Removes the dead silos that had the same endpoint and a later clock. Orleans would take them for successors.</summary>
    public async Task ForgetLaterGenerationsAsync(SiloAddress silo)
    {
        List<MemberRecord> later = [];
        await ChangeAsync(list =>
        {
            later = list.Members.FindAll(
                member => member.Status == SiloStatus.Dead && SiloAddress.FromParsableString(member.Address).IsSuccessorOf(silo));
            list.Version++;
            return Task.FromResult(list.Members.RemoveAll(later.Contains) > 0);
        });
        await Task.WhenAll(later.Select(ForgetAliveAsync));
    }

    public Task InitializeMembershipTableAsync(bool tryInitTableVersion, CancellationToken cancellationToken = default) =>
        With(cancellationToken).InitializeMembershipTable(tryInitTableVersion);

    public Task DeleteMembershipTableEntriesAsync(string clusterId, CancellationToken cancellationToken = default) =>
        With(cancellationToken).DeleteMembershipTableEntries(clusterId);

    public Task CleanupDefunctSiloEntriesAsync(DateTimeOffset beforeDate, CancellationToken cancellationToken = default) =>
        With(cancellationToken).CleanupDefunctSiloEntries(beforeDate);

    public Task<MembershipTableData> ReadRowAsync(SiloAddress key, CancellationToken cancellationToken = default) =>
        With(cancellationToken).ReadRow(key);

    public Task<MembershipTableData> ReadAllAsync(CancellationToken cancellationToken = default) =>
        With(cancellationToken).ReadAll();

    public Task<bool> InsertRowAsync(MembershipEntry entry, TableVersion tableVersion, CancellationToken cancellationToken = default) =>
        With(cancellationToken).InsertRow(entry, tableVersion);

    public Task<bool> UpdateRowAsync(
        MembershipEntry entry, string etag, TableVersion tableVersion, CancellationToken cancellationToken = default) =>
        With(cancellationToken).UpdateRow(entry, etag, tableVersion);

    public Task UpdateIAmAliveAsync(MembershipEntry entry, CancellationToken cancellationToken = default) =>
        With(cancellationToken).UpdateIAmAlive(entry);

    private DocumentMembershipTable With(CancellationToken cancellation) =>
        new(CancellableDocuments.Of(documents, cancellation), cluster) { Joining = Joining };

    private static string ListOf(string clusterId) => Prefix + clusterId;

    private static string AliveOf(MemberRecord member) => $"alive/{member.Address}";

    /// <summary>When a silo was heard of last, or suspected.</summary>
    private static DateTime LastChangeOf(MembershipEntry entry) =>
        (entry.SuspectTimes ?? []).Select(suspicion => suspicion.Item2).Append(entry.StartTime).Append(entry.IAmAliveTime).Max();

    private static MemberList Parse(DocumentVersion document) =>
        document.Version == 0 ? new MemberList() : JsonSerializer.Deserialize<MemberList>(document.Bytes.Span)!;

    private async Task<MembershipTableData> ReadAsync(SiloAddress? silo)
    {
        MemberList list = Parse(await documents.ReadAsync(ListName));
        List<Tuple<MembershipEntry, string>> entries = [.. await Task.WhenAll(list.Members
            .Where(member => silo is null || member.Address == silo.ToParsableString())
            .Select(async member => Tuple.Create(member.ToEntry(await ReadAliveAsync(member)), member.Tag)))];
        entries.ForEach(row => Joining?.Adjust(row.Item1));
        return new MembershipTableData(entries, list.TableVersion);
    }

    private async Task<DateTime> ReadAliveAsync(MemberRecord member) => ParseAlive(await documents.ReadAsync(AliveOf(member)));

    private static DateTime ParseAlive(DocumentVersion document) =>
        document.Version == 0 ? default : JsonSerializer.Deserialize<DateTime>(document.Bytes.Span);

    private async Task ForgetAliveAsync(MemberRecord member)
    {
        string name = AliveOf(member);
        await documents.RemoveAsync(name, (await documents.ReadAsync(name)).Version);
    }

    /// <summary>Adds a silo to the list, unless the list has changed since the caller read it.</summary>
    private Task<bool> ChangeAsync(MembershipEntry entry, TableVersion version, Func<MemberRecord?, bool> isAsSeen) => ChangeAsync(list =>
    {
        MemberRecord? found = list.Find(entry.SiloAddress);
        if (list.TableVersion.VersionEtag != version.VersionEtag || !isAsSeen(found))
        {
            return Task.FromResult(false);
        }

        if (found is not null)
        {
            // The caller may have read an adjusted start.
            entry.StartTime = found.Status == SiloStatus.Joining ? found.Started : entry.StartTime;
            list.Members.Remove(found);
        }

        list.Version = version.Version;
        list.Members.Add(MemberRecord.Of(entry, version.Version));
        return Task.FromResult(true);
    });

    /// <param name="change">Changes it; false to leave it as it was.</param>
    private async Task<bool> ChangeAsync(Func<MemberList, Task<bool>> change)
    {
        while (true)
        {
            DocumentVersion found = await documents.ReadAsync(ListName);
            MemberList list = Parse(found);
            if (!await change(list))
            {
                return false;
            }

            if (await documents.WriteAsync(ListName, found.Version, JsonSerializer.SerializeToUtf8Bytes(list)) is not null)
            {
                return true;
            }
        }
    }
}
