using System.Reflection;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;
using Orleans.Configuration;
using Orleans.Services;
using Orleans.Streams;

namespace RaftOrleans.Testing.Tests;

/// <summary>Each user of Orleans' clocks follows the clock that the manual names.</summary>
[Tier(Tier.Gate)]
public sealed class OrleansClockTests
{
    private const BindingFlags Fields = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    private readonly Inbox _inbox = new();
    private readonly FakeTimeProvider _time = new();

    [Fact]
    public async Task Of_all_services_of_Orleans_only_timers_and_reminders_have_the_fake_clock()
    {
        await using RaftTestSilos silos = await StartAsync(1, static silo => AddStreams(silo.UseRaftReminders().UseTransactions()));
        IServiceProvider services = silos[0].Services;

        SortedSet<string> holders = FindHolders(
            [.. services.GetServices<ILifecycleParticipant<ISiloLifecycle>>(), services.GetRequiredService<IGrainRuntime>()]);

        // The AsyncTimer is the one that refreshes the list of reminders.
        Assert.Equal(["AsyncTimer", "LocalReminderService", "TimerRegistry"], holders);
    }

    [Fact]
    public async Task A_stream_delivers_while_the_clock_stands_still()
    {
        await using RaftTestSilos silos = await StartAsync(1, AddStreams);
        await RequireDeliveryAsync(silos[0].Services);
    }

    [Fact]
    public async Task A_stream_delivers_on_the_TestingHost_while_the_clock_stands_still()
    {
        await using RaftTestCluster cluster = await RaftTestCluster.StartAsync(new() { Time = _time }, configureSilo: AddStreams);
        await RequireDeliveryAsync(cluster.Host.Silos[0].ServiceProvider);
    }

    [Fact]
    public async Task The_timer_of_a_grain_service_of_the_application_follows_the_fake_clock()
    {
        await using RaftTestSilos silos = await StartAsync(1, static silo => silo.AddGrainService<HourlyService>());

        _time.Advance(TimeSpan.FromHours(1));

        Assert.Equal("an hour has passed", await _inbox.NextAsync());
    }

    [Fact]
    public async Task An_idle_grain_is_collected_in_real_time_unless_it_has_delayed_that()
    {
        await using RaftTestSilos silos = await StartAsync(1, static silo => silo.Configure<GrainCollectionOptions>(static collection =>
        {
            collection.CollectionQuantum = TimeSpan.FromMilliseconds(200);
            collection.ClassSpecificCollectionAge[typeof(VisitGrain).FullName!] = TimeSpan.FromMilliseconds(400);
        }));
        await silos[0].Grains.GetGrain<IVisitGrain>("an hour").Stay(TimeSpan.FromHours(1));
        await silos[0].Grains.GetGrain<IVisitGrain>("idle").Stay(TimeSpan.Zero);
        Assert.Equal("idle has ended", await _inbox.NextAsync());

        await silos[0].Grains.GetGrain<IVisitGrain>("a second").Stay(TimeSpan.FromSeconds(1));
        Assert.Equal("a second has ended", await _inbox.NextAsync());
    }

    [Fact]
    public async Task A_test_collects_the_idle_grains_at_once_except_for_those_that_have_delayed_that()
    {
        await using RaftTestSilos silos = await StartAsync(1, static _ => { });
        IVisitGrain kept = silos[0].Grains.GetGrain<IVisitGrain>("kept");
        Guid activation = await kept.Stay(TimeSpan.FromHours(1));
        await silos[0].Grains.GetGrain<IVisitGrain>("idle").Stay(TimeSpan.Zero);
        _time.Advance(TimeSpan.FromDays(3));

        // Orleans answers a call just before it counts the grain as idle.
        Task<string> ended = _inbox.NextAsync();
        while (!ended.IsCompleted)
        {
            await silos[0].Grains.GetGrain<IManagementGrain>(0).ForceActivationCollection(TimeSpan.Zero);
        }

        Assert.Equal(("idle has ended", activation), (await ended, await kept.Stay(TimeSpan.Zero)));
    }

    [Fact]
    public async Task One_advance_fires_all_reminders_after_each_change_of_the_silos()
    {
        const int reminders = 8;
        await using RaftTestSilos silos = await StartAsync(3, static silo => silo.UseRaftReminders());
        Func<Task>[] changes = [() => silos.RestartAsync(silos), () => silos.KillAsync(silos[2]), () => silos.RestartAsync(silos[2])];
        foreach ((int round, Func<Task> change) in changes.Index())
        {
            await RemindAsync(silos[0].Grains, $"round {round}", reminders);
            await change();
            await RequireRemindedAsync($"round {round}", reminders);
        }
    }

