using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using RaftOrleans.Testing;
using Xunit.Abstractions;

namespace RaftOrleans.Grains.Tests.Providers;

/// <summary>Storage, journals, reminders, directory, typed groups and locks under the random faults that users get.</summary>
/// <remarks><see cref="BankTests"/> does the same for transactions.</remarks>
[Tier(Tier.Gate)]
public sealed class RandomFaultTests(ITestOutputHelper output)
{
    private const int Keys = 10;
    private const string Tally = "tally";

    private readonly ConcurrentDictionary<int, string> _entries = new(), _events = new();
    private readonly ConcurrentDictionary<int, string> _reminders = new();
    private readonly ConcurrentDictionary<int, long> _places = new();
    private readonly RisingNumbers _activations = new(), _tokens = new();
    private int _lastCall;

    public static TheoryData<int> Seeds => [.. LongTests.Seeds(2, 6, 20)];

    [Fact]
    public Task A_short_run_loses_and_doubles_no_call() => RunAsync(seed: 1, rounds: 3);

    [Theory]
    [Tier(Tier.Long)]
    [MemberData(nameof(Seeds))]
    public Task No_acknowledged_call_is_lost_or_doubled(int seed) => RunAsync(seed, rounds: 10);

    /// <summary>Odd seeds have the Raft directory, and every fourth one has five silos.</summary>
    private async Task RunAsync(int seed, int rounds)
    {
        bool hasRaftDirectory = seed % 2 == 1;
        await using RaftTestSilos silos = await RaftTestSilos.StartAsync(seed % 4 == 0 ? 5 : 3, silo =>
        {
            silo.AddRaftGrainStorageAsDefault().UseRaftReminders().Services.AddRaftGroup<Tallies>(Tally).AddRaftLocks();

            // A slow call keeps its activation alive while Orleans' directory starts the next one.
            FaultJournal.AddTo(silo).Services.AddSingleton<SlowService>(static call => Task.Delay(call % 4 == 0 ? 1_500 : 0));
            if (hasRaftDirectory)
            {
                silo.AddRaftGrainDirectoryAsDefault();
            }
        });

        RaftTestCalls calls = await silos.RunUnderFaultsAsync(WorkAsync, CheckAsync, seed, rounds);

        output.WriteLine($"{calls}");
        Assert.DoesNotContain(0, (int[])[_entries.Count, _events.Count, _reminders.Count, _places.Count, _tokens.Count]);

        Task WorkAsync(RaftTestSilo silo, Random random)
        {
            (int call, string key) = (Interlocked.Increment(ref _lastCall), $"{random.Next(Keys)}");
            return random.Next(10) switch
            {
                0 => RemindAsync(silo, key, call),
                1 => LockAsync(silo, key),
                2 or 3 => CountAsync(silo, call),
                4 when hasRaftDirectory => _activations.CheckAsync(key, LedgerOf(silo, key).GetActivation),
                8 or 9 => RaiseAsync(silo, key, call),
                _ => EnterAsync(silo, key, call),
            };
        }
    }

    private static IFaultLedger LedgerOf(RaftTestSilo silo, string key) => silo.Grains.GetGrain<IFaultLedger>(key);

    private static IRaftGroup<Tallies> TallyOf(RaftTestSilo silo) => silo.Services.GetRequiredService<IRaftGroup<Tallies>>();

    private static IFaultJournal JournalOf(RaftTestSilo silo, string key) => FaultJournal.Of(silo.Grains, key, isLog: key[0] % 2 == 0);

    private async Task RaiseAsync(RaftTestSilo silo, string key, int call)
    {
        await JournalOf(silo, key).Add(call);
        _events[call] = key;
    }

    private async Task EnterAsync(RaftTestSilo silo, string key, int call)
    {
        await LedgerOf(silo, key).Enter(call);
        _entries[call] = key;
    }

    private async Task RemindAsync(RaftTestSilo silo, string key, int call)
    {
        await LedgerOf(silo, key).Remind($"{call}");
        _reminders[call] = key;
    }

    private async Task CountAsync(RaftTestSilo silo, int call) => _places[call] = await TallyOf(silo).SendAsync(new Count(call));

