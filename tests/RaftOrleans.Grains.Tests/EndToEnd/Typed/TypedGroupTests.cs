using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using RaftOrleans.Consensus;
using RaftOrleans.Lab;

namespace RaftOrleans.Grains.Tests.Typed;

/// <summary>One silo with groups that an application has registered.</summary>
public sealed class SiloOfApplication() : SharedCluster(1)
{
    private protected override void Configure(ISiloBuilder silo)
    {
        silo.Services.AddRaftStateMachine(TypedMachine.Define<Lab.Contract.Till>());
        foreach (string name in new[] { "opera", "theatre", "health" })
        {
            silo.Services.AddRaftGroup<Hall>(new GroupSpecification { Name = name, Options = TestGroup.Options });
        }
    }
}

[CollectionDefinition(nameof(SiloOfApplication))]
public sealed class SiloOfApplicationDefinition : ICollectionFixture<SiloOfApplication>;

[Collection(nameof(SiloOfApplication))]
[Tier(Tier.Gate)]
public sealed class TypedGroupTests(SiloOfApplication silo)
{
    private IServiceProvider Services => silo.Cluster.Host.Silos[0].ServiceProvider;

    [Fact]
    public async Task Commands_are_applied_once_and_seen_by_queries_in_silos_and_clients()
    {
        IRaftGroup<Hall> hall = Services.GetRequiredService<IRaftGroup<Hall>>();
        Assert.Same(hall, Services.GetRequiredKeyedService<IRaftGroup<Hall>>("opera"));

        Reserved[] answers = await Task.WhenAll(Enumerable.Range(0, 20).Select(n => hall.SendAsync(new Reserve("A1", $"c{n}"))));
        Sale sale = Assert.Single(answers, static answer => answer.IsNew).Sale;

        TypedGroup<Hall> client = new(TestGroup.ClientOf(silo.Cluster.ClientLab.Group("opera")));
        Assert.Equal(sale, await client.AskAsync(new Find("A1")));
        Assert.Equal(sale, await client.AskAsync(new Find("A1"), ReadConsistency.Stale));
        Assert.Null(await client.AskAsync(new Find("A2")));
        RaftCommandException refusal = await Assert.ThrowsAsync<RaftCommandException>(() => client.SendAsync(new Reserve("Z9", "eve")));
        Assert.Equal("there is no seat Z9", refusal.Message);
    }

    [Fact]
    public async Task A_watcher_gets_each_change_through_changes_of_leaders()
    {
        IRaftGroup<Hall> hall = Services.GetRequiredKeyedService<IRaftGroup<Hall>>("theatre");
        TestGroup group = TestGroup.Of(silo.Cluster.Lab, "theatre");
        using CancellationTokenSource stop = new(TestGroup.Patience);
        await using IAsyncEnumerator<IReadOnlyDictionary<string, Sale>> sold = hall.WatchAsync(new WhatIsSold(), stop.Token).GetAsyncEnumerator();
        Assert.True(await sold.MoveNextAsync());
        Assert.Empty(sold.Current);

        Task<bool> next = sold.MoveNextAsync().AsTask();
        Assert.False(next.IsCompleted);
        await hall.SendAsync(new Reserve("A1", "eve"));
        Assert.True(await next);
        Assert.Equal(["A1"], sold.Current.Keys);

        next = sold.MoveNextAsync().AsTask();
        NodeId leader = await group.LeaderAsync();
        await group.Lab.CrashAsync(leader);
        await hall.SendAsync(new Reserve("A2", "bob"));
        Assert.True(await next);
        Assert.Equal(["A1", "A2"], sold.Current.Keys);
        await group.Lab.RestartAsync(leader);
    }

