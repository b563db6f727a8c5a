using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RaftOrleans.Consensus;
using RaftOrleans.Grains;
using RaftOrleans.Lab;

namespace RaftOrleans.Silo.Tests;

/// <summary>A silo that an application sets up by itself, with the laboratory and the key-value store.</summary>
[Tier(Tier.Gate)]
public sealed class ReadmeTests
{
    [Fact]
    public async Task The_example_stores_a_value_and_reads_it()
    {
        int[] ports = TestPorts.Take(2);
        string[] args = [$"--Orleans:Endpoints:SiloPort={ports[0]}", $"--Orleans:Endpoints:GatewayPort={ports[1]}", "--Logging:LogLevel:Default=Error"];

        HostApplicationBuilder builder = Host.CreateApplicationBuilder(args);
        builder.UseOrleans(silo => silo.UseLocalhostClustering().AddRaftGrains());
        using IHost host = builder.Build();
        await host.StartAsync();

        OrleansLab lab = host.Services.GetRequiredService<OrleansLab>();
        await lab.CreateGroupAsync(new GroupSpecification { Name = "orders" });
        KeyValueClient orders = new(lab, lab.Group("orders"));

        // An election on a busy machine may leave the outcome of the write open.
        Assert.True(await lab.WaitUntilAsync(
            async () => (await orders.SetAsync("1042", "\"paid\"")).Answer.Outcome == ProposalOutcome.Applied && (await orders.GetAsync("1042")).Value == "\"paid\"",
            SiloRun.Deadline));
        await host.StopAsync();
    }
}
