using Microsoft.Extensions.DependencyInjection;
using Orleans.Serialization;
using Orleans.Serialization.Serializers;
using Orleans.Storage;
using RaftOrleans.Consensus;

namespace RaftOrleans.Grains.Tests;

/// <summary>Holds the round trips and syncs that each call of an application waits for.</summary>
[Tier(Tier.Gate)]
public sealed class RoundTripCountTests
{
    private static readonly CallCost Write = new(Leader: 1, Follower: 2, WithoutNode: 2, Syncs: 1);
    private static readonly CallCost Read = new(Leader: 1, Follower: 1, WithoutNode: 2, Syncs: 0);

    /// <summary>The leader answers without asking another node.</summary>
    private static readonly CallCost UnconfirmedRead = new(Leader: 0, Follower: 1, WithoutNode: 1, Syncs: 0);

    public static TheoryData<int, CallerSilo> Callers => new()
    {
        { 3, CallerSilo.Leader }, { 3, CallerSilo.Follower }, { 3, CallerSilo.WithoutNode },
        { 5, CallerSilo.Leader }, { 5, CallerSilo.Follower }, { 5, CallerSilo.WithoutNode },
    };

    [Theory, MemberData(nameof(Callers))]
    public void Typed_calls(int voters, CallerSilo silo) => Zones.Run(voters, silo, () => new TypedMachine<Tally>(), zones =>
    {
        TypedGroup<Tally> group = new(zones.Connect());
        return zones.RepeatAsync(async () =>
        {
            await zones.ExpectAsync(Write, () => group.SendAsync(new Increase()));
            await zones.ExpectAsync(Read, () => group.AskAsync(new GetTotal()));
            await zones.ExpectAsync(UnconfirmedRead, () => group.AskAsync(new GetTotal(), ReadConsistency.Lease));
            await zones.ExpectAsync(Read, () => group.AskAsync(new GetTotal(), ReadConsistency.Bounded));
            await zones.ExpectAsync(UnconfirmedRead, () => group.AskAsync(new GetTotal(), ReadConsistency.Session));
            await zones.ExpectAsync(UnconfirmedRead, () => group.AskAsync(new GetTotal(), ReadConsistency.Stale));
            await zones.ExpectAsync(Read, async () => await group.WatchAsync(new GetTotal()).GetAsyncEnumerator().MoveNextAsync());
        });
    });

    [Theory, MemberData(nameof(Callers))]
    public void Calls_that_wake_a_group(int voters, CallerSilo silo)
    {
        // A follower that hopes for the leader's lease polls no other voter, and the lease has ended in the sleep.
        CallCost withoutLease = voters == 3 ? Read : Read with { Follower = 2 };
        RaftOptions options = new() { SleepAfter = TimeSpan.FromSeconds(1) };
        Zones.Run(voters, silo, () => new TypedMachine<Tally>(), options: options, script: zones =>
        {
            TypedGroup<Tally> group = new(zones.Connect());
            return zones.RepeatAsync(async () =>
            {
                await zones.LetSleepAsync();
                await zones.ExpectAsync(Write, () => group.SendAsync(new Increase()));
                await zones.LetSleepAsync();
                await zones.ExpectAsync(Read, () => group.AskAsync(new GetTotal()));
                await zones.LetSleepAsync();
                await zones.ExpectAsync(withoutLease, () => group.AskAsync(new GetTotal(), ReadConsistency.Lease));
            });
        });
    }

    [Theory, MemberData(nameof(Callers))]
    public void Without_follower_reads_a_follower_pays_a_second_round_trip(int voters, CallerSilo silo) =>
        Zones.Run(voters, silo, () => new TypedMachine<Tally>(), options: new RaftOptions { FollowerReads = false }, script: zones =>
        {
            TypedGroup<Tally> group = new(zones.Connect());
            return zones.RepeatAsync(async () =>
            {
                await zones.ExpectAsync(Write, () => group.SendAsync(new Increase()));
                await zones.ExpectAsync(Read with { Follower = 2 }, () => group.AskAsync(new GetTotal()));
            });
        });

    [Theory, MemberData(nameof(Callers))]
    public void Grain_storage(int voters, CallerSilo silo) => ExpectStorage(voters, silo, deletesOnClear: false);

    [Theory, MemberData(nameof(Callers))]
    public void Grain_storage_that_deletes_on_clear(int voters, CallerSilo silo) => ExpectStorage(voters, silo, deletesOnClear: true);

    [Theory, MemberData(nameof(Callers))]
    public void Counter(int voters, CallerSilo silo) => Zones.Run(voters, silo, () => new CounterMachine(), zones =>
    {
        RaftCounter counter = new(zones.Connect());
        return zones.RepeatAsync(async () =>
        {
            await zones.ExpectAsync(Write, () => counter.AddAsync(1));
            await zones.ExpectAsync(Read, () => counter.ReadAsync());
        });
    });

