namespace RaftOrleans.Library.Search;

/// <summary>A run of <see cref="CommandsWorkload"/> in which single nodes get refactored builds. A node has the stored value or does not start, and the others serve on.</summary>
internal sealed class RefactoringRun(ApplicationWorld run)
{
    private const string SameValues = "same values";
    private const string ServesOn = "serves on";

    /// <summary>A float cannot hold the odd numbers from here on.</summary>
    private const int Large = 1 << 24;

    private readonly ContractRules _rules = run.Duties(ContractRules.Correct);
    private Func<IStateMachine> _build = static () => new TypedMachine<First.Till>();

    public static IReadOnlyList<LibraryBug> Bugs { get; } =
    [
        new("any-build-starts", "a node starts with a build that reads stored values as others", SameValues, new AcceptsAnyBuild()),
        new("initializer-wins", "a log is replayed on the initial state of the running build", SameValues, new BeginsWithOwnState()),
        new("any-build-sends", "a refused build sends a command that the other nodes cannot read", ServesOn, new SendsAnything()),
    ];

    /// <summary>The deployments are the only faults, because the contract is recorded only when all members answer.</summary>
    public static ApplicationPlan Adapt(ApplicationPlan plan, DeterministicRandom random)
    {
        plan = OverloadWorkload.Calm(plan);
        return plan with { Nodes = plan.Nodes with { Options = plan.Nodes.Options with { SnapshotEntries = 5 + random.NextInt32(40), SnapshotTrailing = 3 } } };
    }

    public async Task RunAsync()
    {
        run.Start(() => _build());
        await run.HealedAsync();

        // A refused node stays down until it gets another build.
        run.Group!.ProcessStopped = null;
        TypedGroup<First.Till> till = Connect<First.Till>();
        Func<SimulatedNode, long, Task>[] builds = [DeployAsync<Wide.Till>, DeployAsync<Rounding.Till>, DeployAsync<Refilled.Till>, DeployAsync<Textual.Till>];
        for (int deployments = 1 + run.Random.NextInt32(5); deployments > 0; deployments--)
        {
            long sum = await PayAsync(till);
            SimulatedNode node = run.Group.Nodes[run.Random.NextInt32(run.Group.Nodes.Count)];
            await builds[run.Random.NextInt32(builds.Length)](node, sum);
            await (run.Random.Chance(0.3) ? SendTextAsync() : Task.CompletedTask);
            await DeployAsync<First.Till>(node, await PayAsync(till));
            run.Require(node.Core is not null, ServesOn, () => $"{node.Id} does not start with its first build again: {node.Failure}");
        }
    }

    private TypedGroup<TState> Connect<TState>()
        where TState : class, new() => new(run.NewClient(run.NewProcess()), rules: _rules);

    private async Task<long> PayAsync(TypedGroup<First.Till> till)
    {
        try
        {
            return await till.SendAsync(new First.Pay(Large + run.Random.NextInt32(Large)));
        }
        catch (TimeoutException late)
        {
            run.Fail(ServesOn, $"the nodes with the first build do not serve: {late.Message}");
            return 0;
        }
    }

    private async Task SendTextAsync()
    {
        try
        {
            await Connect<Textual.Till>().SendAsync(new Textual.Pay("ten"));
        }
        catch (Exception failure) when (failure is RaftCommandException or TimeoutException)
        {
            run.Note($"the command of another build has failed: {failure.Message}");
        }
    }

    private async Task DeployAsync<TState>(SimulatedNode node, long sum)
        where TState : class, new()
    {
        long index = run.Group!.CommittedIndex;
        await UntilAppliedAsync();
        run.Note($"{node.Id} gets the build {typeof(TState).DeclaringType!.Name}");
        _build = () => new TypedMachine<TState> { Rules = _rules };
        run.Group.Restart(node.Id);
        await UntilAppliedAsync();
        if (node.Core is { } core)
        {
            long found = TypedModel<TState>.Instance.ReadAnswer<long>(core.StateMachine.Query(TypedModel<TState>.Instance.Encode(new Balance())));
            run.Require(found == sum, SameValues, () => $"{node.Id} has the sum {found} with the build {typeof(TState).DeclaringType!.Name}, and {sum} was acknowledged");
        }

        async Task UntilAppliedAsync()
        {
            while (node.Core?.LastApplied < index)
            {
                await run.DelayAsync(TimeSpan.FromMilliseconds(20));
            }
        }
    }

    internal sealed record Balance : IQuery<long>;

    /// <summary>The build that creates the group.</summary>
    internal static class First
    {
        internal sealed record Pay(int Cents) : ICommand<long>;

        internal sealed class Till : IApply<Pay, long>, IAnswer<Balance, long>
        {
            public long Sum { get; set; }

            public long Apply(Pay command, long index) => Sum += command.Cents;

            public long Answer(Balance query) => Sum;
        }
    }

    /// <summary>Has a wider type, which is allowed.</summary>
    internal static class Wide
    {
        internal sealed record Pay(long Cents) : ICommand<long>;

        internal sealed class Till : IApply<Pay, long>, IAnswer<Balance, long>
        {
            public long Sum { get; set; }

            public long Apply(Pay command, long index) => Sum += command.Cents;

            public long Answer(Balance query) => Sum;
        }
    }

    /// <summary>Has another initial value, which is allowed.</summary>
    internal static class Refilled
    {
        internal sealed class Till : IApply<First.Pay, long>, IAnswer<Balance, long>
        {
            public long Sum { get; set; } = 500;

            public long Apply(First.Pay command, long index) => Sum += command.Cents;

            public long Answer(Balance query) => Sum;
        }
    }

    /// <summary>Can read all stored numbers, but rounds them.</summary>
    internal static class Rounding
    {
        internal sealed class Till : IApply<First.Pay, long>, IAnswer<Balance, long>
        {
            public float Sum { get; set; }

            public long Apply(First.Pay command, long index) => (long)(Sum += command.Cents);

            public long Answer(Balance query) => (long)Sum;
        }
    }

    /// <summary>Has a command that the other builds cannot read.</summary>
    internal static class Textual
    {
        internal sealed record Pay(string Cents) : ICommand<long>;

        internal sealed class Till : IApply<Pay, long>, IAnswer<Balance, long>
        {
            public long Sum { get; set; }

            public long Apply(Pay command, long index) => Sum += command.Cents.Length;

            public long Answer(Balance query) => Sum;
        }
    }

    private sealed class AcceptsAnyBuild : ContractRules
    {
        public override bool RefusesBuilds => false;
    }

    private sealed class BeginsWithOwnState : ContractRules
    {
        public override bool BeginsWithStoredState => false;
    }

    private sealed class SendsAnything : ContractRules
    {
        public override bool ChecksCommands => false;
    }
}
