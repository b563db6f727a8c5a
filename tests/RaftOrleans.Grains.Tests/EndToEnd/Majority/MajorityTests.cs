using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging.Abstractions;
using RaftOrleans.Consensus;
using RaftOrleans.Grains.Tests.Providers;
using RaftOrleans.Lab;
using RaftOrleans.Testing;
using static RaftOrleans.Grains.Tests.Providers.RandomFaultTests;

namespace RaftOrleans.Grains.Tests.EndToEnd.Majority;

/// <summary>A group needs only its own nodes, and links repair themselves.</summary>
[Tier(Tier.Gate)]
public sealed class MajorityTests
{
    private volatile bool _areControlsLost;

    [Fact]
    public async Task Without_any_control_all_silos_restart_and_serve_and_injected_faults_hold()
    {
        await using RaftTestSilos silos = await StartAsync(3);
        await DirectCalls.WriteAndReadAllAsync([silos[0]]);
        NodeStatus crashed = await silos.Group(DirectCalls.Typed).WaitForLeaderAsync();
        await silos.Group(DirectCalls.Typed).Control.Group.CrashAsync(crashed.Id);

        _areControlsLost = true;
        await silos.RestartAsync(silos);

        await DirectCalls.WriteAndReadAllAsync(silos);
        NodeStatus status = await silos[0].Grains.GetNode(DirectCalls.Typed, crashed.Id).GetStatus();
        Assert.Equal((NodeHealth.Crashed, crashed.Silo), (status.Health, status.Silo));
    }

    [Fact]
    [Tier(Tier.Long)]
    public async Task The_first_call_of_a_new_silo_needs_neither_a_control_nor_the_first_group()
    {
        await using RaftTestSilos silos = await StartAsync(3);
        string[] groups = DirectCalls.GroupsOf(silos[0]);
        await silos[0].Services.GetRequiredService<StorageLayout>().Documents!.CheckCountsAsync();
        await DirectCalls.WriteAndReadAsync(silos[0], DirectCalls.Typed);
        await Task.WhenAll(Enumerable.Range(1, 3).Select(node => silos.Group(groups[0]).Control.Group.CrashAsync(NodeId.Of(node))));

        _areControlsLost = true;
        RaftTestSilo added = await silos.AddAsync();

        await Task.WhenAll(groups.Skip(1).Select(group => DirectCalls.WriteAndReadAsync(added, group)));
    }

    [Fact]
    public async Task A_start_does_not_blame_a_filter_when_the_founders_answer_late()
    {
        int trials = 0;
        await using RaftTestSilos silos = await RaftTestSilos.StartAsync(1, silo => DirectCalls.AddTo(silo.AddOutgoingGrainCallFilter(
            call => call.Grain is ITrialGrain && Interlocked.Increment(ref trials) == 1
                ? throw new IOException("group '@founders' did not answer within 5 s")
                : call.Invoke())));

        await silos.Hosts.UntilAsync(() => Volatile.Read(ref trials) > 1, "the trial call is repeated");
        await DirectCalls.WriteAndReadAllAsync(silos);
    }

    [Fact]
    public async Task Each_group_of_a_storage_learns_their_number_before_any_call()
    {
        await using RaftTestSilos silos = await StartAsync(1);

        foreach (string group in DirectCalls.GroupsOf(silos[0]).SkipLast(1))
        {
            await silos.Hosts.UntilAsync(
                async () => await silos.Group(group).Control.Group.ReadAsync(DocumentCommand.Read(StorageSpread.CountName))
                    is { Outcome: ReadOutcome.Answered } answer && DocumentAnswer.Read(answer.Result).Documents is [_],
                $"{group} has the number");
        }
    }

    [Fact]
    public async Task A_silo_that_restarts_beside_a_cut_link_gives_all_three_a_majority()
    {
        await using RaftTestSilos silos = await StartAsync(3);
        silos.Cut([silos[0]], [silos[1]]);

        await silos.RestartAsync(silos[2]);

        await DirectCalls.WriteAndReadAllAsync(silos);
    }

