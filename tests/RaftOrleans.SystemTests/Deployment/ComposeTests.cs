using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Npgsql;

namespace RaftOrleans.SystemTests.Deployment;

[Collection(Clusters.InContainers)]
[Tier(Tier.Long)]
public sealed partial class ComposeTests
{
    private const string Value = "a-value-from-the-env-file";
    private const string Monitoring = "samples/Prometheus";
    private const string TokenFile = "/run/secrets/raft-token";

    [ToolFact("docker-compose")]
    public async Task Compose_accepts_both_files()
    {
        string variables = Path.GetTempFileName();
        await File.WriteAllLinesAsync(variables, [$"RAFT_SECRET={Value}", $"RAFT_TOKEN={Value}", $"POSTGRES_PASSWORD={Value}"]);
        try
        {
            foreach (string file in (string[])["compose.yaml", "compose.postgresql.yaml"])
            {
                string printed = await TestProcess.SucceedAsync(["docker-compose", "--env-file", variables, "--file", Manifest.PathOf(file), "config"]);
                Assert.Equal(3, printed.Split("\nx-")[0].Split($"RAFT_Raft__Secret: {Value}").Length - 1);
            }

            string watched = await TestProcess.SucceedAsync(
                ["docker-compose", "--env-file", variables, "--file", "compose.yaml",
                    "--file", $"{Monitoring}/compose.prometheus.yaml", "config"],
                RepositoryTop.Find());
            Assert.Contains($"source: {Manifest.PathOf(Monitoring)}\n", watched, StringComparison.Ordinal);
            Assert.Contains($"target: {TokenFile}\n", watched, StringComparison.Ordinal);
        }
        finally
        {
            File.Delete(variables);
        }
    }

    /// <summary>Compose builds them at the same time, and fails if two write the same tag.</summary>
    [Theory]
    [InlineData("compose.yaml")]
    [InlineData("compose.postgresql.yaml")]
    public void Each_silo_builds_an_image_of_its_own(string file)
    {
        IEnumerable<string> tags = Manifest.Read(file).Single().At("services").AsObject()
            .Where(static service => service.Value!["build"] is not null)
            .Select(static service => service.Value!["image"]?.GetValue<string>() ?? service.Key);

        Assert.Equal(3, tags.Distinct().Count());
    }

    [Fact]
    [Tier(Tier.Quick)]
    public void The_connection_to_PostgreSQL_needs_no_Kerberos_library()
    {
        string text = Manifest.Read("compose.postgresql.yaml").Single().Text("services.silo-1.environment.RAFT_ConnectionStrings__raft");

        Assert.Equal(GssEncryptionMode.Disable, new NpgsqlConnectionStringBuilder(Variable().Replace(text, Value)).GssEncryptionMode);
    }

    [Theory]
    [Tier(Tier.Quick)]
    [InlineData("compose.yaml")]
    [InlineData("compose.postgresql.yaml")]
    public void Each_silo_answers_to_the_name_of_its_service(string file) => Assert.All(
        ["silo-1", "silo-2", "silo-3"],
        name => Assert.Equal(name, Manifest.Read(file).Single().Text($"services.{name}.environment.RAFT_Http__AllowedHosts__0")));

    [NetworkNamespaceFact]
    public Task The_silos_of_compose_form_a_cluster_that_the_console_of_their_image_shows() => WithSilosAsync(static async network =>
    {
        string printed = await ImageConsole.RunAsync(network, $"RAFT_Http__Token={Value}", "cluster");

        Assert.Contains("on 3 silos", printed, StringComparison.Ordinal);
    });

    [PrometheusFact]
    public Task Prometheus_scrapes_the_silos_by_name_with_the_configuration_of_the_sample() => WithSilosAsync(static async network =>
    {
        string settings = await File.ReadAllTextAsync(Manifest.PathOf($"{Monitoring}/prometheus.yml"));
        await File.WriteAllTextAsync(
            network.PathOf("prometheus.yml"), settings.Replace(TokenFile, network.PathOf("token"), StringComparison.Ordinal));
        await File.WriteAllTextAsync(network.PathOf("token"), Value);
        File.Copy(Manifest.PathOf($"{Monitoring}/raft.rules.yml"), network.PathOf("raft.rules.yml"));
        await using TestProcess prometheus = new(
            [.. network.Enter(0), "prometheus", $"--config.file={network.PathOf("prometheus.yml")}",
                $"--storage.tsdb.path={network.PathOf("series")}", "--web.listen-address=127.0.0.1:9090"]);
        string[] query = [.. network.Enter(0), "promtool", "query", "instant", "http://127.0.0.1:9090",
            "count(raft_cluster_health) * count(raft:cluster:known)"];

        await prometheus.UntilAsync(
            async () =>
            {
                // Each query is a process.
                await Task.Delay(TimeSpan.FromSeconds(3));
                return (await TestProcess.RunAsync(query)).Printed.Contains("=> 3 @", StringComparison.Ordinal);
            },
            "three silos are scraped, and the rules have seen their cluster");
    });

    private static async Task WithSilosAsync(Func<ContainerNetwork, Task> check)
    {
        using ContainerNetwork network = new();
        TestProcess[] silos = [.. Manifest.Read("compose.yaml").Single().At("services").AsObject().Select((service, host) => Start(host, service.Key, service.Value!))];
        try
        {
            // The host is ready when its group has a leader, and it creates the group when all three silos are there.
            Assert.Equal(3, (await Task.WhenAll(silos.Select(static silo => silo.ReadyAsync()))).Length);
            await check(network);
        }
        finally
        {
            await Task.WhenAll(silos.Select(static silo => silo.DisposeAsync().AsTask()));
        }

        TestProcess Start(int host, string name, JsonNode service)
        {
            network.Attach(host, name);
            Dictionary<string, string> settings = service.At("environment").AsObject()
                .ToDictionary(static setting => setting.Key, static setting => Variable().Replace(setting.Value!.GetValue<string>(), Value));
            Assert.Equal($"{name}:{settings["RAFT_Raft__Data"]}", service.Items("volumes").Single().GetValue<string>());
            settings["RAFT_Raft__Data"] = network.PathOf(name);
            return Programs.StartContainer(network.Enter(host), "RaftOrleans.Silo", settings);
        }
    }

    [GeneratedRegex(@"\$\{[^}]*\}")]
    private static partial Regex Variable();

    [AttributeUsage(AttributeTargets.Method)]
    private sealed class PrometheusFactAttribute : FactAttribute
    {
        public PrometheusFactAttribute() =>
            Skip = Tools.WhyNot("prometheus") ?? Tools.WhyNot("promtool") ?? new NetworkNamespaceFactAttribute().Skip;
    }
}
