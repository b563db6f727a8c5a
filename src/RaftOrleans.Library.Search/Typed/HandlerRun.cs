namespace RaftOrleans.Library.Search;

/// <summary>A run of <see cref="CommandsWorkload"/> whose builds charge other fees, with stops, kills and repairs between them.</summary>
internal sealed class HandlerRun(ApplicationWorld run)
{
    private const string SamePast = "same past";
    private const string GoesLive = "goes live";

    private static readonly TimeSpan Poll = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan CommitTimeout = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan CatchUpTimeout = TimeSpan.FromSeconds(60);

    private readonly ContractRules _rules = run.Duties(ContractRules.Correct);

    /// <summary>The fee of the build that a starting node gets.</summary>
    private int _fee = Cheap.Fee;

    private long _sum;
    private TypedGroup<Cheap.Till> _till = null!;

    public static IReadOnlyList<LibraryBug> Bugs { get; } =
        [new("new-handler-replays", "a log is replayed with the running handlers, unchecked", SamePast, new ReplaysAnything())];

    private IReadOnlyList<SimulatedNode> Nodes => run.Group!.Nodes;

    private int OtherFee => _fee == Cheap.Fee ? Dear.Fee : Cheap.Fee;

    /// <summary>Some runs take no snapshot but those of their stops, and some have a standby.</summary>
    public static ApplicationPlan Adapt(ApplicationPlan plan, DeterministicRandom random)
    {
        plan = OverloadWorkload.Calm(plan);
        RaftOptions options = plan.Nodes.Options with
        {
            SnapshotEntries = random.Chance(0.5) ? 10_000 : 5 + random.NextInt32(40),
            SnapshotTrailing = random.Chance(0.5) ? 1_000 : 3,
            StandbyBytes = random.Chance(0.3) ? 1 : 0,
            StopWhenCopiesDiffer = true,
        };
        return plan with { Nodes = plan.Nodes with { Options = options } };
    }

    public async Task RunAsync()
    {
        run.Start(() => _fee == Cheap.Fee
            ? new TypedMachine<Cheap.Till> { Rules = _rules }
            : new TypedMachine<Dear.Till> { Rules = _rules });
        await run.HealedAsync();

        // A refused node stays down until it gets another build.
        run.Group!.ProcessStopped = null;
        _till = new(run.NewClient(run.NewProcess()), rules: _rules);
        Func<Task>[] deployments = [StopAllAsync, StopInTurnAsync, RollOutAsync, KillAndRollBackAsync];
        for (int rounds = 2 + run.Random.NextInt32(4); rounds > 0; rounds--)
        {
            await PayAsync();
            await deployments[run.Random.NextInt32(deployments.Length)]();
        }
    }

    private async Task PayAsync()
    {
        for (int payments = 1 + run.Random.NextInt32(12); payments > 0; payments--)
        {
            int cents = 1 + run.Random.NextInt32(100);
            _sum += cents + _fee;
            long answer = await _till.SendAsync(new Pay(cents));
            run.Require(answer == _sum, SamePast, () => $"a payment has made the sum {answer}, and it should be {_sum}");
        }
    }

    /// <summary>The first node misses the last payments.</summary>
    private async Task StopInTurnAsync()
    {
        Task paying = PayAsync();
        await run.DelayAsync(run.Random.NextTime(TimeSpan.Zero, 3 * Poll));
        await StopAsync(Nodes[run.Random.NextInt32(Nodes.Count)]);
        await paying;
        await StopAllAsync();
    }

    private async Task StopAllAsync()
    {
        await Task.WhenAll(Nodes.Select(StopAsync));
        _fee = OtherFee;
        await StartAsync(Nodes, mayBeRefused: false);
    }

    /// <summary>Each node is stopped in order, or loses its disk and is replaced.</summary>
    private async Task RollOutAsync()
    {
        _fee = OtherFee;
        foreach (SimulatedNode node in Nodes.ToArray())
        {
            if (run.Random.Chance(0.3))
            {
                NodeId lost = node.Id;
                run.Replace(lost);
                await UntilAsync(() => node.Id != lost && IsVoterForAll(node.Id), () => $"{lost} is not replaced: {node.Failure}");
                await RequireSumAsync(node, mayBeRefused: false);
            }
            else
            {
                await StopAsync(node);
                await StartAsync([node], mayBeRefused: false);
            }
        }
    }

