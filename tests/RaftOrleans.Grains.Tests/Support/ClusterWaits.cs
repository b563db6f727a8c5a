using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using RaftOrleans.Lab;
using RaftOrleans.Testing;

namespace RaftOrleans.Grains.Tests;

/// <summary>Awaits the starts and conditions of a <see cref="FoundedCluster"/>. Each wait has a timeout.</summary>
internal static class ClusterWaits
{
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(3);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);

    extension(FoundedCluster cluster)
    {
        /// <summary>The warnings and errors of all silos, each with its level in front.</summary>
        public IEnumerable<string> Logged => cluster.Log.Warnings;

        public IRaftCluster Cluster => cluster.Any.Services.GetRequiredService<IRaftCluster>();

        public Task StartAsync(params int[] silos) => Task.WhenAll(silos.Select(silo => cluster.StartAsync(silo, [])));

        /// <summary>Starts a silo with settings for this start alone.</summary>
        public Task StartAsync(int silo, (string Key, string Value)[] own) => LimitAsync(cluster, silo, cluster.LaunchAsync(silo, own));

        /// <summary>Starts a host that the test has built. No cut affects the connections that it opens.</summary>
        public Task StartAsync(int silo, IHost host) => LimitAsync(cluster, silo, cluster.LaunchAsync(silo, new SiloProcess(), () => host));

        public async Task<HealthReportEntry> HealthAsync(int silo, string check)
        {
            HealthCheckService checks = cluster[silo].Services.GetRequiredService<HealthCheckService>();
            return (await checks.CheckHealthAsync(registration => registration.Name == check)).Entries[check];
        }

        /// <summary>Waits until a health check has a status and says something.</summary>
        public Task UntilHealthAsync(int silo, string check, HealthStatus status, string text = "") => PollAsync(
            cluster,
            () => cluster.HealthAsync(silo, check),
            health => health.Status == status && health.Description!.Contains(text, StringComparison.Ordinal),
            health => $"'{check}' of {FoundedCluster.NameOf(silo)} is {status} {text}; it is {health.Status}: {health.Description}");

        /// <summary>Waits until the running silos have found the groups that they register.</summary>
        public Task UntilGroupsExistAsync() => Task.WhenAll(
            from host in cluster.Running.Select(silo => cluster[silo])
            from specification in host.Services.GetServices<GroupSpecification>()
            select host.Services.GetRequiredService<StartStages>().WhenCreated(specification.Name))
            .WaitAsync(Timeout, RunningClock.OfProcess);

        public Task<ClusterReport> UntilAsync(Func<ClusterReport, bool> condition, string what) => PollAsync(
            cluster,
            () => cluster.Cluster.GetReportAsync(),
            condition,
            report => $"{what}: {report.Summary}; {string.Join("; ", report.Silos)}; {string.Join("; ", report.Repairs)}");

        public Task UntilAsync(Func<Task<bool>> condition, string what) => PollAsync(cluster, condition, static holds => holds, _ => what);

        public Task UntilAsync(Func<bool> condition, string what) => cluster.UntilAsync(() => Task.FromResult(condition()), what);
    }

    private static Task LimitAsync(FoundedCluster cluster, int silo, Task start) => Wait.RunAsync(
        Timeout,
        RunningClock.OfProcess,
        wait => wait.ForAsync($"the start of {FoundedCluster.NameOf(silo)}", start),
        cluster.Describe,
        CancellationToken.None);

    private static async Task<T> PollAsync<T>(FoundedCluster cluster, Func<Task<T>> look, Func<T, bool> condition, Func<T, string> what)
    {
        using CancellationTokenSource late = new(Timeout, RunningClock.OfProcess);
        T seen;
        while (!condition(seen = await look()))
        {
            if (late.IsCancellationRequested)
            {
                throw new TimeoutException($"The cluster waited {Timeout.TotalSeconds} s until {what(seen)}\n{cluster.Describe()}");
            }

            await Task.Delay(PollInterval);
        }

        return seen;
    }
}
