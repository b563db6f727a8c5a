using System.Diagnostics.Metrics;
using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
using RaftOrleans.Consensus;

namespace RaftOrleans.Grains.Tests.Providers;

/// <summary>The lease has its default length. A stall of the machine would end it, so the silos have a clock that does not see stalls.</summary>
[Tier(Tier.Gate)]
public sealed class SiloLeasesTests : IAsyncLifetime, IDisposable
{
    private readonly ManualTime _time = new();
    private readonly CancellationTokenSource _stop = new();
    private Task _running = Task.CompletedTask;

    public Task InitializeAsync()
    {
        _running = _time.RunAsync(_stop.Token);
        return Task.CompletedTask;
    }

    public async Task DisposeAsync()
    {
        await _stop.CancelAsync();
        await _running;
    }

    public void Dispose() => _stop.Dispose();

    [Fact]
    public async Task A_silo_that_cannot_reach_the_majority_ends_its_activations_and_activates_grains_again_later()
    {
        await using ApplicationCluster cluster = await StartAsync(_time);
        string name = Guid.NewGuid().ToString("N");
        INotebook notebook = cluster.Grains.GetGrain<INotebook>(name);
        await notebook.WriteAsync("one");
        Assert.False(Notebook.Ends.ContainsKey(name));

        SiloLeases leases = cluster.Host.Silos[0].ServiceProvider.GetRequiredKeyedService<SiloLeases>("default");
        OrleansLab lab = cluster.Service<SiloLab>().Lab;
        await lab.Group("orleans-directory-default").CrashAsync(NodeId.Of(1));
        ClusterMembershipOptions probes = cluster.Service<IOptions<ClusterMembershipOptions>>().Value;
        _time.Advance(probes.ProbeTimeout * probes.NumMissedProbesLimit);
        await ApplicationCluster.UntilAsync(() => Notebook.Ends.ContainsKey(name), "the activation has ended");

        await lab.Group("orleans-directory-default").RestartAsync(NodeId.Of(1));
        Assert.Equal(["one"], await notebook.ReadAsync());

        // A recreated group has no lease, and no entries either.
        await leases.Directory.Entries.DeleteAsync($"silo/{cluster.Host.Silos[0].SiloAddress.ToParsableString()}", DocumentCommand.AnyVersion);
        await ApplicationCluster.UntilAsync(() => Notebook.Ends[name] >= 2, "the second activation has ended");
        Assert.Equal(["one"], await notebook.ReadAsync());
    }

    /// <summary>Orleans does not publish that cache, so a new version of it may break the sweep.</summary>
    [Fact]
    public async Task The_cache_that_is_swept_for_a_leaving_silo_is_the_one_with_the_addresses_of_grains()
    {
        await using ApplicationCluster cluster = await StartAsync(_time);
        INotebook notebook = cluster.Grains.GetGrain<INotebook>(Guid.NewGuid().ToString("N"));
        await notebook.WriteAsync("one");

        Assert.Contains(cluster.Service<LeavingSilos>().Cache!.KeyValues, entry => entry.ActivationAddress.GrainId == notebook.GetGrainId());
    }