    [Theory, MemberData(nameof(Callers))]
    public void Locks(int voters, CallerSilo silo) => Zones.Run(voters, silo, () => new LockMachine(), async zones =>
    {
        // No keep-alive comes in this time, whose sync a call could have to wait for.
        LockSettings settings = RaftLocks.SettingsOf(new RaftLockOptions { SessionTimeout = TimeSpan.FromMinutes(10) });
        GroupClient client = zones.Connect();
        await new LockClient(client, settings).AcquireAsync("taken");
        await zones.RepeatAsync(async () =>
        {
            LockClient locks = new(client, settings);
            IRaftLockHandle? held = null;
            await zones.UntilMillisecondAsync(0);
            await zones.ExpectAsync(Write + Write, async () => held = await locks.AcquireAsync("free"), "a lock without a session");
            await held!.DisposeAsync();
            await zones.ExpectAsync(Write, async () => held = await locks.AcquireAsync("free"));
            await zones.ExpectAsync(Write, () => held!.DisposeAsync().AsTask());
            await zones.ExpectAsync(Write, async () => held = await locks.TryAcquireAsync("free"));
            await held!.DisposeAsync();
            await zones.ExpectAsync(Write, async () => Assert.Null(await locks.TryAcquireAsync("taken")));

            // A token must exceed the clock's second at its arrival, because the group may have been restored meanwhile.
            await zones.UntilMillisecondAsync(995);
            await zones.ExpectAsync(Write + Write, async () => held = await locks.AcquireAsync("free"), "a lock across two seconds");
            await held!.DisposeAsync();
        });
    });

    [Theory, MemberData(nameof(Callers))]
    public void Reminders(int voters, CallerSilo silo) => Zones.Run(voters, silo, () => new DocumentStore(), zones =>
    {
        GroupReminders table = new(new GroupDocuments(zones.Connect()), () => Task.CompletedTask);
        GrainId grain = GrainId.Create("note", "1");
        return zones.RepeatAsync(async () =>
        {
            string? tag = null;
            await zones.ExpectAsync(Write, async () => tag = await table.UpsertRow(new() { GrainId = grain, ReminderName = "daily" }));
            await zones.ExpectAsync(Read, async () => Assert.NotNull(await table.ReadRow(grain, "daily")));
            await zones.ExpectAsync(Read, () => table.ReadRows(grain));
            await zones.ExpectAsync(Read, () => table.ReadRows(0, uint.MaxValue));
            await zones.ExpectAsync(Write, async () => Assert.True(await table.RemoveRow(grain, "daily", tag!)));
        });
    });

    [Theory, MemberData(nameof(Callers))]
    public void Grain_directory(int voters, CallerSilo silo) => Zones.Run(voters, silo, () => new DocumentStore(), async zones =>
    {
        const string name = LeasedDirectory.Prefix + "note/1";
        OnlySilo silos = new();
        LeaseOptions lease = new() { Length = TimeSpan.FromMinutes(10) };
        using LeasedDirectory directory = new(zones.Connect, silos, _ => silos.Self, zones.Process.Time, lease);
        directory.Leases.Start();
        await zones.RepeatAsync(async () =>
        {
            await zones.ExpectAsync(Write, async () => Assert.Null(await directory.RegisterAsync(name, new byte[1], _ => false, default)));
            await zones.ExpectAsync(Read, () => directory.Entries.FindAsync(name));

            // Only a silo that has read an entry may remove it.
            await zones.ExpectAsync(Read + Write, () => directory.UnregisterAsync(name, _ => true, default));
        });
    });

    private static void ExpectStorage(int voters, CallerSilo silo, bool deletesOnClear)
    {
        using ServiceProvider services = new ServiceCollection().AddSerializer().BuildServiceProvider();
        OrleansGrainStorageSerializer serializer = new(services.GetRequiredService<Serializer>());
        Zones.Run(voters, silo, () => new DocumentStore(), zones =>
        {
            GroupDocuments documents = new(zones.Connect(), quota: 1 << 30);
            StorageGroups groups = new("notes", [documents], 1 << 10) { Cleared = [new(documents, QuotaDuties.Standard)] };
            DocumentGrainStorage storage = new(groups, serializer, services.GetRequiredService<IActivatorProvider>(), StorageGroups.NameOf)
            {
                DeletesOnClear = deletesOnClear,
            };
            int grains = 0;
            return zones.RepeatAsync(async () =>
            {
                GrainId grain = GrainId.Create("note", $"{++grains}");
                GrainState<List<int>> state = new([]);
                await zones.ExpectAsync(Read, () => storage.ReadStateAsync("text", grain, state), "reading a missing state");
                await zones.ExpectAsync(Write, () => storage.WriteStateAsync("text", grain, state), "the first write");
                await zones.ExpectAsync(Write, () => storage.WriteStateAsync("text", grain, state));
                await zones.ExpectAsync(Read, () => storage.ReadStateAsync("text", grain, state));
                await zones.ExpectAsync(Write, () => storage.ClearStateAsync("text", grain, state));
                await zones.ExpectAsync(Read, () => storage.ReadStateAsync("text", grain, state), "reading a cleared state");
            });
        });
    }

    private sealed record Increase : ICommand<long>;

    private sealed record GetTotal : IQuery<long>;

    private sealed class Tally : IApply<Increase, long>, IAnswer<GetTotal, long>
    {
        public long Total { get; private set; }

        public long Apply(Increase command, long index) => ++Total;

        public long Answer(GetTotal query) => Total;
    }

    private sealed class OnlySilo : ISiloList
    {
        public string Self => "silo";

        public SiloLife LifeOf(string silo) => SiloLife.Living;

        public bool IsSilent(string silo) => false;

        public bool IsFirst(string? without) => true;

        public bool IsPredecessor(string silo) => false;
    }
}