    [Fact]
    public async Task A_silo_that_cannot_reach_the_control_sends_once_another_has_made_the_first_agreement()
    {
        int refused = 0;
        TaskCompletionSource othersReach = new();
        await using FoundedCluster silos = new(founders: 2, TestPorts.Take);
        silos.Application = host => host.Services.AddRaftGroup<Tallies>(DirectCalls.Typed)
            .AddSingleton<IOutgoingGrainCallFilter>(services => new LostStatus(() =>
                services.GetRequiredService<ILocalSiloDetails>().Name == FoundedCluster.NameOf(0)
                    ? Interlocked.Increment(ref refused) > 0
                    : !othersReach.Task.IsCompleted));
        await silos.StartAsync(0, 1);
        await silos.UntilGroupsExistAsync();

        Task sending = TallyOn(silos[0]).SendAsync(new Count(1));
        int before = Volatile.Read(ref refused);
        await silos.UntilAsync(() => Volatile.Read(ref refused) >= before + 3, "the first silo has tried several surveys");
        Assert.False(sending.IsCompleted);
        othersReach.SetResult();
        await TallyOn(silos[1]).SendAsync(new Count(2));
        await sending;

        Assert.Equal([1, 2], (await TallyOn(silos[0]).AskAsync(new WhatIsCounted())).Order());

        static IRaftGroup<Tallies> TallyOn(IHost silo) => silo.Get<IRaftGroup<Tallies>>();
    }

    [Fact]
    public async Task After_a_restore_and_snapshots_a_restart_beside_a_cut_link_serves_data_and_locks()
    {
        await using RaftTestSilos silos = await RaftTestSilos.StartAsync(3, static silo =>
        {
            DirectCalls.AddTo(silo);
            silo.Services.AddRaftLocks();
        });
        (IRaftBackup backups, string file) = (silos[0].Services.GetRequiredService<IRaftBackup>(), silos.Hosts.PathOf("all.backup"));
        await TallyOn(silos[0]).SendAsync(new Count(1));
        await backups.SaveAsync(file);
        await TallyOn(silos[0]).SendAsync(new Count(2));
        await backups.RestoreAsync(file, new RestoreOptions { Replace = true });
        await TallyOn(silos[0]).SendAsync(new Count(3));
        await silos.WaitUntilHealthyAsync();
        await Task.WhenAll(silos.SelectMany(static silo => silo.Services.GetRequiredService<SiloNodes>().All)
            .Where(static node => node.Core is not null).Select(static node => node.Grain.TakeSnapshot()));
        silos.Cut([silos[0]], [silos[1]]);

        await silos.RestartAsync(silos[2]);

        long token = 0;
        foreach (RaftTestSilo silo in silos)
        {
            Assert.Equal([1, 3], (await TallyOn(silo).AskAsync(new WhatIsCounted())).Order());
            await using IRaftLockHandle held = await silo.Services.GetRequiredService<IRaftLocks>().AcquireAsync("door");
            Assert.InRange(held.Token, token + 1, long.MaxValue);
            token = held.Token;
        }

        await DirectCalls.WriteAndReadAllAsync(silos);

        static IRaftGroup<Tallies> TallyOn(RaftTestSilo silo) => silo.Services.GetRequiredService<IRaftGroup<Tallies>>();
    }

