using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Npgsql;

namespace RaftOrleans.SystemTests.Deployment;

[Collection(Clusters.InContainers)]
[Tier(Tier.Long)]
public sealed partial class ComposeTests
{
    private const string Value = "a-value-from-the-env-file";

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

    [NetworkNamespaceFact]
    public async Task The_silos_of_compose_form_a_cluster()
    {
        using ContainerNetwork network = new();
        TestProcess[] silos = [.. Manifest.Read("compose.yaml").Single().At("services").AsObject().Select((service, host) => Start(host, service.Key, service.Value!))];
        try
        {
            // The host is ready when its group has a leader, and it creates the group when all three silos are there.
            Assert.Equal(3, (await Task.WhenAll(silos.Select(static silo => silo.ReadyAsync()))).Length);
            Assert.All(silos, static silo => Assert.DoesNotContain("without protection", silo.Errors, StringComparison.Ordinal));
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
}
