namespace RaftOrleans.Grains;

/// <summary>The waits of an orderly stop, in order.</summary>
internal enum StopPhase
{
    /// <summary>It deactivates its grains while it is active. When no silo is, Orleans serves no reminder or grain call.</summary>
    FirstRound,
    OthersFirstRound,
    TurnToShutDown,

    /// <summary>Orleans marks it as shutting down.</summary>
    OwnStatus,

    /// <summary>It deactivates the grains that have come meanwhile.</summary>
    SecondRound,

    /// <summary>The grains of the others may need its nodes for a majority. Its nodes stop afterwards.</summary>
    OthersSecondRound,
    TurnToLeave,
}

/// <summary>Another silo that is active or shutting down, as a stopping one sees it.</summary>
/// <param name="Stage">Its latest answer.</param>
internal sealed record StopPeer(string Name, SiloStatus Status, StopStage Stage)
{
    /// <summary>Whether it has answered a question of this phase.</summary>
    public bool HasAnswered { get; init; }

    /// <summary>The age of the open question; <see cref="TimeSpan.MaxValue"/> after one has failed.</summary>
    public TimeSpan Unanswered { get; init; }

    /// <summary>Whether its address is lower.</summary>
    public bool GoesFirst { get; init; }

    /// <summary>Whether its link is absent.</summary>
    public bool IsSilent { get; init; }

    /// <inheritdoc cref="SiloLink.HasHungUp"/>
    public bool HasHungUp { get; init; }
}

/// <summary>What a stopping silo knows.</summary>
/// <param name="HasGrains">Whether grains of the present round are left.</param>
/// <param name="InStop">The time since the first phase began.</param>
/// <param name="RoundTimeout">One slow grain must not take the time of the second round, in which it can continue.</param>
internal sealed record StopFacts(
    SiloStatus Status, bool HasGrains, IReadOnlyList<StopPeer> Peers, TimeSpan InStop, TimeSpan InPhase, TimeSpan RoundTimeout)
{
    /// <summary>Whether the host's timeout has passed.</summary>
    public bool IsLate { get; init; }

    /// <inheritdoc cref="StopStages.IsCutOff"/>
    public bool IsCutOff { get; init; }

    /// <summary>With its development clustering, Orleans tries once to change the silo's status, which may then stay as it is.</summary>
    public bool TriesOnce { get; init; }
}

/// <summary>Decides how long a stopping silo stays in each phase. It has no clock and no state. A planted bug replaces one rule.</summary>
internal class StopRules
{
    public static readonly StopRules Correct = new();

    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan OneTry = TimeSpan.FromMilliseconds(500);

    /// <summary>What the silo tells the others in a phase.</summary>
    public static StopStage StageIn(StopPhase phase) => phase switch
    {
        StopPhase.FirstRound => StopStage.Begun,
        StopPhase.OthersSecondRound => StopStage.Saved,
        StopPhase.TurnToLeave => StopStage.NodesStop,
        _ => StopStage.Leaving,
    };

    /// <summary>The stage that the other stopping silos must reach; null if the phase does not ask them.</summary>
    public virtual StopStage? AwaitedIn(StopPhase phase) =>
        phase is StopPhase.OthersFirstRound or StopPhase.OthersSecondRound ? StageIn(phase) : null;

    public bool Waits(StopPhase phase, StopFacts facts) => !facts.IsLate && phase switch
    {
        StopPhase.FirstRound => facts.HasGrains && facts.InStop < facts.RoundTimeout,
        StopPhase.OthersFirstRound => FindAwaited(phase, facts).Any() && facts.InStop < facts.RoundTimeout,
        StopPhase.TurnToShutDown => WaitsForTurn(SiloStatus.ShuttingDown, facts),
        StopPhase.OwnStatus => !facts.Status.IsTerminating() && !facts.IsCutOff
            && facts.InPhase < (facts.TriesOnce ? OneTry : facts.RoundTimeout),
        StopPhase.SecondRound => facts.HasGrains,
        StopPhase.OthersSecondRound => FindAwaited(phase, facts).Any(),
        _ => WaitsForTurn(SiloStatus.Dead, facts),
    };

    /// <summary>The silos that have begun to stop and are behind, and those that may still say so.</summary>
    public IEnumerable<StopPeer> FindAwaited(StopPhase phase, StopFacts facts) =>
        from peer in facts.Peers
        where facts.Status != SiloStatus.Dead && peer.Stage < AwaitedIn(phase) && !IsGone(peer)
        where peer.Stage != StopStage.Running || !peer.HasAnswered
        select peer;

    /// <summary>A silo that saves thousands of grains may miss heartbeats. Any other silent silo must not delay the stop.</summary>
    private static bool IsGone(StopPeer peer) =>
        peer.Unanswered >= AnswerTimeout || (peer.IsSilent && (peer.HasHungUp || peer.Stage == StopStage.Running));

    /// <summary>The silos would all write their status at once, and Orleans retries a conflict only after seconds.</summary>
    private static bool WaitsForTurn(SiloStatus next, StopFacts facts) =>
        facts is { Status: not SiloStatus.Dead, TriesOnce: false, IsCutOff: false }
        && facts.InPhase < SiloSteps.TurnToLeave.Limit
        && facts.Peers.Any(peer => peer.GoesFirst && peer.Stage >= StopStage.Leaving && peer.Status < next);
}