    [Fact]
    public async Task One_advance_fires_all_reminders_after_a_kill_on_the_TestingHost()
    {
        await using RaftTestCluster cluster = await RaftTestCluster.StartAsync(
            new() { Time = _time }, silos: 3, configureSilo: silo => silo.UseRaftReminders().Services.AddSingleton(_inbox));
        await RemindAsync(cluster.Client, "alarm", 8);

        await cluster.KillSiloAsync(await cluster.WaitForLeaderAsync());

        await RequireRemindedAsync("alarm", 8);
    }

    private static void AddStreams(ISiloBuilder silo) => silo.AddMemoryStreams("events").AddMemoryGrainStorage("PubSubStore");

    private static Task RemindAsync(IGrainFactory grains, string name, int count) =>
        Task.WhenAll(Enumerable.Range(0, count).Select(number => grains.GetGrain<IVisitGrain>($"{number}").RemindInAnHour(name)));

    private static bool IsOfOrleans(Type type) => type.Assembly.GetName().Name!.StartsWith("Orleans.", StringComparison.Ordinal);

    /// <summary>Follows the fields of Orleans' objects, and of the collections between them.</summary>
    private SortedSet<string> FindHolders(object?[] roots)
    {
        SortedSet<string> holders = new(StringComparer.Ordinal);
        HashSet<object> seen = new(ReferenceEqualityComparer.Instance);
        for (Stack<object?> open = new(roots); open.TryPop(out object? next);)
        {
            if (next is null || !seen.Add(next))
            {
                continue;
            }

            List<object?> parts = next is Array array && !array.GetType().GetElementType()!.IsPrimitive ? [.. array.Cast<object?>()] : [];
            for (Type? level = next.GetType(); level is not null && (level.IsGenericType || IsOfOrleans(level)); level = level.BaseType)
            {
                parts.AddRange(level.GetFields(Fields).Select(field => field.GetValue(next)));
            }

            if (parts.Exists(part => part == _time) && IsOfOrleans(next.GetType()))
            {
                holders.Add(next.GetType().Name);
            }

            parts.ForEach(open.Push);
        }

        return holders;
    }

    private Task<RaftTestSilos> StartAsync(int count, Action<ISiloBuilder> configure) =>
        RaftTestSilos.StartAsync(count, configure + (silo => silo.Services.AddSingleton(_inbox)), new() { Time = _time });

    private async Task RequireDeliveryAsync(IServiceProvider silo)
    {
        IAsyncStream<string> orders = silo.GetRequiredService<IClusterClient>().GetStreamProvider("events").GetStream<string>("orders", "a");
        await orders.SubscribeAsync((order, _) => _inbox.Texts.Writer.WriteAsync(order).AsTask());
        await orders.OnNextAsync("tea");
        Assert.Equal("tea", await _inbox.NextAsync());
    }

    private async Task RequireRemindedAsync(string name, int count)
    {
        _time.Advance(TimeSpan.FromHours(1.5));
        for (HashSet<string> reminded = []; reminded.Count < count;)
        {
            if (await _inbox.NextAsync() is var text && text.StartsWith(name, StringComparison.Ordinal))
            {
                reminded.Add(text);
            }
        }
    }
}

[Alias("Visit")]
public interface IVisitGrain : IGrainWithStringKey
{
    /// <returns>An ID of the activation.</returns>
    [Alias("Stay")]
    Task<Guid> Stay(TimeSpan time);

    [Alias("RemindInAnHour")]
    Task RemindInAnHour(string name);
}

public sealed class VisitGrain : Grain, IVisitGrain, IRemindable
{
    private readonly Guid _activation = Guid.NewGuid();

    public Task<Guid> Stay(TimeSpan time)
    {
        DelayDeactivation(time);
        return Task.FromResult(_activation);
    }

    public Task RemindInAnHour(string name) => this.RegisterOrUpdateReminder(name, TimeSpan.FromHours(1), TimeSpan.FromDays(1));

    public Task ReceiveReminder(string reminderName, TickStatus status) => TellAsync($"{reminderName} of {this.GetPrimaryKeyString()}");

    public override Task OnDeactivateAsync(DeactivationReason reason, CancellationToken cancellationToken) =>
        TellAsync($"{this.GetPrimaryKeyString()} has ended");

    private Task TellAsync(string text) => ServiceProvider.GetRequiredService<Inbox>().Texts.Writer.WriteAsync(text).AsTask();
}

[Alias("Hourly")]
internal interface IHourlyService : IGrainService;

internal sealed class HourlyService(GrainId id, Silo silo, ILoggerFactory logs, Inbox inbox) : GrainService(id, silo, logs), IHourlyService
{
    public override Task Init(IServiceProvider serviceProvider)
    {
        RegisterGrainTimer(
            stop => inbox.Texts.Writer.WriteAsync("an hour has passed", stop).AsTask(), TimeSpan.FromHours(1), Timeout.InfiniteTimeSpan);
        return base.Init(serviceProvider);
    }
}
