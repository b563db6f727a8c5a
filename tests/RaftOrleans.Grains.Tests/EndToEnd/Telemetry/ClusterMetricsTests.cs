using System.Diagnostics.Metrics;
using RaftOrleans.Consensus;
using RaftOrleans.Lab;

namespace RaftOrleans.Grains.Tests.Telemetry;

public sealed class ClusterMetricsTests : IDisposable
{
    private static readonly Membership Three = Membership.Of(NodeId.Of(1), NodeId.Of(3), NodeId.Of(4));

    private readonly Meter _meter = new(nameof(ClusterMetricsTests));
    private readonly MeterListener _listener = new();
    private readonly ManualTime _time = new();
    private readonly Dictionary<string, double> _scraped = [];
    private readonly ClusterMetrics _metrics;

    public ClusterMetricsTests()
    {
        _metrics = new ClusterMetrics(_meter, "a", _time);
        _listener.SetMeasurementEventCallback<long>((instrument, value, attributes, _) => Add(instrument, value, attributes));
        _listener.SetMeasurementEventCallback<double>((instrument, value, attributes, _) => Add(instrument, value, attributes));
    }

    public void Dispose()
    {
        _listener.Dispose();
        _meter.Dispose();
    }

    [Fact]
    public void The_documentation_lists_every_instrument_as_it_is() => Assert.Equal(
        _metrics.Instruments.Select(static instrument =>
            $"| `{instrument.Name}` | {instrument.GetType().Name.Split('`')[0]["Observable".Length..]} | `{instrument.Unit}` | {instrument.Description} |"),
        File.ReadLines(Path.Combine(RepositoryTop.Find(), "docs", "reference", "metrics.md"))
            .SkipWhile(static line => !line.StartsWith("| `raft.cluster.", StringComparison.Ordinal))
            .TakeWhile(static line => line.StartsWith('|')));

    [Fact]
    public void A_silo_that_is_away_shows_in_health_nodes_and_losses()
    {
        string[] series =
        [
            "raft.cluster.health", "raft.cluster.losses.survived", "raft.cluster.silos running", "raft.cluster.silos away", "raft.cluster.groups",
            "raft.cluster.groups.troubled", "raft.cluster.groups.leaderless", "raft.cluster.nodes.down",
        ];

        _metrics.SetSurvey(View(groups: 2, "a", "b", "c"));
        Assert.Equal([0, 1, 3, 0, 2, 0, 0, 0], ValuesOf(series));

        _metrics.SetSurvey(View(groups: 2, "a", "b"));
        Assert.Equal([1, 0, 2, 1, 2, 2, 0, 2], ValuesOf(series));
    }

    [Fact]
    public void Only_the_fullest_groups_have_series_of_their_own()
    {
        _metrics.SetSurvey(View(groups: ClusterMetrics.MaxGroups, "a", "b", "c"));
        int few = Scrape().Count;

        _metrics.SetSurvey(View(groups: 500, "a", "b", "c"));

        Assert.Equal(few, Scrape().Count);
        Assert.Equal([0.5, 500, 1_000], ValuesOf("raft.quota.usage.ratio", "raft.state.size g500", "raft.state.quota g500"));
    }

    [Fact]
    public void Lost_leases_and_damaged_files_are_counted_from_zero()
    {
        string[] series = ["raft.leases.lost stalled", "raft.leases.lost doubted", "raft.storage.damaged repaired", "raft.storage.damaged unrepaired"];
        Assert.Equal([0, 0, 0, 0], ValuesOf(series));

        _metrics.CountLostLease(LeaseEnd.Stalled);
        _metrics.CountDamagedFile(isRepaired: false);

        Assert.Equal([1, 0, 0, 1], ValuesOf(series));
    }

    [Fact]
    public async Task Without_a_listener_nothing_is_surveyed()
    {
        int surveys = 0;
        using ClusterSampler sampler = new(_metrics, () => Task.FromResult(View(++surveys, "a")), TimeProvider.System);

        await sampler.SampleAsync();
        Assert.Equal(0, surveys);

        Scrape();
        await sampler.SampleAsync();
        Assert.Equal(1, surveys);
    }

