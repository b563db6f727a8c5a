using System.Runtime.CompilerServices;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Orleans.Storage;
using Orleans.TestingHost;

namespace RaftOrleans.Grains.Tests.Providers;

/// <summary>Silos of an ordinary application: only its configuration speaks of Raft. Disks outlive the silos.</summary>
internal sealed class ApplicationCluster : IAsyncDisposable
{
    private const string Disks = "disks";

    private ApplicationCluster(InProcessTestCluster host) => Host = host;

    public InProcessTestCluster Host { get; }

    public IGrainFactory Grains => Service<IGrainFactory>();

    /// <summary>The directory of the test host would replace the one that the configuration names.</summary>
    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "set_UseTestClusterGrainDirectory")]
    private static extern void UseDirectoryOfTestHost(InProcessTestClusterOptions options, bool value);

    /// <summary>Starts silos. The settings are those of the section <c>Orleans</c>.</summary>
    public static Task<ApplicationCluster> StartAsync(int silos, params (string Key, string Value)[] settings) => StartAsync(silos, silos, null, settings);

    /// <summary>Starts silos that make groups when there are more of them.</summary>
    public static Task<ApplicationCluster> StartAsync(int silos, int wanted, params (string Key, string Value)[] settings) =>
        StartAsync(silos, wanted, null, settings);

    /// <summary>The same with a clock, by which the silos measure times.</summary>
    public static async Task<ApplicationCluster> StartAsync(int silos, int wanted, TimeProvider? clock, params (string Key, string Value)[] settings)
    {
        FaultyStorage disks = new();
        InProcessTestClusterBuilder builder = new((short)silos);
        builder.Options.ConfigureFileLogging = false;
        builder.Options.InitializeClientOnDeploy = false;
        UseDirectoryOfTestHost(builder.Options, false);
        builder.ConfigureSiloHost((_, host) =>
        {
            host.Configuration.AddInMemoryCollection(
                settings.Select(static setting => new KeyValuePair<string, string?>($"Orleans:{setting.Key}", setting.Value)));
            host.Logging.SetMinimumLevel(LogLevel.Critical);
        });
        builder.ConfigureSilo((_, silo) =>
        {
            silo.Configure<ReminderOptions>(reminders => reminders.MinimumReminderPeriod = TimeSpan.FromMilliseconds(100));
            silo.Services.AddKeyedSingleton<IGrainStorage>(Disks, disks);
            if (clock is not null)
            {
                silo.Services.AddKeyedSingleton(Clock.Key, clock);
            }

            silo.Services.Configure<RaftGrainsOptions>(options =>
            {
                options.StorageProvider = Disks;
                options.Silos = wanted;
            });
        });
        InProcessTestCluster host = builder.Build();
        await host.DeployAsync();
        return new ApplicationCluster(host);
    }

    /// <summary>A service of a silo.</summary>
    public T Service<T>(int silo = 0)
        where T : notnull => Host.Silos[silo].ServiceProvider.GetRequiredService<T>();

    public static async Task UntilAsync(Func<bool> condition, string what)
    {
        using CancellationTokenSource late = new(TestGroup.Patience);
        while (!condition())
        {
            Assert.False(late.IsCancellationRequested, $"waited {TestGroup.Patience.TotalSeconds} s until {what}");
            await Task.Delay(20);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await Host.StopAllSilosAsync();
        await Host.DisposeAsync();
    }
}
