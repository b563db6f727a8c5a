using System.Net;
using Microsoft.Extensions.Options;
using Orleans.Configuration;

namespace RaftOrleans.Grains.Tests.Silos;

/// <summary>The list of silos in a directory, as several silos use it: each has a table of its own over the same files.</summary>
public sealed class DocumentMembershipTableTests : IDisposable
{
    private static readonly DateTime Start = new(2030, 1, 1, 0, 0, 0, DateTimeKind.Utc);
    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task A_silo_that_was_entered_is_found_with_all_that_is_known_of_it()
    {
        MembershipEntry entry = Silo(1);
        entry.AddSuspector(Address(2), Start.AddSeconds(9));
        Assert.True(await Open().InsertRow(entry, (await Open().ReadAll()).Version.Next()));

        MembershipTableData all = await Open().ReadAll();
        (MembershipEntry found, string tag) = Assert.Single(all.Members);
        Assert.Equal(entry.ToFullString(), found.ToFullString());
        Assert.Equal(1, all.Version.Version);
        Assert.Equal(tag, Assert.Single((await Open().ReadRow(entry.SiloAddress)).Members).Item2);
        Assert.Empty((await Open().ReadRow(Address(2))).Members);
        Assert.Empty((await Open("another").ReadAll()).Members);
    }

    [Fact]
    public async Task The_time_that_a_silo_has_for_joining_begins_after_its_wait_for_the_list()
    {
        MembershipEntry late = Silo(1);
        late.IAmAliveTime = Start.AddMinutes(6);

        Assert.True(await Open().InsertRow(late, (await Open().ReadAll()).Version.Next()));

        Assert.Equal(Start.AddMinutes(6), Assert.Single((await Open().ReadAll()).Members).Item1.StartTime);
    }

    [Fact]
    public async Task A_change_that_rests_on_an_old_list_or_an_old_record_is_refused()
    {
        TableVersion first = (await Open().ReadAll()).Version;
        Assert.True(await Open().InsertRow(Silo(1), first.Next()));
        Assert.False(await Open().InsertRow(Silo(2), first.Next()));

        MembershipTableData seen = await Open().ReadAll();
        string tag = seen.Members[0].Item2;
        Assert.False(await Open().InsertRow(Silo(1), seen.Version.Next()));
        Assert.False(await Open().UpdateRow(Silo(2), tag, seen.Version.Next()));
        Assert.True(await Open().UpdateRow(Silo(1, SiloStatus.Active), tag, seen.Version.Next()));
        Assert.False(await Open().UpdateRow(Silo(1, SiloStatus.Dead), tag, seen.Version.Next()));

        MembershipTableData next = await Open().ReadAll();
        Assert.False(await Open().UpdateRow(Silo(1, SiloStatus.Dead), tag, next.Version.Next()));
        Assert.Equal(SiloStatus.Active, Assert.Single(next.Members).Item1.Status);
        Assert.Equal(2, next.Version.Version);
    }

    [Fact]
    public async Task Of_silos_that_join_at_the_same_time_all_come_in()
    {
        const int silos = 6;
        await Task.WhenAll(Enumerable.Range(1, silos).Select(number => Task.Run(async () =>
        {
            DocumentMembershipTable table = Open();
            while (!await table.InsertRow(Silo(number), (await table.ReadAll()).Version.Next()))
            {
            }
        })));

        MembershipTableData all = await Open().ReadAll();
        Assert.Equal(silos, all.Version.Version);
        Assert.Equal(silos, all.Members.Select(member => member.Item1.SiloAddress).Distinct().Count());
    }

    [Fact]
    public async Task A_sign_of_life_is_seen_and_conflicts_with_no_other_change()
    {
        await Open().InsertRow(Silo(1), (await Open().ReadAll()).Version.Next());
        MembershipTableData seen = await Open().ReadAll();
        MembershipEntry alive = Silo(1, SiloStatus.Dead);
        alive.IAmAliveTime = Start.AddMinutes(5);
        await Open().UpdateIAmAlive(alive);
        await Open().UpdateIAmAlive(Silo(2));

        MembershipTableData after = await Open().ReadAll();
        MembershipEntry found = Assert.Single(after.Members).Item1;
        Assert.Equal((SiloStatus.Joining, Start.AddMinutes(5)), (found.Status, found.IAmAliveTime));
        Assert.Equal(seen.Version, after.Version);
        Assert.True(await Open().UpdateRow(Silo(1, SiloStatus.Active), seen.Members[0].Item2, seen.Version.Next()));
        Assert.Equal(Start.AddMinutes(5), Assert.Single((await Open().ReadAll()).Members).Item1.IAmAliveTime);
    }

    [Fact]
    public async Task Silos_that_have_long_been_gone_are_forgotten_with_their_files()
    {
        SiloStatus[] statuses = [SiloStatus.Active, SiloStatus.Dead, SiloStatus.Dead, SiloStatus.Joining, SiloStatus.Dead];
        for (int number = 1; number <= statuses.Length; number++)
        {
            MembershipEntry entry = Silo(number, statuses[number - 1]);
            if (number == 5)
            {
                entry.AddSuspector(Address(1), Start.AddMinutes(2));
            }

            await Open().InsertRow(entry, (await Open().ReadAll()).Version.Next());
        }

        MembershipEntry late = Silo(3);
        late.IAmAliveTime = Start.AddHours(1);
        await Open().UpdateIAmAlive(late);
        await Open().UpdateIAmAlive(Silo(2));
        await Open().CleanupDefunctSiloEntries(new DateTimeOffset(Start.AddMinutes(1)));

        // Only dead ones go, and only when nothing has happened to them for long enough.
        Assert.Equal([Address(1), Address(3), Address(4), Address(5)], (await Open().ReadAll()).Members.Select(member => member.Item1.SiloAddress).Order());
        await Open().DeleteMembershipTableEntries("cluster");
        Assert.Empty((await Open().ReadAll()).Members);
        Assert.Equal(SharedDocuments.LockName, Path.GetFileName(Assert.Single(Directory.GetFiles(_directory.Path))));
    }

    private DocumentMembershipTable Open(string cluster = "cluster") =>
        new(new SharedDocuments(_directory.Path), Options.Create(new ClusterOptions { ClusterId = cluster }));

    private static SiloAddress Address(int number) => SiloAddress.New(IPAddress.Loopback, 11_110 + number, number);

    private static MembershipEntry Silo(int number, SiloStatus status = SiloStatus.Joining) => new()
    {
        SiloAddress = Address(number),
        SiloName = $"silo-{number}",
        HostName = "host",
        Status = status,
        ProxyPort = 30_000 + number,
        RoleName = "role",
        StartTime = Start,
        IAmAliveTime = Start,
        SuspectTimes = [],
    };
}
