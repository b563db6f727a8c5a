using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace RaftOrleans.Testing.Tests;

[Tier(Tier.Gate)]
public sealed class CrashTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_grain_saves_in_a_stop_but_not_in_a_kill(bool isOnRaft)
    {
        await using RaftTestSilos silos = await RaftTestSilos.StartAsync(
            1, isOnRaft ? static silo => silo.AddRaftGrainStorageAsDefault() : new FakeDatabase().AddTo);
        await Note().Set("saved");
        await silos.StopAsync(silos[0]);
        await silos.RestartAsync(silos[0]);

        await Note().Set("lost");
        await silos.KillAsync(silos[0]);

        Assert.StartsWith("silo-0 was killed", Assert.Throws<InvalidOperationException>(Note).Message, StringComparison.Ordinal);
        await silos.RestartAsync(silos[0]);
        Assert.Equal("saved", await Note().Read());

        INoteGrain Note() => silos[0].Grains.GetGrain<INoteGrain>("note");
    }

    [Fact]
    public async Task Writes_continue_after_one_kill_and_wait_after_two()
    {
        await using var silos = await RaftTestSilos.StartAsync(3, silo => silo.AddRaftGrainStorageAsDefault());
        await silos.KillAsync(silos[1]);
        var counter = await silos[0].PlaceAsync<ICounterGrain>("visits");
        Assert.Equal(1, await counter.Increment());

        await silos.KillAsync(silos[2]);
        Task<int> write = counter.Increment();
        await Assert.ThrowsAsync<TimeoutException>(() => write.WaitAsync(TimeSpan.FromSeconds(1)));

        await silos.RestartAsync(silos[1]);
        Assert.Equal(2, await write);
    }

    [Fact]
    public async Task Data_survives_a_restart_of_all_and_one_wiped_disk_but_not_three()
    {
        await using RaftTestSilos silos = await RaftTestSilos.StartAsync(3, static silo => silo.AddRaftGrainStorageAsDefault());
        Assert.Equal(1, await IncrementAsync());

        await silos.RestartAsync(silos);
        Assert.Equal(2, await IncrementAsync());

        await silos.WipeAsync(silos[0]);
        await silos.RestartAsync(silos[0]);
        await silos.WaitUntilHealthyAsync();
        await silos.KillAsync(silos[1]);
        Assert.Equal(3, await IncrementAsync());

        await silos.WipeAsync(silos);
        await silos.RestartAsync(silos);
        Assert.Equal(1, await IncrementAsync());

        Task<int> IncrementAsync() => silos[0].Grains.GetGrain<ICounterGrain>("visits").Increment();
    }

    [Fact]
    public async Task A_client_continues_through_the_other_gateways()
    {
        await using RaftTestSilos silos = await RaftTestSilos.StartAsync(3, new FakeDatabase().AddTo);
        IClusterClient client = await silos.ConnectClientAsync();
        ICounterGrain[] counters = [.. Enumerable.Range(0, 20).Select(key => client.GetGrain<ICounterGrain>($"{key}"))];
        await Task.WhenAll(counters.Select(static counter => counter.Increment()));

        await silos.KillAsync(silos[0]);

        Assert.All(await Task.WhenAll(counters.Select(static counter => counter.Increment())), static count => Assert.Equal(2, count));
    }

    [Fact]
    public async Task A_fatal_error_ends_only_its_silo_and_the_disposal_deletes_the_disks()
    {
        await using RaftTestSilos silos = await RaftTestSilos.StartAsync(1);
        string disk = silos[0].Services.GetRequiredService<IConfiguration>()["Raft:Data"]!;

        silos[0].Services.GetRequiredService<IFatalErrorHandler>().OnFatalException(this, "a test", new IOException("has asked"));

        Assert.Equal(("silo-0 has crashed: a test has asked", true), (silos[0].ToString(), Directory.Exists(disk)));
        await silos.DisposeAsync();
        Assert.False(Directory.Exists(disk));
    }
}
