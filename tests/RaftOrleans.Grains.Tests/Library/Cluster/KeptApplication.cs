using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Orleans.Storage;
using RaftOrleans.Lab;
using RaftOrleans.Testing;

namespace RaftOrleans.Grains.Tests.Cluster;

/// <summary>The silos of an application with files, typed groups and a grain storage. The first three found the cluster.</summary>
internal sealed class KeptApplication(params (string Key, string Value)[] settings) : FoundedCluster(
    founders: 3, TestPorts.Take, [("Orleans:GrainStorage:Default:ProviderType", "Raft"), ("Orleans:GrainStorage:Default:Groups", "2"), .. settings])
{
    private const int MaxNodes = 6;

    private readonly ConcurrentDictionary<string, long> _acknowledged = new(StringComparer.Ordinal);

    public static IReadOnlyList<string> Groups { get; } = [.. Enumerable.Range(1, LongTests.Count(3, 3, 200)).Select(static number => $"sum-{number}")];

    /// <summary>The zone of each silo, as a letter; empty for none.</summary>
    public string Zones { get; init; } = "";

    /// <summary>The clock of all silos.</summary>
    public SkippingTime Time { get; } = new();

    /// <summary>The program with which the next silo starts.</summary>
    public VersionRange Versions { get; set; } = VersionRange.Current;

    /// <summary>Writes once to each group and to the storage, and checks that all earlier writes are there.</summary>
    public Task WriteAsync(IHost silo) => Parallel.ForEachAsync(Groups, async (group, stop) =>
    {
        long expected = _acknowledged.GetValueOrDefault(group) + 1;
        Assert.Equal(expected, await silo.Services.GetRequiredKeyedService<IRaftGroup<Sum>>(group).SendAsync(new Increment(), stop));
        IGrainStorage storage = silo.Services.GetRequiredKeyedService<IGrainStorage>("Default");
        GrainState<List<long>> state = new([]);
        await storage.ReadStateAsync("sum", GrainId.Create("sum", group), state);
        Assert.Equal(expected - 1, state.State!.LastOrDefault());
        state.State = [expected];
        await storage.WriteStateAsync("sum", GrainId.Create("sum", group), state);
        _acknowledged[group] = expected;
    });

    /// <summary>Writes without a pause while something happens.</summary>
    public async Task UnderLoadAsync(int silo, Func<Task> change)
    {
        IHost writer = this[silo];
        Task changing = Task.Run(change);
        do
        {
            await WriteAsync(writer);
            await changing.EndsWithinAsync(TimeSpan.FromMilliseconds(20), TimeProvider.System);
        }
        while (!changing.IsCompleted);
        await changing;
    }

    public Task<ClusterReport> UntilHealthyAsync() => this.UntilAsync(static report => report is { Health: ClusterHealth.Healthy, Repairs.Count: 0 }, "the cluster is healthy");

    /// <summary>Waits until a survey shows something that the report leaves out.</summary>
    public Task UntilSeenAsync(Func<ClusterView, bool> condition, string what) => this.UntilAsync(_ => condition(Any.Get<ClusterWatch>().Latest!), what);

    /// <summary>Whether the files of a running silo hold a disk of a typed group.</summary>
    public async Task<bool> HasDisksAsync(int silo) => (await Task.WhenAll(
        from name in Groups
        from number in Enumerable.Range(1, MaxNodes)
        select new FileNodeStorage(this[silo].Get<WriteAheadLog>(), $"{name}/n{number}").PeekAsync())).Any(static disk => disk != default);

    /// <summary>Repeats a command while the cluster does not answer, as the console does.</summary>
    public Task CommandAsync(Func<IRaftCluster, Task> command) => this.UntilAsync(
        async () =>
        {
            try
            {
                await command(this.Cluster);
                return true;
            }
            catch (LabException failure) when (failure.Reason is LabFailure.TimedOut or LabFailure.Unavailable)
            {
                return false;
            }
        },
        "the cluster answers");

    public async Task<HealthStatus> CheckAsync(string check) => (await Any.Get<HealthCheckService>().CheckHealthAsync(registration => registration.Tags.Contains(check))).Entries[check].Status;

    protected override void Configure(HostApplicationBuilder builder, int silo)
    {
        if (silo < Zones.Length)
        {
            builder.Configuration["Raft:Zone"] = $"{Zones[silo]}";
        }

        base.Configure(builder, silo);
        Time.AddTo(builder.Services);
        VersionRange versions = Versions;
        builder.Services.PostConfigure<RaftGrainsOptions>(options => options.Versions = versions);
        foreach (string group in Groups)
        {
            builder.Services.AddRaftGroup<Sum>(group);
        }
    }

    public sealed record Increment : ICommand<long>;

    public sealed class Sum : IApply<Increment, long>
    {
        public long Value { get; private set; }

        public long Apply(Increment command, long index) => ++Value;
    }
}
