namespace RaftOrleans.Lab.Dashboard;

/// <summary>Draws charts of a group and its clients over the last two minutes.</summary>
internal sealed class GroupCharts
{
    /// <summary>One point for half a second.</summary>
    private const int SamplesPerPoint = 4;

    private const int MaxNodes = 9;

    private readonly IReadOnlyList<GroupSample> _samples;
    private readonly IReadOnlyList<LatencyPoint> _latencies;
    private readonly NodeId[] _nodes;
    private readonly TimeSpan _now;
    private readonly IReadOnlyList<ChartBand> _bands;
    private readonly IReadOnlyList<Reign> _reigns;

    private GroupCharts(IReadOnlyList<GroupSample> samples, IReadOnlyList<LatencyPoint> latencies, GroupPast past)
    {
        _samples = samples;
        _latencies = latencies;
        _now = samples[^1].Time;
        _nodes = [.. samples[^1].Status.Nodes.Select(node => node.Id).Take(MaxNodes)];
        _bands = Shade(past.Faults);
        _reigns = past.Reigns;
    }

    private double Begin => At(_samples[0].Time);

    /// <returns>No charts before time has passed.</returns>
    public static IReadOnlyList<ChartCard> Draw(IReadOnlyList<GroupSample> samples, IReadOnlyList<LatencyPoint> latencies, GroupPast past)
    {
        // Samples with a round number stay the same from one picture to the next.
        GroupSample[] drawn = [.. samples.Where((sample, i) => sample.Number % SamplesPerPoint == 0 || i == samples.Count - 1)];
        if (drawn.Length < 2 || drawn[^1].Time <= drawn[0].Time)
        {
            return [];
        }

        GroupCharts charts = new(drawn, latencies, past);
        return
        [
            charts.Throughput(), charts.Latency(), charts.Elections(), charts.Terms(), charts.Lag(), charts.Inflight(), charts.Storage(),
        ];
    }

    private static long Committed(GroupSample sample) => sample.Status.Nodes.Max(node => node.CommitIndex);

    private static string N(double number) => number.ToString(number is > 0 and < 1 ? "0.##" : number is > 0 and < 10 ? "0.#" : "#,0");

    private double At(TimeSpan time) => (time - _now).TotalSeconds;

    /// <summary>Shades overlapping faults only once, so that the lines stay visible.</summary>
    private List<ChartBand> Shade(IEnumerable<FaultBand> faults)
    {
        List<ChartBand> bands = [];
        foreach (FaultBand fault in faults)
        {
            ChartBand band = new(At(fault.From), At(fault.To), "");
            if (bands is [.., var last] && band.From <= last.To)
            {
                bands[^1] = last with { To = Math.Max(last.To, band.To) };
            }
            else
            {
                bands.Add(band);
            }
        }

        return bands;
    }

    private ChartCard Throughput()
    {
        List<ChartPoint> points = [];
        for (int i = 1; i < _samples.Count; i++)
        {
            double seconds = (_samples[i].Time - _samples[i - 1].Time).TotalSeconds;
            if (seconds > 0)
            {
                // The highest commit index seen may fall while nodes do not answer.
                double perSecond = Math.Max(0, Committed(_samples[i]) - Committed(_samples[i - 1])) / seconds;
                points.Add(new ChartPoint(At(_samples[i].Time), perSecond));
            }
        }

        return Card(ChartsTexts.Throughput, N(points[^1].Y), ChartsTexts.PerSecond, [new ChartSeries("", ChartSeriesKind.Line, points)]);
    }

    private ChartCard Latency()
    {
        LatencyPoint? last = _latencies.LastOrDefault(point => point.Median is not null);
        return Card(
            ChartsTexts.Latency,
            last is null ? "–" : $"{N(last.Median!.Value)} / {N(last.P95!.Value)} / {N(last.P99!.Value)}",
            last is null ? ChartsTexts.NoClients : ChartsTexts.Milliseconds,
            [Series(point => point.Median), Series(point => point.P95), Series(point => point.P99)],
            [ChartsTexts.Median, ChartsTexts.P95, ChartsTexts.P99]);

        ChartSeries Series(Func<LatencyPoint, double?> value) => new(
            "", ChartSeriesKind.Line,
            [.. _latencies.Where(point => At(point.Time) >= Begin).Select(point => new ChartPoint(At(point.Time), value(point) ?? double.NaN))]);
    }

