using System.Text.RegularExpressions;

namespace RaftOrleans.SystemTests;

/// <summary>The alert rules in samples/Prometheus.</summary>
[Tier(Tier.Long)]
public sealed partial class AlertRuleTests
{
    private const string Rules = "raft.rules.yml";
    private const string RuleTests = "raft.rules.test.yml";

    private static readonly string Folder = Path.Combine(RepositoryTop.Find(), "samples", "Prometheus");

    [ToolFact("promtool")]
    public async Task Promtool_accepts_the_rules_and_their_tests_pass()
    {
        Assert.Contains("rules found", await PromtoolAsync("check", "rules", Rules), StringComparison.Ordinal);
        Assert.Contains("SUCCESS", await PromtoolAsync("test", "rules", RuleTests), StringComparison.Ordinal);
    }

    [Fact]
    [Tier(Tier.Quick)]
    public void Every_alert_fires_in_a_test_and_is_in_the_manual()
    {
        string[] alerts = NamesIn(Read(Rules), Alert());

        Assert.NotEmpty(alerts);
        Assert.Equal(alerts, NamesIn(Read(RuleTests), Alert()));
        Assert.Equal(alerts, NamesIn(Read("../../docs/reference/metrics.md"), DocumentedAlert()));
    }

    [UnixFact]
    public async Task A_host_exports_every_metric_and_label_that_the_rules_name()
    {
        string[] named = NamesIn(string.Join('\n', Read(Rules).Split('\n').Where(static line => !line.Contains("action:", StringComparison.Ordinal))), MetricOrLabel());
        string data = Directory.CreateTempSubdirectory("silo-metrics-").FullName;
        await using (TestProcess silo = Programs.StartFree($"--data {data} --Raft:Backup:Directory={data}/backups"))
        {
            await silo.ReadyAsync();
            string[] exported = [];

            await silo.UntilAsync(
                async () =>
                {
                    // Comments also describe the metrics that have no value.
                    IEnumerable<string> samples = (await silo.Client.GetStringAsync("/metrics")).Split('\n').Where(static line => !line.StartsWith('#'));
                    exported = NamesIn(string.Join('\n', samples), MetricOrLabel());
                    return exported.Contains("raft_cluster_groups") && exported.Contains("raft_disk_size_bytes") && exported.Contains("raft_backup_interval_seconds");
                },
                "the first survey and the first measurement of the disk");

            Assert.Contains("raft_leases_lost_total", named);
            Assert.Empty(named.Except(exported));
        }

        Directory.Delete(data, recursive: true);
    }

    private static string Read(string file) => File.ReadAllText(Path.Combine(Folder, file));

    private static string[] NamesIn(string text, Regex name) => [.. name.Matches(text).Select(static match => match.Value).Distinct().Order(StringComparer.Ordinal)];

    private static Task<string> PromtoolAsync(params string[] arguments) => TestProcess.SucceedAsync(["promtool", .. arguments], Folder);

    [GeneratedRegex("""(?<=alert: |alertname=")Raft\w+""")]
    private static partial Regex Alert();

    [GeneratedRegex(@"(?<=\| `)Raft\w+(?=` \|)")]
    private static partial Regex DocumentedAlert();

    [GeneratedRegex(@"\braft_\w+")]
    private static partial Regex MetricOrLabel();
}
