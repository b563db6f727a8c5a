using System.Numerics;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using RaftOrleans.Consensus;
using RaftOrleans.Lab;
using RaftOrleans.Testing;

namespace RaftOrleans.Grains.Tests.Typed;

/// <summary>Three silos of an application, with files and default options, are updated and rolled back one by one.</summary>
[Tier(Tier.Gate)]
public sealed class RolloutTests : IAsyncLifetime
{
    private const string Group = "ledger";

    private FoundedCluster Silos { get; } = new(founders: 3, TestPorts.Take);

    [Fact]
    public async Task A_new_property_waits_for_all_nodes_and_no_rollback_drops_it()
    {
        await Task.WhenAll(StartAsync<V1.Ledger>(0), StartAsync<V2.Ledger>(1), StartAsync<V2.Ledger>(2));
        await UntilContractAsync<V1.Ledger>();
        IRaftGroup<V2.Ledger> updated = Silos[1].Get<IRaftGroup<V2.Ledger>>();
        Assert.Equal(100, await Silos[0].Get<IRaftGroup<V1.Ledger>>().SendAsync(new V1.Add(100)));
        Assert.Equal(200, await updated.SendAsync(new V2.Add(100)));
        Assert.Contains("does not know 'fee' in the command 'Add' yet; update the application on its silo first", await RefusalAsync(), StringComparison.Ordinal);

        await Silos.StopAsync(0);
        Assert.Contains("does not answer, and may not know 'fee' in the command 'Add' yet", await RefusalAsync(), StringComparison.Ordinal);
        Assert.Equal(300, await updated.SendAsync(new V2.Add(100)));

        await StartAsync<V2.Ledger>(0);
        await UntilHealthAsync(0, HealthStatus.Healthy);
        Assert.Equal(393, await updated.SendAsync(new V2.Add(100, Fee: 7)));

        // Every node takes its first snapshot by itself.
        await Parallel.ForAsync(0, 10_100, new ParallelOptions { MaxDegreeOfParallelism = 200 }, async (_, stop) => await updated.SendAsync(new V2.Add(1), stop));
        await Silos.UntilAsync(async () => (await Raw.GetStatusAsync()).Nodes.All(static node => node.SnapshotIndex > 0), "all nodes have a snapshot");
        await Silos.StopAsync(0);
        await StartAsync<V1.Ledger>(0);
        await UntilHealthAsync(0, HealthStatus.Unhealthy, "the property 'fees' of Ledger");
        await UntilHealthAsync(1, HealthStatus.Degraded, "update this silo");
        Assert.Equal("""Add {"amount":5}""", await EncodeForConsoleAsync("""{"amount":5}"""));
        Assert.Equal(10_586, await updated.SendAsync(new V2.Add(100, Fee: 7)));

        await Silos.StopAsync();
        await Task.WhenAll(Enumerable.Range(0, 3).Select(StartAsync<V2.Ledger>));
        await UntilHealthAsync(0, HealthStatus.Healthy);
        ReadOnlyMemory<byte> query = TypedMachine.Define<V2.Ledger>().EncodeQuery(["whole-state"]);
        foreach (NodeStatus node in (await Raw.GetStatusAsync()).Nodes)
        {
            // A read that names its node is sent once, and a node refuses it until it has heard of the leader.
            ReadAnswer answer = default;
            await Silos.UntilAsync(
                async () => (answer = await Raw.ReadAsync(query, ReadConsistency.Linearizable, node.Id, TestGroup.Patience)).Outcome == ReadOutcome.Answered,
                $"{node.Id} answers");
            Assert.Equal("""{"fees":14,"sum":10586}""", System.Text.Encoding.UTF8.GetString(answer.Result.Span));
        }

        async Task<string> RefusalAsync() => (await Assert.ThrowsAsync<RaftCommandException>(() => updated.SendAsync(new V2.Add(100, Fee: 7)))).Message;
    }

    [Fact]
    public async Task A_silo_that_was_rolled_back_in_time_forbids_the_new_property_again()
    {
        await Task.WhenAll(Enumerable.Range(0, 3).Select(StartAsync<V1.Ledger>));
        await UntilContractAsync<V1.Ledger>();
        await Silos.StopAsync();
        await Task.WhenAll(Enumerable.Range(0, 3).Select(StartAsync<V2.Ledger>));
        await UntilAgreedAsync(hasFee: true);

        await Silos.StopAsync(0);
        await StartAsync<V1.Ledger>(0);
        await UntilAgreedAsync(hasFee: false);

        await Assert.ThrowsAsync<RaftCommandException>(() => Silos[1].Get<IRaftGroup<V2.Ledger>>().SendAsync(new V2.Add(100, Fee: 7)));
        Assert.Equal(100, await Silos[0].Get<IRaftGroup<V1.Ledger>>().SendAsync(new V1.Add(100)));
        await UntilHealthAsync(0, HealthStatus.Healthy);
    }

