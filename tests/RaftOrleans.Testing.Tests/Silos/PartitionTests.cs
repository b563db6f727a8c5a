using Microsoft.Extensions.DependencyInjection;
using Orleans.Messaging;
using Orleans.Storage;
using RaftOrleans.Grains;
using RaftOrleans.Lab;

namespace RaftOrleans.Testing.Tests;

[Tier(Tier.Gate)]
public sealed class PartitionTests
{
    [Fact]
    [Tier(Tier.Long)]
    public async Task The_Raft_directory_prevents_the_second_activation()
    {
        IGrainContext? lastCalled = null;
        TaskCompletionSource<Task> read = new(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var silos = await RaftTestSilos.StartAsync(3, silo => silo
            .AddIncomingGrainCallFilter(WatchAsync)
            .AddRaftGrainStorageAsDefault()
            .AddRaftGrainDirectoryAsDefault());
        var cutOff = await silos[0].PlaceAsync<ICounterGrain>("visits");
        Assert.Equal("silo-0", await cutOff.GetSilo());
        IGrainContext first = lastCalled!;
        await silos.PartitionAsync([silos[0]]);

        Assert.Equal(1, await silos[1].Grains.GetGrain<ICounterGrain>("visits").Increment());
        Task<int> stale = cutOff.Read();

        // The first activation has ended, or its silo holds the read. Otherwise the read would complete in the turn of its arrival.
        await Task.WhenAny(read.Task, first.Deactivated).WaitAsync(silos.Timeout);
        Assert.False(read.Task.IsCompleted && (await read.Task).IsCompletedSuccessfully, "The first activation has answered.");

        await silos.HealAsync();
        Assert.Equal(1, await silos[0].Grains.GetGrain<ICounterGrain>("visits").Read());
        Assert.False(stale.IsCompletedSuccessfully && await stale == 0, "The first activation has answered late.");
        Assert.Equal(0, Environment.ExitCode);

        Task WatchAsync(IIncomingGrainCallContext call)
        {
            if (call.Grain is CounterGrain)
            {
                lastCalled = call.TargetContext;
            }

            Task invoked = call.Invoke();
            if (call is { Grain: CounterGrain, MethodName: nameof(ICounterGrain.Read) })
            {
                read.TrySetResult(invoked);
            }

            return invoked;
        }
    }

    [Fact]
    public async Task Clients_on_both_sides_lose_an_update_in_a_database_without_ETags()
    {
        await using RaftTestSilos silos = await RaftTestSilos.StartAsync(5, new FakeDatabase().AddTo);
        ICounterGrain left = (await silos.ConnectClientAsync(silos[0])).GetGrain<ICounterGrain>("visits");
        ICounterGrain right = (await silos.ConnectClientAsync(silos[4])).GetGrain<ICounterGrain>("visits");
        await silos[0].PlaceAsync(left);

        await silos.PartitionAsync([silos[0], silos[1]]);

        Assert.Equal((1, 1), (await right.Increment(), await left.Increment()));
        RaftTestSilo added = await silos.AddAsync();
        Assert.Equal(2, await added.Grains.GetGrain<ICounterGrain>("visits").Increment());
    }

    [Theory]
    [InlineData(0, 1)]
    [InlineData(1, 0)]
    public async Task A_one_way_cut_holds_one_direction_until_it_is_healed(int from, int to)
    {
        Inbox inbox = new();
        await using RaftTestSilos silos = await RaftTestSilos.StartAsync(
            2, silo => silo.AddMemoryGrainStorageAsDefault().Services.AddSingleton(inbox));
        INoteGrain forth = await CallAsync(silos[from], silos[to]), back = await CallAsync(silos[to], silos[from]);

        silos.Cut([silos[from]], [silos[to]], oneWay: true);
        await forth.Tell("held");
        for (int round = 0; round < 20; round++)
        {
            await back.Tell("passed");
            Assert.Equal("passed", await inbox.NextAsync());
        }

        await silos.HealAsync();
        Assert.Equal("held", await inbox.NextAsync());
        Assert.Empty(await forth.Read());

        static async Task<INoteGrain> CallAsync(RaftTestSilo caller, RaftTestSilo host)
        {
            await host.PlaceAsync<INoteGrain>(host.Name);
            INoteGrain note = caller.Grains.GetGrain<INoteGrain>(host.Name);
            await note.Read();
            return note;
        }
    }

    [Fact]
    public async Task A_silo_reaches_the_leader_through_a_third_one_each_time_that_their_link_is_cut()
    {
        await using RaftTestSilos silos = await RaftTestSilos.StartAsync(
            3, static silo => silo.AddRaftGrainStorageAsDefault(static options => options.Groups = 1));
        GrainState<string> state = new("");
        foreach (bool oneWay in (bool[])[true, false, false])
        {
            RaftTestSilo leader = silos.SiloOf(await silos.Group("orleans-storage-Default-1").WaitForLeaderAsync());
            RaftTestSilo follower = silos.First(silo => silo != leader);
            await WriteAndReadAsync(follower);

            silos.Cut([follower], [leader], oneWay);

            await WriteAndReadAsync(follower);
            await silos.HealAsync();
        }

        async Task WriteAndReadAsync(RaftTestSilo silo)
        {
            IGrainStorage storage = silo.Services.GetRequiredKeyedService<IGrainStorage>("Default");
            GrainState<string> read = new();
            state.State += "x";
            await storage.WriteStateAsync("text", GrainId.Create("note", "1"), state);
            await storage.ReadStateAsync("text", GrainId.Create("note", "1"), read);
            Assert.Equal(state.State, read.State);
        }
    }

    [Fact]
    public async Task A_leader_is_found_whichever_single_link_is_cut()
    {
        await using RaftTestSilos silos = await RaftTestSilos.StartAsync(
            3, static silo => silo.Services.AddRaftGroup(new GroupSpecification { Name = "g" }));
        foreach (RaftTestSilo silo in silos)
        {
            RaftTestSilo next = silos[(silo.Number + 1) % 3];
            silos.Cut([silo], [next]);

            RaftTestSilo leader = silos.SiloOf(await silos.Group("g").WaitForLeaderAsync());

            Assert.Equal(leader == silo || leader == next ? 1 : 2, silos.Group("g").Followers.Count);
            await silos.HealAsync();
        }
    }

    [Fact]
    public async Task Dropped_connections_lose_their_messages_and_new_ones_work()
    {
        Inbox inbox = new();
        await using RaftTestSilos silos = await RaftTestSilos.StartAsync(
            3, silo => silo.AddRaftGrainStorageAsDefault().Services.AddSingleton(inbox));
        await silos[1].PlaceAsync<INoteGrain>("note");
        INoteGrain note = silos[0].Grains.GetGrain<INoteGrain>("note");
        await note.Read();

        silos.DropConnections([silos[0]], [silos[1]]);
        await note.Tell("lost");
        await silos.RestartAsync(silos[0]);
        await silos[0].Grains.GetGrain<INoteGrain>("note").Tell("passed");

        Assert.Equal("passed", await inbox.NextAsync());
    }

    [Fact]
    [Tier(Tier.Long)]
    public async Task A_client_leaves_a_silo_that_is_declared_dead_and_finds_one_that_was_added()
    {
        await using RaftTestSilos silos = await RaftTestSilos.StartAsync(3, new FakeDatabase().AddTo);
        IClusterClient client = await silos.ConnectClientAsync();
        await AskSilosAsync("before");
        await silos.AddAsync();

        await silos.PartitionAsync([silos[0]]);
        Assert.DoesNotContain("silo-0", await AskSilosAsync("split"));

        IGatewayListProvider gateways = client.ServiceProvider.GetRequiredService<IGatewayListProvider>();
        Assert.Equal(
            silos.Skip(1).Select(silo => silos.Hosts.GatewayOf(silo.Number)),
            (await gateways.GetGateways()).Select(static uri => uri.Port));

        Task<string[]> AskSilosAsync(string name) =>
            Task.WhenAll(Enumerable.Range(0, 30).Select(key => client.GetGrain<ICounterGrain>($"{name}-{key}").GetSilo()));
    }

    [Fact]
    public async Task Without_a_majority_no_silo_is_declared_dead_and_a_write_waits_for_the_healing()
    {
        await using RaftTestSilos silos = await RaftTestSilos.StartAsync(3, static silo => silo.AddRaftGrainStorageAsDefault());
        await silos[1].PlaceAsync<ICounterGrain>("visits");
        ICounterGrain counter = await silos[0].PlaceAsync<ICounterGrain>("visits");
        Assert.Equal("silo-0", await counter.GetSilo());
        await Assert.ThrowsAsync<ArgumentException>(() => silos.PartitionAsync(silos));
        await Assert.ThrowsAsync<ArgumentException>(() => silos.PartitionAsync([silos[0]], [silos[0]]));

        await silos.PartitionAsync([silos[0]], [silos[1]]);
        Task<int> write = counter.Increment();

        await Assert.ThrowsAsync<TimeoutException>(() => write.WaitAsync(TimeSpan.FromSeconds(1)));
        await silos.HealAsync();
        Assert.Equal(1, await write);
    }
}
