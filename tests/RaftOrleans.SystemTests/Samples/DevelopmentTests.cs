using System.Text.Json;

namespace RaftOrleans.SystemTests.Samples;

/// <summary>The samples without <c>Raft:Data</c>, run by a user whose application data is a temporary directory.</summary>
[Tier(Tier.Long)]
public sealed class DevelopmentTests : IDisposable
{
    private readonly DirectoryInfo _home = Directory.CreateTempSubdirectory("development-");
    private readonly int[] _ports = TestPorts.Take(2);

    public void Dispose() => _home.Delete(recursive: true);

    [LinuxFact]
    public async Task Each_application_and_each_instance_keeps_its_own_data_without_a_setting()
    {
        await using (TestProcess first = Start("Tickets", _ports[0]))
        await using (TestProcess second = Start("Tickets", _ports[1]))
        {
            Assert.Equal(("eve", "bob"), (await BuyAsync(first, "eve"), await BuyAsync(second, "bob")));
            string application = Assert.Single(Directory.GetDirectories(Path.Combine(_home.FullName, "RaftOrleans"), "Tickets-*"));
            string data = Path.Combine(application, $"silo-{_ports[0]}");
            Assert.Contains($"keeps its data in {data}", first.Output, StringComparison.Ordinal);
            await first.KillAsync();
        }

        await using (TestProcess other = Start("Scheduler", _ports[0]))
        {
            await other.ReadyAsync();
            Assert.Contains(Path.Combine(_home.FullName, "RaftOrleans", "Scheduler"), other.Output, StringComparison.Ordinal);
        }

        await using TestProcess restarted = Start("Tickets", _ports[0]);
        Assert.Equal("eve", await BuyAsync(restarted, "bob"));
    }

    [LinuxFact]
    public async Task Another_environment_is_refused()
    {
        await using TestProcess staging = Start("Tickets", _ports[0], "Staging");

        Assert.NotEqual(0, await staging.ExitAsync());
        Assert.Contains("set Raft:Data", staging.Printed, StringComparison.Ordinal);
        Assert.Empty(_home.GetDirectories());
    }

    private static async Task<string?> BuyAsync(TestProcess shop, string customer)
    {
        await shop.ReadyAsync();
        JsonElement answer = await shop.SendAsync(HttpMethod.Post, $"/A1/{customer}");
        return answer.GetProperty("sale").GetProperty("customer").GetString();
    }

    /// <summary>Each process has another working directory.</summary>
    private TestProcess Start(string sample, int port, string environment = "Development") => new(
        Programs.Command(sample, $"--urls=http://127.0.0.1:0 --Raft:Port={port} --Raft:GatewayPort=0"),
        environment: [("DOTNET_ENVIRONMENT", environment), ("XDG_DATA_HOME", _home.FullName)]);

    [AttributeUsage(AttributeTargets.Method)]
    private sealed class LinuxFactAttribute : FactAttribute
    {
        public LinuxFactAttribute() => Skip = OperatingSystem.IsLinux() ? null : "needs XDG_DATA_HOME, which only Linux reads";
    }
}