    [Fact]
    public async Task A_call_without_a_majority_ends_and_says_what_is_missing_as_the_health_check_does()
    {
        TestGroup group = TestGroup.Of(silo.Cluster.Lab, "health");
        TypedGroup<Hall> hall = new(TestGroup.ClientOf(group.Lab, TimeSpan.FromSeconds(1)));
        await Services.GetRequiredKeyedService<IRaftGroup<Hall>>("health").SendAsync(new Reserve("A1", "eve"));
        await group.ConvergedAsync();
        await Repeated.UntilAsync(CheckAsync, static health => health.Status == HealthStatus.Healthy);

        NodeId first = await group.FollowerAsync();
        await group.Lab.CrashAsync(first);
        await Repeated.UntilAsync(
            CheckAsync, health => health.Status == HealthStatus.Degraded && health.Description!.Contains($"{first} on silo", StringComparison.Ordinal));

        await group.Lab.CrashAsync(await group.LeaderAsync());
        await Repeated.UntilFailsAsync<TimeoutException>(
            () => hall.SendAsync(new Return("A1")),
            static message => message ==
                "group 'health' did not answer within 1 s: only 1 of 3 voters is running, which is not a majority; "
                + "the command was not applied");
        Assert.Equal(HealthStatus.Unhealthy, (await CheckAsync()).Status);
        using CancellationTokenSource stop = new();
        Task<Sale?> asked = hall.AskAsync(new Find("A1"), stop.Token);
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => asked);
    }

    [Fact]
    public async Task A_command_that_a_node_does_not_know_yet_is_not_sent_to_the_group()
    {
        // To this class, the nodes of the group run an older application.
        TypedGroup<Elsewhere.Hall> newer = new(TestGroup.ClientOf(silo.Cluster.Lab.Group("opera")));
        RaftCommandException refusal = await Assert.ThrowsAsync<RaftCommandException>(() => newer.SendAsync(new Elsewhere.Upgrade("A1")));

        Assert.Contains("does not know the command 'Upgrade' yet; update the application on its silo first", refusal.Message, StringComparison.Ordinal);
        Assert.False(await newer.SendAsync(new Return("Z9")));
    }

    [Fact]
    public async Task A_node_stops_at_an_unknown_command_in_its_log_and_its_status_says_what_to_do()
    {
        await using TestGroup group = await TestGroup.CreateAsync(silo.Cluster.Lab, machine: nameof(Hall));
        // An election can drop the entry or outlast the call.
        for (int attempt = 0; attempt < 30 && (await group.Lab.GetStatusAsync()).Nodes.All(static node => node.Failure is null); attempt++)
        {
            ProposalAnswer answer = await group.Lab.ProposeAsync(MessageBytes.Write("Upgrade", "{}"u8), within: TimeSpan.FromSeconds(1));
            Assert.NotEqual(ProposalOutcome.Applied, answer.Outcome);
        }


        GroupStatus status = await group.UntilAsync(static now => now.Nodes.Any(static node => node.Failure is not null), "a node stops");
        Assert.All(status.Nodes.Select(static node => node.Failure).OfType<string>(), static failure => Assert.Equal(
            "the message 'Upgrade' of the state machine 'Hall' is not known here, so a newer version of the application has sent it; update this silo",
            failure));
    }

    [Fact]
    public void Names_are_checked_when_a_group_is_registered()
    {
        ServiceCollection services = new();
        services.AddRaftGroup<Hall>("opera");

        Assert.Contains("registered already", Assert.Throws<ArgumentException>(() => services.AddRaftGroup<Hall>("opera")).Message, StringComparison.Ordinal);
        Assert.Contains(
            "nodes is 0; it must be 1 to 99", Assert.Throws<ArgumentException>(() => services.AddRaftGroup<Hall>("a", 0)).Message,
            StringComparison.Ordinal);
        Assert.Contains("two state machines 'Hall'", Assert.Throws<ArgumentException>(() => services.AddRaftGroup<Elsewhere.Hall>("b")).Message, StringComparison.Ordinal);
    }

    private async Task<HealthReportEntry> CheckAsync()
    {
        HealthReport report = await Services.GetRequiredService<HealthCheckService>().CheckHealthAsync(static check => check.Name == "raft health");
        return Assert.Single(report.Entries).Value;
    }

    private static class Elsewhere
    {
        public sealed record Upgrade(string Seat) : ICommand<bool>;

        public sealed class Hall : IApply<Return, bool>, IApply<Upgrade, bool>
        {
            public bool Apply(Return command, long index) => false;

            public bool Apply(Upgrade command, long index) => false;
        }
    }
}
