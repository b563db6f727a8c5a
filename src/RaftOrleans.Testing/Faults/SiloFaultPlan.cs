namespace RaftOrleans.Testing;

/// <summary>One fault of a round. <paramref name="Code"/> does the same as <paramref name="Inject"/>.</summary>
/// <param name="Silos">The silos whose process it ends or stalls.</param>
internal sealed record PlannedSiloFault(RaftTestFaults Kind, int[] Silos, string Code, Func<RaftTestSilos, Task> Inject)
{
    /// <summary>The time until the next fault, or until the end of the round.</summary>
    public int Milliseconds { get; init; }
}

/// <summary>Draws the faults of a run from its seed. They do not depend on what happens in the run.</summary>
/// <remarks>It deals the kinds like cards, so that a short run has them all.</remarks>
internal sealed class SiloFaultPlan
{
    public const int MaxJoins = 2;
    public const int MinMilliseconds = 500;

    private const int MaxOpeningRounds = 3;
    private const int MaxGapMilliseconds = 500;
    private const int MaxMilliseconds = 3000;

    private readonly Random _random;
    private readonly RaftTestFaults[] _kinds;
    private readonly List<RaftTestFaults> _deck = [];
    private readonly int _maxSilos;
    private int _silos;

    /// <exception cref="ArgumentException">No kind is possible with so few silos.</exception>
    public SiloFaultPlan(int seed, int silos, RaftTestFaults faults)
    {
        (_random, _silos, _maxSilos) = (new Random(seed), silos, Math.Min(silos + MaxJoins, TestSetup.MaxSilos));
        _kinds = [.. Enum.GetValues<RaftTestFaults>()
            .Where(kind => int.IsPow2((int)kind) && faults.HasFlag(kind) && silos >= MinSilosOf(kind))];
        if (_kinds.Length == 0)
        {
            throw new ArgumentException(
                "a run needs a kind of fault that its silos allow; a cut needs 2 silos, a split 3, and a wipe 3 nodes in every group",
                nameof(faults));
        }
    }

    public static PlannedSiloFault KillOf(int victim) =>
        new(RaftTestFaults.Kill, [victim], $"_ = silos.KillAsync(silos[{victim}]);", silos => silos.KillAsync(silos[victim]))
        {
            Milliseconds = MinMilliseconds,
        };

    /// <summary>The single crashes with which a run begins, on one silo after another.</summary>
    public PlannedSiloFault[] DrawOpening(int rounds)
    {
        RaftTestFaults[] crashes = [.. _kinds.Intersect([RaftTestFaults.Kill, RaftTestFaults.Restart])];
        int count = crashes.Length > 0 && _silos > 1 ? Math.Min(rounds / 3, MaxOpeningRounds) : 0;
        int first = _random.Next(_silos);
        return [.. Enumerable.Range(first, count).Select(turn =>
            Draw(crashes[_random.Next(crashes.Length)], turn % _silos) with { Milliseconds = MinMilliseconds })];
    }

    /// <returns>One fault or two; none if only joins are allowed, and they are used up.</returns>
    public PlannedSiloFault[] DrawRound()
    {
        List<PlannedSiloFault> round = [];
        for (int count = _random.Next(3) == 0 ? 1 : 2; round.Count < count && Deal(round) is { } kind;)
        {
            int[] spared = [.. Enumerable.Range(0, _silos).Except(round.SelectMany(static fault => fault.Silos))];
            round.Add(Draw(kind, spared[_random.Next(spared.Length)]));
        }

        _silos += round.Count(static fault => fault.Kind == RaftTestFaults.Join);
        return [.. round.Select((fault, place) => fault with { Milliseconds = DrawTime(isLast: place == round.Count - 1) })];
    }

    private static int MinSilosOf(RaftTestFaults kind) => kind switch
    {
        RaftTestFaults.Split or RaftTestFaults.Wipe => 3,
        RaftTestFaults.Cut or RaftTestFaults.OneWayCut or RaftTestFaults.DeadConnections => 2,
        _ => 1,
    };

    private static string ListOf(params int[] silos) => $"[{string.Join(", ", silos.Select(static silo => $"silos[{silo}]"))}]";

    private int DrawTime(bool isLast) => isLast ? _random.Next(MinMilliseconds, MaxMilliseconds) : _random.Next(MaxGapMilliseconds);

    private RaftTestFaults? Deal(List<PlannedSiloFault> round)
    {
        if (!_deck.Exists(kind => Fits(kind, round)))
        {
            RaftTestFaults[] fresh = [.. _kinds.Except(_deck)];
            _random.Shuffle(fresh);
            _deck.AddRange(fresh);
        }

        RaftTestFaults dealt = _deck.Find(kind => Fits(kind, round));
        return _deck.Remove(dealt) ? dealt : null;
    }

    /// <summary>Two wipes could take the last copy. Every second fault needs a silo that the first has left alone.</summary>
    private bool Fits(RaftTestFaults kind, List<PlannedSiloFault> round) => (round.Count == 0 || _silos > 1) && kind switch
    {
        RaftTestFaults.Join => _silos < _maxSilos && round.TrueForAll(fault => fault.Kind != kind),
        RaftTestFaults.Wipe => round.TrueForAll(fault => fault.Kind != kind),
        _ => true,
    };

    private PlannedSiloFault Draw(RaftTestFaults kind, int victim)
    {
        int[] all = [.. Enumerable.Range(0, _silos)];
        _random.Shuffle(all);
        (int from, int to) = (all[0], all[^1]);
        int[] side = [.. all.Take(1 + _random.Next(Math.Max(1, (_silos - 1) / 2))).Order()];
        return kind switch
        {
            RaftTestFaults.Kill => KillOf(victim),
            RaftTestFaults.Stop => OfProcess("StopAsync", static (silos, silo) => silos.StopAsync(silo)),
            RaftTestFaults.Restart => OfProcess("RestartAsync", static (silos, silo) => silos.RestartAsync(silo)),
            RaftTestFaults.Pause => OfProcess("PauseAsync", static (silos, silo) => silos.PauseAsync(silo)),
            RaftTestFaults.Wipe => OfProcess("WipeAsync", static (silos, silo) => silos.WipeAsync(silo)),
            RaftTestFaults.Join => new(kind, [], "_ = silos.AddAsync();", static silos => silos.AddAsync()),
            RaftTestFaults.Split => new(
                kind, [], $"_ = silos.PartitionAsync({ListOf(side)});", silos => silos.PartitionAsync([.. side.Select(one => silos[one])])),
            RaftTestFaults.Cut => OfLink("Cut", "", silos => silos.Cut([silos[from]], [silos[to]])),
            RaftTestFaults.OneWayCut => OfLink("Cut", ", oneWay: true", silos => silos.Cut([silos[from]], [silos[to]], oneWay: true)),
            _ => OfLink("DropConnections", "", silos => silos.DropConnections([silos[from]], [silos[to]])),
        };

        PlannedSiloFault OfProcess(string method, Func<RaftTestSilos, RaftTestSilo, Task> inject) =>
            new(kind, [victim], $"_ = silos.{method}(silos[{victim}]);", silos => inject(silos, silos[victim]));

        PlannedSiloFault OfLink(string method, string more, Action<RaftTestSilos> inject) =>
            new(kind, [], $"silos.{method}({ListOf(from)}, {ListOf(to)}{more});", silos =>
            {
                inject(silos);
                return Task.CompletedTask;
            });
    }
}