    [Fact]
    public async Task A_process_that_was_frozen_continues_with_its_activations_unless_others_have_taken_their_entries()
    {
        JumpingTime time = new(_time);
        await using ApplicationCluster cluster = await StartAsync(time);
        INotebook notebook = cluster.Grains.GetGrain<INotebook>(Guid.NewGuid().ToString("N"));
        await notebook.WriteAsync("one");

        time.Jump(TimeSpan.FromSeconds(10));
        Assert.Equal(["one"], await notebook.ReadAsync());
        Assert.False(Notebook.Ends.ContainsKey(notebook.GetPrimaryKeyString()));

        // A call that had begun goes on when the process does.
        Task answer = notebook.WaitAsync();
        await ApplicationCluster.UntilAsync(() => Notebook.Waiting.ContainsKey(notebook.GetPrimaryKeyString()), "the call has begun");
        await cluster.Service<SiloLeases>().Directory.Entries.DeleteAsync(LeasedDirectory.Prefix + notebook.GetGrainId(), DocumentCommand.AnyVersion);
        time.Jump(TimeSpan.FromSeconds(10));
        Notebook.Waiting[notebook.GetPrimaryKeyString()].SetResult();
        await Assert.ThrowsAsync<SiloUnavailableException>(() => answer);
        await ApplicationCluster.UntilAsync(() => Notebook.Ends.ContainsKey(notebook.GetPrimaryKeyString()), "the activation has ended");
        Assert.Equal(["one"], await notebook.ReadAsync());

        long lost = 0;
        using MeterListener listener = new();
        listener.SetMeasurementEventCallback<long>((_, count, _, _) => lost += count);
        listener.EnableMeasurementEvents(cluster.Service<ClusterMetrics>().Instruments.Single(static instrument => instrument.Name == "raft.leases.lost"));
        listener.RecordObservableInstruments();
        Assert.NotEqual(0, lost);
    }

    [Fact]
    public async Task A_silo_whose_lease_is_revoked_ends_its_activations_and_gives_the_lease_back()
    {
        await using ApplicationCluster cluster = await StartAsync(_time);
        string name = Guid.NewGuid().ToString("N");
        await cluster.Grains.GetGrain<INotebook>(name).WriteAsync("one");
        SiloLeases leases = cluster.Host.Silos[0].ServiceProvider.GetRequiredKeyedService<SiloLeases>("default");
        SiloAddress silo = cluster.Host.Silos[0].SiloAddress;
        OrleansLab lab = cluster.Service<SiloLab>().Lab;

        await leases.Directory.Entries.PutAsync(LeaseRecord.RevokedPrefix + silo.ToParsableString(), 0, default);

        await ApplicationCluster.UntilAsync(() => Notebook.Ends.ContainsKey(name), "the activation has ended");
        Assert.True(await lab.WaitUntilAsync(async () => await VersionAsync() == 0, TimeSpan.FromMinutes(1)));

        async Task<long> VersionAsync() => (await leases.Directory.Entries.FindAsync($"silo/{silo.ToParsableString()}")).Version;
    }

    [Fact]
    public async Task A_silo_that_starts_ends_the_leases_of_its_earlier_processes()
    {
        await using ApplicationCluster cluster = await StartAsync(_time);
        SiloLeases leases = cluster.Host.Silos[0].ServiceProvider.GetRequiredKeyedService<SiloLeases>("default");
        SiloAddress silo = cluster.Host.Silos[0].SiloAddress;
        string past = $"silo/{SiloAddress.New(silo.Endpoint, silo.Generation - 1).ToParsableString()}";
        string other = $"silo/{SiloAddress.New(IPEndPoint.Parse("10.0.0.1:11111"), silo.Generation - 1).ToParsableString()}";
        DocumentClient documents = leases.Directory.Entries;
        await documents.PutAsync(other, 0, default);
        await documents.PutAsync(past, 0, default);

        Assert.True(await cluster.Service<SiloLab>().Lab.WaitUntilAsync(async () => (await documents.FindAsync(past)).Version == 0, TimeSpan.FromMinutes(1)));
        Assert.NotEqual(0, (await documents.FindAsync(other)).Version);
    }

    private static Task<ApplicationCluster> StartAsync(TimeProvider time) => ApplicationCluster.StartAsync(
        1, 1, time, ("GrainStorage:Default:ProviderType", "Memory"), ("GrainDirectory:Default:ProviderType", "Raft"), ("GrainDirectory:Default:Nodes", "1"));

    /// <summary>The time of a process that can be frozen. Its calls continue before its timers elapse.</summary>
    private sealed class JumpingTime(ManualTime time) : TimeProvider
    {
        private long _jumped;

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override long GetTimestamp() => time.GetTimestamp() + Volatile.Read(ref _jumped);

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            time.CreateTimer(callback, state, dueTime, period);

        public void Jump(TimeSpan span) => Interlocked.Add(ref _jumped, span.Ticks);
    }
}
