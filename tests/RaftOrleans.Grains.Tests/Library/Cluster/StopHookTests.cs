using RaftOrleans.Consensus;

namespace RaftOrleans.Grains.Tests.Cluster;

/// <summary>The hooks of the silos a, b, c and so on, which hold one group. Silo b leads it. Times are seconds, in steps of a half.</summary>
public sealed class StopHookTests
{
    private const double Never = 10_000;

    [Fact]
    public async Task Silos_that_are_deleted_together_all_stop_after_the_last_requests() =>
        Assert.Equal<double[]>([6, 6, 8], await new Pods { Deleted = [0, 0, 2] }.RunAsync());

    [Fact]
    public async Task Two_of_five_silos_that_are_deleted_together_stop_although_a_third_is_away() =>
        Assert.Equal<double[]>(
            [Never, Never, Never, 6, 8], await new Pods { Deleted = [Never, Never, Never, 0, 2], IsBackAt = Never }.RunAsync());

    [Fact]
    public async Task The_last_majority_waits_if_the_whole_cluster_is_deleted_while_a_node_lags() =>
        Assert.Equal<double[]>([6, Never, Never], await new Pods { Deleted = [0, 0, 0], Lags = (0, Never) }.RunAsync());

    [Fact]
    public async Task The_last_majority_waits_if_the_first_silo_was_deleted_earlier() =>
        Assert.Equal<double[]>([6, Never, Never], await new Pods { Deleted = [0, 10, 10] }.RunAsync());

    /// <summary>The hook of silo a ends at 6 s.</summary>
    [Fact]
    public async Task A_silo_that_is_deleted_later_waits_for_one_whose_signal_has_not_come_yet()
    {
        foreach (double deleted in Phases(6, 26))
        {
            Assert.Equal<double[]>([6, Never, Never], await new Pods { Deleted = [0, Never, deleted], SignalAfter = 20 }.RunAsync());
        }
    }

    /// <summary>Silo c gives up at 12 s. Silo a is back at once, and b would be free if it did not see the stop of c coming.</summary>
    [Fact]
    public async Task A_silo_that_gives_up_announces_its_stop()
    {
        Pods pods = new() { Deleted = [Never, 12.5, 0], IsBackAt = 12, MaxWaitOfC = 10 };

        Assert.Equal<double[]>([Never, Never, 12], await pods.RunAsync());
        Assert.Equal(["group 'g' needs it for its majority"], pods.Needs);
    }

    [Fact]
    public async Task A_silo_that_gives_up_between_its_two_checks_names_no_need_that_has_passed()
    {
        Pods pods = new() { Deleted = [Never, Never, 0], IsBackAt = 8, MaxWaitOfC = 10 };

        Assert.Equal<double[]>([Never, Never, 12], await pods.RunAsync());
        Assert.Equal(["its second check is missing"], pods.Needs);
    }

    [Fact]
    public async Task A_silo_that_was_needed_only_for_a_moment_waits_for_no_other() =>
        Assert.Equal<double[]>([Never, Never, 10], await new Pods { Deleted = [Never, Never, 0], Lags = (0, 1) }.RunAsync());

    /// <summary>Silo a returns, and may lag once more. The silo that has stopped stays away.</summary>
    [Fact]
    public async Task Only_one_of_two_silos_that_have_waited_stops()
    {
        foreach ((double second, double back) in Phases(0, 3).SelectMany(_ => Phases(10, 13), static (second, back) => (second, back)))
        {
            foreach (double lags in Phases(back, back + 8).Append(Never))
            {
                Pods pods = new() { Deleted = [Never, 0, second], IsBackAt = back, Lags = (lags, lags + 1) };

                Assert.InRange(Assert.Single(await pods.RunAsync(), static end => end != Never), back, back + 20);
            }
        }
    }

    [Theory]
    [InlineData(1)]
    [InlineData(6)]
    public async Task A_silo_that_has_waited_and_one_that_is_deleted_just_then_do_not_both_stop(double surveyOfB)
    {
        foreach (double deleted in Phases(10, 25))
        {
            Pods pods = new() { Deleted = [Never, deleted, 0], IsBackAt = 10, SurveyOfB = surveyOfB };

            Assert.Single(await pods.RunAsync(), static end => end != Never);
        }
    }

    /// <summary>Both announce their stop at 13 s. It takes one more round of 3 s until b sees that c has given way.</summary>
    [Fact]
    public async Task The_second_silo_stops_when_the_first_is_back() =>
        Assert.Equal<double[]>([Never, 19, 43], await new Pods { Deleted = [Never, 0, 0], IsBackAt = 10, StopLasts = 20 }.RunAsync());

