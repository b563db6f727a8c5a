using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using RaftOrleans.Consensus;
using RaftOrleans.Testing;

namespace RaftOrleans.Grains.Tests.Hosting;

/// <summary>The probes of silo a, which leads a group on the silos a, b and c.</summary>
public sealed class RaftProbesTests : IDisposable
{
    private static readonly TimeSpan MaxWait = TimeSpan.FromMinutes(15);

    private readonly ManualTime _time = new();
    private readonly TaskCompletionSource _stopBegun = new();
    private readonly ServiceProvider _services;
    private readonly RaftProbes _probes;
    private volatile ClusterView _view = View("abc");

    public RaftProbesTests()
    {
        _services = new ServiceCollection().AddLogging().AddHealthChecks()
            .AddCheck(RaftHealthChecks.Ready, static () => HealthCheckResult.Healthy("it serves"))
            .AddCheck(RaftHealthChecks.Cluster, static () => HealthCheckResult.Degraded("no reserve"))
            .Services.BuildServiceProvider();
        ClusterSurvey survey = () => Task.FromResult(_view);
        StopHook hook = new(survey, "a", _time);
        _probes = new(survey, _services.GetRequiredService<HealthCheckService>(), hook, _stopBegun.Task, "a", _time);
    }

    public void Dispose() => _services.Dispose();

    [Theory]
    [InlineData("live", 200)]
    [InlineData("ready", 200)]
    [InlineData("cluster", 503)]
    [InlineData("started", 200)]
    [InlineData("may-stop", 200)]
    [InlineData("dead", 404)]
    public async Task Each_probe_answers_for_its_own_question(string probe, int status) => Assert.Equal(status, await StatusAsync(probe));

    [Theory]
    [InlineData("ab", "", 30)]
    [InlineData("abc", "c", 900)]
    public async Task A_new_silo_waits_briefly_for_an_absent_silo_and_long_for_a_node_that_is_down(string silos, string down, int seconds)
    {
        _view = View(silos, down);

        Assert.Equal(503, await StatusAsync("started"));
        _time.Advance(TimeSpan.FromSeconds(seconds - 1));
        Assert.Equal(503, await StatusAsync("started"));
        _time.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal(200, await StatusAsync("started"));
    }

    [Theory]
    [InlineData("abc", 5, "this silo may stop")]
    [InlineData("ab", 900, "the wait has timed out, although group 'g' needs it for its majority")]
    public async Task The_hook_waits_for_the_last_requests_and_while_the_silo_is_needed(string later, int seconds, string text)
    {
        _view = View("ab");
        Assert.Equal((503, "this silo must wait: group 'g' needs it for its majority"), await _probes.AnswerAsync("may-stop", MaxWait));
        long start = _time.GetTimestamp();

        // Without a context, the clock runs the continuations itself.
        Task<(int, string)> hook = await Task.Run(() =>
        {
            Task<(int, string)> waiting = _probes.AnswerAsync("before-stop", MaxWait);
            _view = View(later);
            for (int second = 0; second < 1000 && !waiting.IsCompleted; second++)
            {
                _time.Advance(TimeSpan.FromSeconds(1));
            }

            return Task.FromResult(waiting);
        });

        Assert.InRange(_time.GetElapsedTime(start).TotalSeconds, seconds, seconds + 2);
        Assert.Equal((200, text), await hook);
    }

    [Fact]
    public async Task A_new_silo_keeps_waiting_for_one_that_only_answers_late()
    {
        _view = new ClusterView(["g"], ["a", "b", "c"], View("ab").Reports, KeeperReport.None);

        Assert.Equal(503, await StatusAsync("started"));
        _time.Advance(TimeSpan.FromMinutes(1));
        Assert.Equal(503, await StatusAsync("started"));
    }

    [Fact]
    [Tier(Tier.Gate)]
    public async Task The_other_silos_see_a_hook_that_has_let_its_silo_go()
    {
        await using FoundedCluster cluster = new(founders: 3, TestPorts.Take);
        await cluster.StartAsync(0, 1, 2);
        await cluster.UntilAsync(static report => report.MayStopSilo, "the cluster has a reserve");
        await cluster.UntilAsync(async () => await MayStopAsync(1) == 200, "the second silo may stop");

        await cluster[0].Get<RaftProbes>().AnswerAsync("before-stop", MaxWait);

        Assert.Equal(503, await MayStopAsync(1));

        async Task<int> MayStopAsync(int silo) => (await cluster[silo].Get<RaftProbes>().AnswerAsync("may-stop", MaxWait)).StatusCode;
    }

    [Fact]
    public async Task A_silo_that_has_waited_does_not_stop_on_an_old_answer()
    {
        _view = View("ab");

        (bool afterShortReturn, bool afterReturn) = await Task.Run(() =>
        {
            Task hook = _probes.AnswerAsync("before-stop", MaxWait);
            return (Ends(hook, View("abc"), seconds: 3) || Ends(hook, View("ab"), seconds: 60), Ends(hook, View("abc"), seconds: 4));
        });

        Assert.Equal((false, true), (afterShortReturn, afterReturn));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(60)]
    public async Task The_hook_ends_at_once_when_the_host_begins_to_stop(int secondsBefore)
    {
        _view = View("ab");
        Task<(int, string)> hook = await Task.Run(() =>
        {
            Task<(int, string)> waiting = _probes.AnswerAsync("before-stop", MaxWait);
            Assert.False(Ends(waiting, _view, secondsBefore));
            return Task.FromResult(waiting);
        });

        _stopBegun.SetResult();

        Assert.Equal((200, "this silo has begun to stop"), await hook.WaitAsync(TimeSpan.FromMinutes(1)));
    }

    private static ClusterView View(string silos, string down = "")
    {
        NodeId[] nodes = [NodeId.Of(1), NodeId.Of(2), NodeId.Of(3)];
        IEnumerable<SiloReport> reports = silos.Select((silo, place) => new SiloReport(new($"{silo}"), [NodeOf(silo, place)]));
        return new ClusterView(["g"], [.. silos.Select(static silo => $"{silo}")], reports, KeeperReport.None);

        NodeReport NodeOf(char silo, int place) => new("g", nodes[place], IsRunning: !down.Contains(silo), Term: 1)
        {
            Membership = Membership.Of(nodes),
            IsSettled = true,
            Followers = place > 0 ? null : [new(nodes[1], "b", false, false), new(nodes[2], "c", false, false)],
        };
    }

    private bool Ends(Task hook, ClusterView view, int seconds)
    {
        _view = view;
        for (int second = 0; second < seconds; second++)
        {
            _time.Advance(TimeSpan.FromSeconds(1));
        }

        return hook.IsCompleted;
    }

    private async Task<int> StatusAsync(string probe) => (await _probes.AnswerAsync(probe, MaxWait)).StatusCode;
}