    [Fact]
    [Tier(Tier.Long)]
    public async Task When_a_firewall_forgets_all_connections_groups_and_grains_get_new_ones()
    {
        await using RaftTestSilos silos = await StartAsync(3);
        IFaultLedger ledger = await silos[1].PlaceAsync<IFaultLedger>("ledger");
        await DirectCalls.WriteAndReadAllAsync(silos);

        silos.DropConnections([silos[0]], [silos[1], silos[2]]);
        silos.DropConnections([silos[1]], [silos[2]]);

        await DirectCalls.WriteAndReadAllAsync(silos);
        await silos.Hosts.UntilAsync(AnswersAsync, "a grain call gets through");
        Assert.Contains(silos.Hosts.Logged, static line => line.Contains("only new ones work", StringComparison.Ordinal));
        Assert.All(silos, static silo => Assert.True(silo.IsRunning));

        // A call on the dead connection is lost with it.
        async Task<bool> AnswersAsync()
        {
            Task call = silos[0].Grains.GetGrain<IFaultLedger>(ledger.GetPrimaryKeyString()).Read();
            await call.WaitAsync(TimeSpan.FromSeconds(1)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            return call.IsCompletedSuccessfully;
        }
    }

    [Fact]
    public async Task A_connection_that_answers_is_not_judged_by_its_later_silence()
    {
        await using RaftTestSilos silos = await StartAsync(3);
        SiloLink link = silos[0].Services.GetRequiredService<SiloLinks>()
            .To(silos[1].Services.GetRequiredService<ILocalSiloDetails>().SiloAddress);
        OrleansConnections connections = new(NullLogger<OrleansConnections>.Instance, new ManualTime());

        Task trial = connections.AbortSilentAsync(link, (new DirectLine(), new DirectLine()), slowdown: 1, CancellationToken.None);

        // The clock stands still, so only the answers can end the trial.
        await trial.WaitAsync(TestGroup.Patience);
    }

    [Fact]
    [Tier(Tier.Long)]
    public async Task Health_names_a_cut_link_on_every_silo_and_its_step_brings_the_grains_back()
    {
        await using RaftTestSilos silos = await StartAsync(3);
        await (await silos[1].PlaceAsync<IFaultLedger>("ledger")).Enter(1);
        silos.Cut([silos[0]], [silos[1]]);

        await Task.WhenAll(silos.Select(silo => silos.Hosts.UntilAsync(
            async () => (await silos.Hosts.HealthAsync(silo.Number, RaftHealthChecks.Cluster)).Description!.Contains(
                "silos 'silo-0' and 'silo-1' is cut, so their grain calls to each other fail: repair it, or stop one",
                StringComparison.Ordinal),
            $"{silo.Name} names the link")));
        await silos.StopAsync(silos[1]);

        int[] entered = await silos[0].Grains.GetGrain<IFaultLedger>("ledger").Read();
        Assert.Equal([1], entered);
    }

    [Fact]
    public async Task A_silo_that_stops_without_the_founders_is_soon_dead_for_all_others()
    {
        await using RaftTestSilos silos = await StartAsync(3);
        await (await silos[1].PlaceAsync<IFaultLedger>("ledger")).Enter(1);
        SiloAddress leaving = silos[1].Services.GetRequiredService<ILocalSiloDetails>().SiloAddress;
        await silos[1].Services.GetRequiredService<IMembershipTable>().ReadAllAsync(CancellationToken.None);
        silos[1].Services.GetRequiredService<StopStages>().CutOff();

        await silos.StopAsync(silos[1]);

        Assert.All([silos[0], silos[2]], silo => Assert.Equal(
            SiloStatus.Dead, silo.Services.GetRequiredService<IClusterMembershipService>().CurrentSnapshot.GetSiloStatus(leaving)));
        Assert.Single(await silos[0].Grains.GetGrain<IFaultLedger>("ledger").Read());
    }

    [Fact]
    public async Task A_wiped_node_that_gets_another_home_ends_on_its_old_one()
    {
        await using RaftTestSilos silos = await StartAsync(1);
        await silos[0].Services.GetRequiredService<IRaftCluster>().SetMaintenanceAsync(isOn: true);
        RaftTestSilo added = await silos.AddAsync();
        RaftTestGroup group = silos.Group(DirectCalls.Typed);
        NodeStatus wiped = (await group.GetStatusAsync()).Nodes.First(node => node.Silo == silos[0].Name);

        await group.Control.Group.WipeAsync(wiped.Id);

        Assert.Equal(added.Name, (await group.GetStatusAsync()).Nodes.Single(node => node.Id.Number == wiped.Id.Number).Silo);
        Assert.Null(silos[0].Services.GetRequiredService<SiloNodes>().Find(GrainKeys.Of(group.Name, wiped.Id))?.Core);
    }

    private Task<RaftTestSilos> StartAsync(int count) => RaftTestSilos.StartAsync(count, silo =>
    {
        DirectCalls.AddTo(silo);
        silo.AddOutgoingGrainCallFilter(call =>
            _areControlsLost && call.Grain is IControlGrain or IGroupDirectoryGrain
                ? throw new SiloUnavailableException("the test has lost the controls")
                : call.Invoke());
    });

    private sealed class LostStatus(Func<bool> isLost) : IOutgoingGrainCallFilter
    {
        public Task Invoke(IOutgoingGrainCallContext context) =>
            context is { Grain: IControlGrain, MethodName: nameof(IControlGrain.GetStatus) } && isLost()
                ? throw new SiloUnavailableException("the test has lost the control")
                : context.Invoke();
    }
}