    private async Task LockAsync(RaftTestSilo silo, string key)
    {
        long before = _tokens.HighestOf(key);
        await using IRaftLockHandle? held = await silo.Services.GetRequiredService<IRaftLocks>().TryAcquireAsync(key);
        if (held is not null)
        {
            Assert.InRange(held.Token, before + 1, long.MaxValue);
            Assert.True(_tokens.Add(key, held.Token), $"the token {held.Token} was given twice");
        }
    }

    private async Task CheckAsync(RaftTestSilo silo, RaftTestCalls calls)
    {
        // A call through a killed silo may still be acknowledged, so the expectations are copied first.
        var (entries, events, reminders, places) = (_entries.ToArray(), _events.ToArray(), _reminders.ToArray(), _places.ToArray());
        foreach (string key in Enumerable.Range(0, Keys).Select(static key => $"{key}"))
        {
            int[] stored = await LedgerOf(silo, key).Read();
            Assert.Distinct(stored);
            Assert.Empty(entries.Where(one => one.Value == key).Select(static one => one.Key).Except(stored));
            int[] raised = await JournalOf(silo, key).Read();
            Assert.Distinct(raised);
            Assert.Empty(events.Where(one => one.Value == key).Select(static one => one.Key).Except(raised));
            string[] registered = await LedgerOf(silo, key).GetReminders();
            Assert.Empty(reminders.Where(one => one.Value == key).Select(static one => $"{one.Key}").Except(registered));
        }

        int[] counted = await TallyOf(silo).AskAsync(new WhatIsCounted());
        Assert.Distinct(counted);
        Assert.All(places, place => Assert.Equal(place.Key, counted.ElementAtOrDefault((int)place.Value)));
    }

    public sealed record Count(int Call) : ICommand<long>;

    public sealed record WhatIsCounted : IQuery<int[]>;

    public sealed class Tallies : IApply<Count, long>, IAnswer<WhatIsCounted, int[]>
    {
        public List<int> Calls { get; init; } = [];

        public long Apply(Count command, long index)
        {
            Calls.Add(command.Call);
            return Calls.Count - 1;
        }

        public int[] Answer(WhatIsCounted query) => [.. Calls];
    }

    /// <summary>The numbers that calls have returned for each key. A later call must not get a lower one.</summary>
    private sealed class RisingNumbers
    {
        private readonly ConcurrentDictionary<string, long> _highest = new();
        private readonly ConcurrentDictionary<(string, long), bool> _seen = new();

        public int Count => _seen.Count;

        public long HighestOf(string key) => _highest.GetValueOrDefault(key);

        /// <returns>Whether it is new.</returns>
        public bool Add(string key, long number)
        {
            _highest.AddOrUpdate(key, number, (_, highest) => Math.Max(highest, number));
            return _seen.TryAdd((key, number), true);
        }

        public async Task CheckAsync(string key, Func<Task<long>> call)
        {
            long before = HighestOf(key), number = await call();
            Assert.InRange(number, before, long.MaxValue);
            Add(key, number);
        }
    }
}

[Alias("FaultLedger")]
public interface IFaultLedger : IGrainWithStringKey
{
    [Alias("Enter")]
    Task Enter(int call);

    [Alias("Read")]
    Task<int[]> Read();

    [Alias("Remind")]
    Task Remind(string name);

    [Alias("GetReminders")]
    Task<string[]> GetReminders();

    /// <summary>A later activation has a higher number.</summary>
    [Alias("GetActivation")]
    Task<long> GetActivation();
}

public sealed class FaultLedger([PersistentState("calls")] IPersistentState<List<int>> calls) : Grain, IFaultLedger, IRemindable
{
    private static long _activations;

    private long _activation;

    public override Task OnActivateAsync(CancellationToken cancellationToken) =>
        Task.FromResult(_activation = Interlocked.Increment(ref _activations));

    public Task Enter(int call)
    {
        calls.State.Add(call);
        return calls.WriteStateAsync();
    }

    public Task<int[]> Read() => Task.FromResult<int[]>([.. calls.State]);

    public Task Remind(string name) => this.RegisterOrUpdateReminder(name, TimeSpan.FromDays(1), TimeSpan.FromDays(1));

    async Task<string[]> IFaultLedger.GetReminders() => [.. (await this.GetReminders()).Select(static one => one.ReminderName)];

    public Task<long> GetActivation() => Task.FromResult(_activation);

    public Task ReceiveReminder(string reminderName, TickStatus status) => Task.CompletedTask;
}