    private ChartCard Elections()
    {
        // A leader at the beginning of the time shown was elected before it.
        List<ChartPoint> points = [new ChartPoint(Begin, 0)];
        long before = _reigns.Count > 0 && _reigns[0].From <= _samples[0].Time ? _reigns[0].Term : 0;
        foreach (Reign reign in _reigns.Where(reign => reign.Term != before))
        {
            points.Add(new ChartPoint(At(reign.From), points[^1].Y + 1));
            before = reign.Term;
        }

        string count = N(points[^1].Y);
        points.Add(new ChartPoint(0, points[^1].Y));
        return Card(ChartsTexts.Elections, count, ChartsTexts.SinceBegin, [new ChartSeries("", ChartSeriesKind.Steps, points)]);
    }

    private ChartCard Terms() => PerNode(
        ChartsTexts.Terms, ChartsTexts.Term, ChartsTexts.NobodyRuns, (_, node) => node.Term, begin: null);

    private ChartCard Lag() => PerNode(
        ChartsTexts.Lag, ChartsTexts.EntriesBehind, ChartsTexts.NobodyRuns,
        (sample, node) => node.Health == NodeHealth.Running ? Committed(sample) - node.CommitIndex : double.NaN);

    private ChartCard Inflight() => PerNode(
        ChartsTexts.Inflight, ChartsTexts.Unacknowledged, ChartsTexts.NobodyLeads, (sample, node) => sample.Status.Leader is { IsNone: false } leader
            ? sample.Status.Node(leader).Peers.FirstOrDefault(peer => peer.Id == node.Id)?.Inflight ?? double.NaN
            : double.NaN);

    private ChartCard Storage() => PerNode(
        ChartsTexts.Storage, ChartsTexts.LatestWrite, ChartsTexts.NothingWritten, (_, node) => node.SyncTime?.TotalMilliseconds ?? double.NaN);

    /// <summary>A line per node, and the highest of the latest values, or the reason why there is none.</summary>
    private ChartCard PerNode(string title, string unit, string whyNot, Func<GroupSample, NodeStatus, double> value, double? begin = 0)
    {
        ChartSeries[] series = [.. _nodes.Select(id => new ChartSeries(
            "", ChartSeriesKind.Steps,
            [
                .. _samples.Select(sample => sample.Status.Nodes.FirstOrDefault(node => node.Id == id) is { } node
                    ? new ChartPoint(At(sample.Time), value(sample, node))
                    : new ChartPoint(At(sample.Time), double.NaN)),
            ]))];
        double now = series.Select(one => one.Points[^1].Y).Where(double.IsFinite).DefaultIfEmpty(double.NaN).Max();
        bool isKnown = double.IsFinite(now);
        return Card(title, isKnown ? N(now) : "–", isKnown ? unit : whyNot, series, [.. _nodes.Select(node => node.ToString())], begin);
    }

    private ChartCard Card(
        string title, string now, string unit, IReadOnlyList<ChartSeries> series, IReadOnlyList<string>? names = null, double? begin = 0)
    {
        double[] values = [.. series.SelectMany(one => one.Points).Select(point => point.Y).Where(double.IsFinite)];
        bool isFlat = values.Length == 0 || values.Max() - (begin ?? values.Min()) < 1;
        string svg = ChartSvg.Element(new Chart
        {
            Title = $"{title}: {now} {unit}",
            X = new ChartAxis("", Minimum: Begin, Maximum: 0),
            Y = new ChartAxis(
                "", Minimum: begin, Maximum: isFlat ? (values.Length == 0 ? 0 : Math.Floor(values.Min())) + 1 : null,
                IsWhole: values.All(double.IsInteger)),
            Series = series,
            Bands = [.. _bands.Where(band => band.To > Begin && band.To > band.From)],
            Width = 420,
            Height = 170,
        });
        return new ChartCard(title, now, unit, svg, names ?? []);
    }
}

/// <param name="Now">The latest value as text.</param>
/// <param name="Names">Names of the series, or none for a single one.</param>
internal sealed record ChartCard(string Title, string Now, string Unit, string Svg, IReadOnlyList<string> Names);