    [Fact]
    public async Task A_survey_that_fails_ends_the_good_values_at_once()
    {
        Scrape();
        _metrics.SetSurvey(View(groups: 1, "a", "b", "c"));
        using ClusterSampler sampler = new(_metrics, static () => throw new LabException(LabFailure.Unavailable, "no answer"), TimeProvider.System);

        await sampler.SampleAsync();

        AssertUnknown();
    }

    [Fact]
    public async Task A_survey_that_hangs_blocks_no_scrape_is_not_repeated_and_lets_the_good_values_expire()
    {
        Scrape();
        _metrics.SetSurvey(View(groups: 1, "a", "b", "c"));
        _metrics.SetDisk((1, 2));
        _time.Advance(ClusterMetrics.MaxAge);
        Assert.Equal([0, 1, 2], ValuesOf("raft.cluster.health", "raft.disk.free", "raft.disk.size"));

        TaskCompletionSource<ClusterView> answer = new();
        int surveys = 0;
        using ClusterSampler sampler = new(_metrics, SurveyAsync, TimeProvider.System);
        Task both = Task.WhenAll(sampler.SampleAsync(), sampler.SampleAsync());
        _time.Advance(TimeSpan.FromSeconds(1));
        AssertUnknown();

        answer.SetResult(View(groups: 1, "a", "b", "c"));
        await both;
        Assert.Equal((1, 0), (surveys, Scrape()["raft.cluster.health"]));

        Task<ClusterView> SurveyAsync()
        {
            Interlocked.Increment(ref surveys);
            return answer.Task;
        }
    }

    /// <summary>Groups on the silos a, b and c, whose leaders are on a. Group number n holds n of 1,000 bytes.</summary>
    private static ClusterView View(int groups, params string[] answering)
    {
        FollowerReport[] followers = [new(NodeId.Of(3), "b", false, false), new(NodeId.Of(4), "c", false, false)];
        IEnumerable<SiloReport> reports = answering.Zip(Three.All, (silo, node) => new SiloReport(new SiloTraits(silo),
        [
            .. Enumerable.Range(1, groups).Select(group => new NodeReport($"g{group}", node, IsRunning: true, Term: 1)
            {
                Membership = Three,
                IsSettled = true,
                Followers = silo == "a" ? followers : null,
                StateBytes = group,
                QuotaBytes = 1_000,
            }),
        ]));
        return new ClusterView([.. Enumerable.Range(1, groups).Select(static group => $"g{group}")], answering, reports, KeeperReport.None);
    }

    private void AssertUnknown() => Assert.Equal(
        [KeyValuePair.Create("raft.cluster.health", (double)ClusterMetrics.Unknown), KeyValuePair.Create("raft.cluster.losses.survived", 0.0)],
        Scrape().Where(static series => series.Key.Split(' ')[0] is not ("raft.leases.lost" or "raft.storage.damaged")).OrderBy(static series => series.Key, StringComparer.Ordinal));

    private double[] ValuesOf(params string[] series) => Scrape() is var values ? [.. series.Select(name => values[name])] : [];

    private Dictionary<string, double> Scrape()
    {
        foreach (Instrument instrument in _metrics.Instruments)
        {
            _listener.EnableMeasurementEvents(instrument);
        }

        _scraped.Clear();
        _listener.RecordObservableInstruments();
        return new Dictionary<string, double>(_scraped);
    }

    private void Add(Instrument instrument, double value, ReadOnlySpan<KeyValuePair<string, object?>> attributes)
    {
        Assert.Equal(new(ClusterMetrics.Silo, "a"), attributes[0]);
        _scraped.Add(attributes.Length == 1 ? instrument.Name : $"{instrument.Name} {attributes[1].Value}", value);
    }
}
