namespace RaftOrleans.Library.Search;

/// <summary>Processes compete for two locks and a leader service while they are killed, frozen and cut off.</summary>
internal sealed class LocksWorkload : ApplicationWorkload
{
    public override string Name => "locks";

    public override int Weight => 5;

    public override IReadOnlyList<LibraryBug> Bugs { get; } =
    [
        new("session-evicts-holder", "a session beyond the limit closes another one, which holds a lock", LockWitness.OneHolder, new EvictsSessions()),
        new("locks-by-own-clock", "a new leader stamps entries with its own clock, so the sessions of holders end early", LockWitness.KeepsLock, new StampsOwnClock()),
        new("tokens-by-index", "a token follows the log index, which a restored or recreated group uses again", LockWitness.TokensRise, new WithoutFloor()),
        new("holder-does-not-verify", "a holder keeps its session alive in a restored group that lacks its lock", LockWitness.OneHolder, new DoesNotVerify()),
    ];

    public override ApplicationPlan Adapt(ApplicationPlan plan, DeterministicRandom random)
    {
        // Some runs have nothing but jumps of wall clocks, in which no holder may lose its lock.
        bool isCalm = random.Chance(0.15);

        // A monotonic clock that leaps forward is outside the promise.
        FaultKinds kinds = isCalm ? FaultKinds.None : plan.Nodes.Faults & ~FaultKinds.Clocks;
        return plan with { Processes = plan.Processes + 1, Nodes = plan.Nodes.WithFaults(kinds), Faults = isCalm ? ApplicationFaults.ClockJumps : plan.Faults };
    }

    public override Task RunAsync(ApplicationWorld world) => new LocksRun(world).RunAsync();

    /// <summary>A limit of sessions that a few processes reach.</summary>
    internal class FewSessions : SafetyRules
    {
        internal override int MaxSessions() => 2;
    }

    private sealed class EvictsSessions : FewSessions
    {
        internal override bool RefusesSessionAtLimit() => false;
    }

    private sealed class WithoutFloor : ClientDuties
    {
        public override bool RaisesVersions() => false;
    }

    private sealed class DoesNotVerify : LockDuties
    {
        public override bool Verifies() => false;
    }
}