    [Fact]
    public async Task A_build_that_changes_the_contract_is_refused_and_the_old_silos_serve_on()
    {
        await Task.WhenAll(Enumerable.Range(0, 3).Select(StartAsync<V1.Ledger>));
        await UntilContractAsync<V1.Ledger>();
        Assert.Equal(100, await Silos[1].Get<IRaftGroup<V1.Ledger>>().SendAsync(new V1.Add(100)));

        await Silos.StopAsync(0);
        await StartAsync<Retyped.Ledger>(0);

        const string change = "Add.Amount, stored as 'amount', was Int32 and is now String";
        await UntilHealthAsync(0, HealthStatus.Unhealthy, change);
        RaftCommandException refusal = await Assert.ThrowsAsync<RaftCommandException>(() => Silos[0].Get<IRaftGroup<Retyped.Ledger>>().SendAsync(new Retyped.Add("ten")));
        Assert.Contains(change, refusal.Message, StringComparison.Ordinal);
        LabException typed = await Assert.ThrowsAsync<LabException>(() => EncodeForConsoleAsync("""{"amount":"ten"}"""));
        Assert.Contains(change, typed.Message, StringComparison.Ordinal);
        Assert.Equal(200, await Silos[1].Get<IRaftGroup<V1.Ledger>>().SendAsync(new V1.Add(100)));

        await Silos.StopAsync(0);
        await StartAsync<V1.Ledger>(0);
        await UntilHealthAsync(0, HealthStatus.Healthy);
        Assert.Equal(300, await Silos[0].Get<IRaftGroup<V1.Ledger>>().SendAsync(new V1.Add(100)));
    }

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await Silos.DisposeAsync();

    private IRaftGroup Raw => Silos[1].Get<IRaftGroups>().Group(Group);

    private async Task<string> EncodeForConsoleAsync(string json) =>
        MessageBytes.Describe(await Silos[0].Get<SiloLab>().Lab.StateMachines.EncodeCommandAsync("Ledger", ["Add", json]));

    /// <summary>No command is sent meanwhile: the silos note what their nodes know when they start.</summary>
    private Task UntilAgreedAsync(bool hasFee) => UntilAgreedAsync(agreed => agreed.Has("Add:fee") == hasFee, $"the fee is {(hasFee ? "allowed" : "forbidden")}");

    private Task UntilContractAsync<TState>()
        where TState : class, new() =>
        UntilAgreedAsync(static agreed => agreed.Contract?.Fingerprint == TypedModel<TState>.Instance.Contract.Fingerprint, "the contract is recorded");

    private Task UntilAgreedAsync(Func<AgreedWords, bool> holds, string what) => Silos.UntilAsync(
        async () => await Raw.ReadAsync(MessageBytes.Write(TypedWords.Vocabulary, "{}"u8)) is { Outcome: ReadOutcome.Answered } answer
            && HandlerAnswer.Read<NodeWords>(answer.Result).Agreed is { } agreed && holds(agreed),
        what);

    private Task UntilHealthAsync(int silo, HealthStatus status, string text = "") => Silos.UntilHealthAsync(silo, $"raft {Group}", status, text);

    private async Task StartAsync<TState>(int silo)
        where TState : class, new()
    {
        Silos.Application = static host => host.Services.AddRaftGroup<TState>(Group);
        await Silos.StartAsync(silo);
        await Silos.UntilGroupsExistAsync();
    }

    private static class V1
    {
        public sealed record Add(int Amount) : ICommand<BigInteger>;

        public sealed class Ledger : IApply<Add, BigInteger>
        {
            public BigInteger Sum { get; private set; }

            public BigInteger Apply(Add command, long index) => Sum += command.Amount;
        }
    }

    private static class Retyped
    {
        public sealed record Add(string Amount) : ICommand<BigInteger>;

        public sealed class Ledger : IApply<Add, BigInteger>
        {
            public BigInteger Sum { get; private set; }

            public BigInteger Apply(Add command, long index) => Sum += command.Amount.Length;
        }
    }

    private static class V2
    {
        public sealed record Add(int Amount, int Fee = 0) : ICommand<BigInteger>;

        public sealed class Ledger : IApply<Add, BigInteger>
        {
            public BigInteger Sum { get; private set; }

            public int Fees { get; private set; }

            public BigInteger Apply(Add command, long index)
            {
                Fees += command.Fee;
                return Sum += command.Amount - command.Fee;
            }
        }
    }
}
