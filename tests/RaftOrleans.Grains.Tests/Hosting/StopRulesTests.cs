namespace RaftOrleans.Grains.Tests.Hosting;

/// <summary>Silos stop at staggered times in virtual time, while others are killed or cut off.</summary>
[Tier(Tier.Gate)]
public sealed class StopRulesTests
{
    private const int Seeds = 1_000;

    [Fact]
    public void Nodes_outlast_the_grains_that_need_them_and_no_stop_waits_for_the_timeout() => Assert.Empty(Search(StopRules.Correct));

    [Theory]
    [InlineData((int)StopStage.Leaving, "has stopped its nodes before")]
    [InlineData((int)StopStage.NodesStop, "has waited for the host's timeout")]
    public void The_search_finds_a_last_wait_that_is_too_short_or_that_never_ends(int awaited, string finding) =>
        Assert.Contains(Search(new AwaitsInSecondRound((StopStage)awaited)), found => found.Contains(finding, StringComparison.Ordinal));

    private static IEnumerable<string> Search(StopRules rules) =>
        Enumerable.Range(1, Seeds).SelectMany(seed => new Cluster(seed, rules).Run().Select(finding => $"seed {seed}: {finding}"));

    private sealed class AwaitsInSecondRound(StopStage stage) : StopRules
    {
        public override StopStage? AwaitedIn(StopPhase phase) => phase == StopPhase.OthersSecondRound ? stage : base.AwaitedIn(phase);
    }

    /// <summary>One silo of the search. All times are ticks.</summary>
    private sealed class Member(int number, Random random)
    {
        private const int Never = int.MaxValue;

        public int Number => number;

        public int StopsAt { get; } = random.Next(5) == 0 ? Never : random.Next(40);

        public int KilledAt { get; } = random.Next(5) == 0 ? random.Next(100) : Never;

        public int CutAt { get; } = random.Next(5) == 0 ? random.Next(100) : Never;

        /// <summary>How long its grains need in each round.</summary>
        public int[] Rounds { get; } = [random.Next(130), random.Next(30)];

        public StopPhase? Phase { get; set; }

        public int PhaseAt { get; set; }

        public SiloStatus Status { get; set; } = SiloStatus.Active;

        public StopStage Stage => Phase is { } phase ? StopRules.StageIn(phase) : StopStage.Running;

        /// <summary>The latest answer of each other silo, with its time.</summary>
        public Dictionary<int, (StopStage Stage, int At)> Answers { get; } = [];
    }

    private sealed class Cluster
    {
        private const int HostTimeout = 300;
        private const int NoticedAfter = 5;

        private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(100);

        private readonly Random _random;
        private readonly StopRules _rules;
        private readonly Member[] _silos;
        private readonly List<string> _findings = [];
        private int _now;

        public Cluster(int seed, StopRules rules)
        {
            (_random, _rules) = (new Random(seed), rules);
            _silos = [.. Enumerable.Range(0, _random.Next(2, 6)).Select(number => new Member(number, _random))];
        }

        public List<string> Run()
        {
            for (; _now < 2 * HostTimeout; _now++)
            {
                Array.ForEach(Array.FindAll(_silos, IsStopping), Step);
            }

            return _findings;

            bool IsStopping(Member silo) => _now >= silo.StopsAt && _now < silo.KilledAt && silo.Status != SiloStatus.Dead;
        }

        private static int LinkEnd(Member one, Member other) => Math.Min(other.KilledAt, Math.Min(one.CutAt, other.CutAt));

        private void Step(Member silo)
        {
            if (silo.Phase is not { } phase)
            {
                (silo.Phase, silo.PhaseAt) = (StopPhase.FirstRound, _now);
                return;
            }

            // Orleans writes the status some time after it is asked to, and answers take some ticks.
            silo.Status = phase == StopPhase.OwnStatus && _random.Next(3) == 0 ? SiloStatus.ShuttingDown : silo.Status;
            Member[] others = Array.FindAll(_silos, other => other != silo && other.Status != SiloStatus.Dead);
            Member[] asked = _rules.AwaitedIn(phase) is null ? [] : others;
            foreach (Member other in asked.Where(other => _now < LinkEnd(silo, other) && _random.Next(2) == 0))
            {
                silo.Answers[other.Number] = (other.Stage, _now);
            }

            int grainsEnd = phase == StopPhase.FirstRound ? silo.StopsAt + silo.Rounds[0]
                : Math.Max(silo.StopsAt + silo.Rounds[0], silo.PhaseAt + silo.Rounds[1]);
            StopFacts facts = new(
                silo.Status,
                HasGrains: _now < grainsEnd,
                [.. others.Select(other => PeerOf(silo, other))],
                Tick * (_now - silo.StopsAt),
                Tick * (_now - silo.PhaseAt),
                Tick * HostTimeout / 3)
            {
                IsLate = _now - silo.StopsAt >= HostTimeout,
            };
            if (!_rules.Waits(phase, facts))
            {
                Leave(silo, phase, facts, others);
            }
        }

        private StopPeer PeerOf(Member silo, Member other)
        {
            (StopStage stage, int at) = silo.Answers.GetValueOrDefault(other.Number, (StopStage.Running, -1));
            return new StopPeer($"{other.Number}", other.Status, stage)
            {
                HasAnswered = at > silo.PhaseAt,
                Unanswered = Tick * (_now - Math.Max(at, silo.PhaseAt)),
                GoesFirst = other.Number < silo.Number,
                IsSilent = _now - NoticedAfter >= LinkEnd(silo, other),
                HasHungUp = _now >= other.KilledAt && other.KilledAt < Math.Min(silo.CutAt, other.CutAt),
            };
        }

        private void Leave(Member silo, StopPhase phase, StopFacts facts, Member[] others)
        {
            if (facts.IsLate)
            {
                _findings.Add($"silo {silo.Number} has waited for the host's timeout in {phase}");
            }
            else if (phase == StopPhase.OthersSecondRound)
            {
                _findings.AddRange(
                    from other in others
                    where other.StopsAt < silo.PhaseAt && other.Stage < StopStage.Saved && _now < LinkEnd(silo, other)
                    select $"silo {silo.Number} has stopped its nodes before silo {other.Number} had saved its grains");
            }

            (silo.Phase, silo.PhaseAt) = (phase == StopPhase.TurnToLeave ? phase : phase + 1, _now);
            silo.Status = phase == StopPhase.TurnToLeave ? SiloStatus.Dead : silo.Status;
        }
    }
}
