using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Orleans.Configuration;

namespace RaftOrleans.Testing;

/// <summary>Applies the <see cref="RaftTestOptions"/> to the silos of one cluster.</summary>
internal sealed class TestSetup : IDisposable
{
    public const int MaxSilos = 25;

    /// <summary>A test may have chosen a short timeout in order to see it elapse.</summary>
    public static readonly TimeSpan DisposalTimeout = TimeSpan.FromMinutes(3);

    /// <summary>As long as Orleans lets a call wait under a debugger.</summary>
    private static readonly TimeSpan DebuggedTimeout = TimeSpan.FromMinutes(30);

    private static readonly TimeSpan Century = TimeSpan.FromDays(36_500);

    /// <summary>The timeouts of typed groups and providers.</summary>
    private static readonly RaftOptions PatientElections = RaftOptions.Default with
    {
        ElectionTimeoutMin = TimeSpan.FromMilliseconds(500),
        ElectionTimeoutMax = TimeSpan.FromSeconds(1),
    };

    private readonly DrivenClock? _clock;
    private readonly TimeProvider _realTime;

    /// <exception cref="ArgumentException">An option or the number of silos is not allowed.</exception>
    public TestSetup(int silos, RaftTestOptions options)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(silos, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(silos, MaxSilos);
        RequireTimeout(options.Timeout);
        Options = options;
        _realTime = options.IsDebugged() ? RunningClock.OfProcess : TimeProvider.System;
        if (options.TimeDrivesRaft)
        {
            _clock = new DrivenClock(options.Time ?? throw new ArgumentException("TimeDrivesRaft needs a clock in Time", nameof(options)));
        }
    }

    public RaftTestOptions Options { get; }

    public static TimeSpan RequireTimeout(TimeSpan timeout) => timeout >= TimeSpan.FromMilliseconds(1) && timeout <= TimeSpan.FromDays(1)
        ? timeout
        : throw new ArgumentOutOfRangeException(nameof(timeout), $"Timeout is {timeout}; it must be 1 ms to 1 day");

    /// <summary>Runs the application's set-up of a client.</summary>
    public void Configure(IClientBuilder client)
    {
        Options.ConfigureClient?.Invoke(client);
        if (_realTime is RunningClock)
        {
            client.Services.TryAdd(ServiceDescriptor.KeyedSingleton(Clock.Key, _realTime));
        }
    }

    /// <summary>Follows the application's set-up of a silo.</summary>
    public void AddTo(IServiceCollection services)
    {
        if (Options.Time is { } time)
        {
            OrleansClocks.KeepInRealTime(services.AddSingleton(time));
        }

        services.TryAdd(ServiceDescriptor.KeyedSingleton(Clock.Key, _clock ?? _realTime));
        services.SetDefaults<ReminderOptions>(LoadAllOnFakeClock);
        DirectoryCaches.Limit(services);
        if (_realTime is RunningClock)
        {
            // Orleans measures these in real time. A breakpoint in Raft is first hit while the silos join.
            services.SetDefaults<ClusterMembershipOptions>(static silos => silos.MaxJoinAttemptTime = DebuggedTimeout);
            services.SetDefaults<GrainCollectionOptions>(static grains => grains.ActivationTimeout = DebuggedTimeout);
        }

        if (Options.Raft is { } change)
        {
            services.PostConfigure<RaftGrainsOptions>(grains => grains.GroupKeys = grains.GroupKeys.Then(change));
        }
    }

    /// <summary>The options of the group <c>default</c>. A busy machine would break the short timeouts of the Raft paper.</summary>
    /// <remarks>A test that sets one election timeout has chosen it to fit the other. One that drives the time counts on both.</remarks>
    public RaftOptions OptionsOfDefaultGroup(GroupKeys keys)
    {
        RaftOptions patient = keys.ApplyTo(PatientElections);
        RaftOptions chosen = Options.Raft?.Invoke(patient) ?? patient;
        bool setsTimeout = chosen.ElectionTimeoutMin != PatientElections.ElectionTimeoutMin
            || chosen.ElectionTimeoutMax != PatientElections.ElectionTimeoutMax;
        return setsTimeout || Options.TimeDrivesRaft ? keys.ApplyTo(RaftOptions.Default) : patient;
    }

    /// <summary>Lets Raft's time pass during some work, even if the test drives it.</summary>
    /// <remarks>The work leaves the test framework's context, whose few threads would delay it.</remarks>
    public Task InRealTimeAsync(Func<Task> work) => Task.Run(() => _clock?.RunDuringAsync(work) ?? work());

    public void Dispose() => _clock?.Dispose();

    /// <summary>Orleans loads a reminder only shortly before it is due, so it would miss the tick when a clock jumps.</summary>
    private static void LoadAllOnFakeClock(ReminderOptions reminders, IServiceProvider services)
    {
        if (OrleansClocks.RemindersFollowFake(services))
        {
            reminders.ReminderLoadingWindow = Century;
        }
    }
}
