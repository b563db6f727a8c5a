using System.Diagnostics.Metrics;
using System.Net;

namespace RaftOrleans.Web.Tests;

public sealed class MetricsRoutesTests : ApiTest
{
    private readonly string _name = $"test-{Guid.NewGuid():N}";

    [Fact]
    public async Task Measurements_come_in_the_OpenMetrics_text_format()
    {
        using Meter meter = new(_name);
        using Meter other = new(_name + "-other");
        other.CreateCounter<long>("unwanted").Add(1);
        Counter<int> writes = meter.CreateCounter<int>("lab.writes", "{write}", "Writes, \"all\"");
        writes.Add(2, new("to", "a\"b\\c\nd"), new("n", 1));
        writes.Add(3, new("to", "a\"b\\c\nd"), new("n", 1));
        Histogram<double> time = meter.CreateHistogram(
            "lab.write.time", "s", "Time", tags: null, new InstrumentAdvice<double> { HistogramBucketBoundaries = [0.5, 1] });
        time.Record(0.25);
        time.Record(0.5);
        time.Record(8);
        long value = 5;
        meter.CreateObservableGauge("lab.size", () => value++, "By", "Size");
        meter.CreateUpDownCounter<long>("lab.open").Add(-4);

        HttpResponseMessage first = await Host.Client.GetAsync("/metrics");
        string second = await Host.Client.GetStringAsync("/metrics");

        Assert.Equal("application/openmetrics-text; version=1.0.0; charset=utf-8", first.Content.Headers.ContentType?.ToString());
        Assert.Equal(
            """
            # TYPE lab_open gauge
            # HELP lab_open 
            lab_open -4
            # TYPE lab_size_bytes gauge
            # UNIT lab_size_bytes bytes
            # HELP lab_size_bytes Size
            lab_size_bytes 6
            # TYPE lab_write_time_seconds histogram
            # UNIT lab_write_time_seconds seconds
            # HELP lab_write_time_seconds Time
            lab_write_time_seconds_bucket{le="0.5"} 2
            lab_write_time_seconds_bucket{le="1.0"} 2
            lab_write_time_seconds_bucket{le="+Inf"} 3
            lab_write_time_seconds_count 3
            lab_write_time_seconds_sum 8.75
            # TYPE lab_writes counter
            # HELP lab_writes Writes, \"all\"
            lab_writes_total{to="a\"b\\c\nd",n="1"} 5
            # EOF

            """.ReplaceLineEndings("\n"),
            second);
    }

    [Fact]
    public async Task A_collector_that_knows_only_the_older_format_gets_that()
    {
        using Meter meter = new(_name);
        meter.CreateCounter<long>("lab.writes", "s", "Writes").Add(1);
        meter.CreateHistogram(
            "lab.time", "s", "Time", tags: null, new InstrumentAdvice<double> { HistogramBucketBoundaries = [0.00001] }).Record(1.0);
        using HttpRequestMessage request = new(HttpMethod.Get, "/metrics") { Headers = { { "Accept", "text/plain;version=0.0.4;q=0.5,*/*;q=0.1" } } };

        HttpResponseMessage response = await Host.Client.SendAsync(request);

        Assert.Equal("text/plain; version=0.0.4; charset=utf-8", response.Content.Headers.ContentType?.ToString());
        Assert.Equal(
            """
            # TYPE lab_time_seconds histogram
            # HELP lab_time_seconds Time
            lab_time_seconds_bucket{le="1e-05"} 0
            lab_time_seconds_bucket{le="+Inf"} 1
            lab_time_seconds_count 1
            lab_time_seconds_sum 1
            # TYPE lab_writes_seconds_total counter
            # HELP lab_writes_seconds_total Writes
            lab_writes_seconds_total 1
            # EOF

            """.ReplaceLineEndings("\n"),
            await response.Content.ReadAsStringAsync());
    }

    [Fact]
    public async Task Too_many_kinds_of_measurements_are_measured_together()
    {
        using Meter meter = new(_name);
        Counter<long> counter = meter.CreateCounter<long>("groups");
        for (int group = 0; group < MetricFamily.MaxSeries + 7; group++)
        {
            counter.Add(1, new KeyValuePair<string, object?>("group", group));
        }

        string text = await Host.Client.GetStringAsync("/metrics");

        Assert.Contains("groups_total{group=\"0\"} 1\n", text, StringComparison.Ordinal);
        Assert.Contains("groups_total{otel_metric_overflow=\"true\"} 7\n", text, StringComparison.Ordinal);
    }

    [Fact]
    [Tier(Tier.Gate)]
    public async Task Observed_amounts_beyond_the_limit_are_added_up_anew_for_each_request()
    {
        using Meter meter = new(_name);
        meter.CreateObservableUpDownCounter("waiting", static () => Enumerable.Range(0, MetricFamily.MaxSeries + 7)
            .Select(static group => new Measurement<long>(2, new KeyValuePair<string, object?>("group", group))));

        await Host.Client.GetStringAsync("/metrics");

        Assert.Contains("waiting{otel_metric_overflow=\"true\"} 14\n", await Host.Client.GetStringAsync("/metrics"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_meter_of_Raft_groups_is_the_default()
    {
        await using ApiHost host = await ApiHost.StartAsync(Lab);

        HttpResponseMessage response = await host.Client.GetAsync("/metrics");

        Assert.Equal(HttpStatusCode.OK, response.StatusCode);
        Assert.Contains("# TYPE raft_elections counter\n", await response.Content.ReadAsStringAsync(), StringComparison.Ordinal);
        Assert.Contains(RaftMeter.Name, new RaftApiOptions().Meters);
    }

    private protected override void Configure(RaftApiOptions options) => options.Meters = [_name];
}