    /// <summary>The kill waits for the next comparison, because no digest covers the commands after the last one.</summary>
    private async Task KillAndRollBackAsync()
    {
        await run.DelayAsync(2 * run.Plan.Nodes.Options.CompareInterval);
        SimulatedNode[] killed = run.Random.Chance(0.5) ? [.. Nodes] : [Nodes[run.Random.NextInt32(Nodes.Count)]];
        foreach (bool isNewBuild in (bool[])[true, false])
        {
            _fee = OtherFee;
            Array.ForEach(killed, Kill);
            await StartAsync(killed, mayBeRefused: isNewBuild);
            if (isNewBuild && run.Random.Chance(0.5))
            {
                await Task.WhenAll(killed.Select(StopAsync));
            }
        }
    }

    private void Kill(SimulatedNode node)
    {
        if (node.Core is not null)
        {
            run.Group!.Crash(node.Id);
        }
    }

    private async Task StopAsync(SimulatedNode node)
    {
        if (run.Random.Chance(0.3))
        {
            // The process must not end before its snapshot is on the disk.
            run.Group!.StallDisk(node.Id, run.Random.NextTime(Poll, 10 * Poll));
        }

        bool? isSaved = null;
        for (TimeSpan end = run.Now + CommitTimeout; isSaved is null && node.Core is not null; await run.DelayAsync(Poll))
        {
            isSaved = node.SavePast(waitsForCommit: run.Now < end);
        }

        Kill(node);
    }

    private async Task StartAsync(IReadOnlyList<SimulatedNode> nodes, bool mayBeRefused)
    {
        foreach (SimulatedNode node in nodes)
        {
            run.Note($"{node.Id} gets the build with the fee {_fee}");
            run.Group!.Restart(node.Id);
        }

        foreach (SimulatedNode node in nodes)
        {
            await RequireSumAsync(node, mayBeRefused);
        }
    }

    /// <summary>Beside refused nodes, a node may have no leader, and then replays nothing.</summary>
    private async Task RequireSumAsync(SimulatedNode node, bool mayBeRefused)
    {
        bool HasNoMajority() => mayBeRefused && 2 * Nodes.Count(static one => one.Core is not null) <= Nodes.Count;
        bool HasCaughtUp() => node.Core is { HasCaughtUp: true, IsStateLent: false } core && core.LastApplied == core.Log.LastIndex;

        await UntilAsync(() => node.Core is null || HasCaughtUp() || HasNoMajority(), () => $"{node.Id} does not catch up");
        if (node.Core is null)
        {
            run.Require(mayBeRefused && node.Stop == NodeStop.NewerVersion, GoesLive, () => $"{node.Id} has stopped: {node.Failure}");
        }
        else if (HasCaughtUp())
        {
            TypedModel<Cheap.Till> model = TypedModel<Cheap.Till>.Instance;
            long found = model.ReadAnswer<long>(node.Core.StateMachine.Query(model.Encode(new Balance())));
            run.Require(found == _sum, SamePast, () => $"{node.Id} has the sum {found} with the fee {_fee}, and {_sum} was acknowledged");
        }
    }

    private bool IsVoterForAll(NodeId member) => Nodes.All(node => node.Core?.Membership is { IsJoint: false } all && all.IsVoter(member));

    private async Task UntilAsync(Func<bool> holds, Func<string> otherwise)
    {
        for (TimeSpan end = run.Now + CatchUpTimeout; !holds(); await run.DelayAsync(Poll))
        {
            run.Require(run.Now < end, GoesLive, otherwise);
        }
    }

    internal sealed record Pay(int Cents) : ICommand<long>;

    internal sealed record Balance : IQuery<long>;

    internal abstract class Takings : IAnswer<Balance, long>
    {
        public long Sum { get; set; }

        public long Answer(Balance query) => Sum;
    }

    internal static class Cheap
    {
        public const int Fee = 2;

        internal sealed class Till : Takings, IApply<Pay, long>
        {
            public long Apply(Pay command, long index) => Sum += command.Cents + Fee;
        }
    }

    internal static class Dear
    {
        public const int Fee = 5;

        internal sealed class Till : Takings, IApply<Pay, long>
        {
            public long Apply(Pay command, long index) => Sum += command.Cents + Fee;
        }
    }

    private sealed class ReplaysAnything : ContractRules
    {
        public override bool GuardsPast => false;
    }
}
