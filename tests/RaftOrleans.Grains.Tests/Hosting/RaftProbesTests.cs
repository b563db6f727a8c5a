using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using RaftOrleans.Consensus;
using RaftOrleans.Lab;

namespace RaftOrleans.Grains.Tests.Hosting;

/// <summary>The probes of silo a, which leads a group on the silos a, b and c.</summary>
public sealed class RaftProbesTests : IDisposable
{
    private static readonly TimeSpan MaxWait = TimeSpan.FromMinutes(15);

    private readonly ManualTime _time = new();
    private readonly ServiceProvider _services;
    private readonly RaftProbes _probes;
    private volatile ClusterView _view = View("abc");

    public RaftProbesTests()
    {
        _services = new ServiceCollection().AddLogging().AddHealthChecks()
            .AddCheck(RaftHealthChecks.Ready, static () => HealthCheckResult.Healthy("it serves"))
            .AddCheck(RaftHealthChecks.Cluster, static () => HealthCheckResult.Degraded("no reserve"))
            .Services.BuildServiceProvider();
        _probes = ProbesOf("a");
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
    public async Task Two_silos_that_have_waited_for_a_third_stop_one_after_the_other()
    {
        _view = View("ab");

        // Without a context, the clock runs the continuations itself.
        (bool first, bool secondTooEarly, bool second) = await Task.Run(() =>
        {
            Task a = _probes.AnswerAsync("before-stop", MaxWait), b = ProbesOf("b").AnswerAsync("before-stop", MaxWait);
            return (Ends(a, View("abc"), seconds: 8), Ends(b, View("abc", down: "c"), seconds: 120), Ends(b, View("abc"), seconds: 25));
        });

        Assert.Equal((true, false, true), (first, secondTooEarly, second));
    }

    [Fact]
    public async Task A_silo_that_has_waited_does_not_stop_on_an_old_answer()
    {
        _view = View("ab");

        (bool afterShortReturn, bool afterReturn) = await Task.Run(() =>
        {
            Task hook = _probes.AnswerAsync("before-stop", MaxWait);
            return (Ends(hook, View("abc"), seconds: 3) || Ends(hook, View("ab"), seconds: 60), Ends(hook, View("abc"), seconds: 2));
        });

        Assert.Equal((false, true), (afterShortReturn, afterReturn));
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

    private RaftProbes ProbesOf(string silo) =>
        new(() => Task.FromResult(_view), _services.GetRequiredService<HealthCheckService>(), silo, _time);

    private async Task<int> StatusAsync(string probe) => (await _probes.AnswerAsync(probe, MaxWait)).StatusCode;
}