    [Fact]
    public async Task A_hook_that_no_stop_follows_holds_up_the_others_only_for_a_while() =>
        Assert.Equal<double[]>([6, Never, 40.5], await new Pods { Deleted = [0, Never, 0.5], Lags = (0.5, 1), StopLasts = 0 }.RunAsync());

    private static IEnumerable<double> Phases(double from, double to) =>
        Enumerable.Range(0, (int)((to - from) * 2)).Select(step => from + (step / 2.0));

    /// <summary>A survey takes one second by default, and shows the silos as they were at its start.</summary>
    private sealed class Pods
    {
        private static readonly string[] Names = ["a", "b", "c", "d", "e"];

        private readonly ManualTime _time = new();
        private double[] _ended = [];
        private StopHook[] _hooks = [];

        /// <summary>When the hook of each silo begins.</summary>
        public required double[] Deleted { get; init; }

        /// <summary>Until then, silo a is away.</summary>
        public double IsBackAt { get; init; }

        /// <summary>When the node of silo a is behind.</summary>
        public (double From, double To) Lags { get; init; }

        /// <summary>A stop shows this long after its hook has ended.</summary>
        public double SignalAfter { get; init; } = 1;

        /// <summary>A stop is over this long after its hook has ended.</summary>
        public double StopLasts { get; init; } = Never;

        public double SurveyOfB { get; init; } = 1;

        public double MaxWaitOfC { get; init; } = Never;

        /// <summary>The answers of the hooks that have given up.</summary>
        public List<string> Needs { get; } = [];

        private IEnumerable<int> Silos => Enumerable.Range(0, Deleted.Length);

        private double Now => _time.GetElapsedTime(0).TotalSeconds;

        /// <returns>When the hook of each silo has ended, within a minute.</returns>
        /// <remarks>Without a context, the clock runs the continuations itself.</remarks>
        public Task<double[]> RunAsync() => Task.Run(() =>
        {
            _ended = [.. Silos.Select(static _ => Never)];
            _hooks = [.. Names.Select(name => new StopHook(() => SurveyAsync(name == "b" ? SurveyOfB : 1), name, _time))];
            List<Task> begun = [];
            for (; Now < 60; _time.Advance(TimeSpan.FromSeconds(0.5)))
            {
                begun.AddRange(Silos.Where(silo => Deleted[silo] == Now).Select(WaitAsync));
            }

            Assert.DoesNotContain(begun, static hook => hook.IsFaulted);
            return _ended;
        });

        private async Task WaitAsync(int silo)
        {
            TimeSpan maxWait = TimeSpan.FromSeconds(silo == 2 ? MaxWaitOfC : Never);
            if (await _hooks[silo].WaitAsync(maxWait, CancellationToken.None) is { } need)
            {
                Assert.True(Now >= maxWait.TotalSeconds, need);
                Needs.Add(need);
            }

            _ended[silo] = Now;
        }

        private async Task<ClusterView> SurveyAsync(double seconds)
        {
            SiloReport[] reports = [.. Silos.Where(silo => silo > 0 || Now >= IsBackAt).Select(ReportOf)];
            await Task.Delay(TimeSpan.FromSeconds(seconds), _time);
            return new ClusterView(["g"], [.. reports.Select(static report => report.Silo.Name)], reports, KeeperReport.None);
        }

        private SiloReport ReportOf(int silo)
        {
            double sinceHook = Now - _ended[silo];
            SiloTraits traits = new(Names[silo])
            {
                Stop = sinceHook >= SignalAfter && sinceHook < StopLasts ? StopStage.Begun : StopStage.Running,
                Intent = StopLasts > 0 && sinceHook >= StopLasts ? StopIntent.None : _hooks[silo].Intent,
            };
            bool lags = Now >= Lags.From && Now < Lags.To;
            NodeReport node = new("g", NodeOf(silo), IsRunning: true, Term: 1)
            {
                Membership = Membership.Of(Silos.Select(NodeOf)),
                IsSettled = true,
                Followers = silo != 1 ? null : [.. Silos.Except([1]).Select(FollowerOf)],
            };
            return new SiloReport(traits, [node]);

            static NodeId NodeOf(int place) => NodeId.Of(place + 1);

            FollowerReport FollowerOf(int place) => new(NodeOf(place), Names[place], place == 0 && lags, false);
        }
    }
}
