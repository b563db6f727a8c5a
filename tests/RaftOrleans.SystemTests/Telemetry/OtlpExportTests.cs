using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;

namespace RaftOrleans.SystemTests;

[Tier(Tier.Long)]
public sealed class OtlpExportTests
{
    [UnixFact]
    public async Task A_collector_gets_all_instruments_and_the_way_of_a_write()
    {
        await using Collector collector = await Collector.StartAsync();
        await using TestProcess silo = Programs.StartFree(
            $"--Telemetry:Otlp:Endpoint={collector.Address} --Telemetry:Otlp:Interval=200ms",
            environment: ("RAFT_Telemetry__Otlp__Headers", "api-key=secret-of-the-collector%2C1"));
        await silo.ReadyAsync();

        await silo.Client.WriteAsync("/api/set", new { key = "x", value = 5 });
        string leader = await silo.LeaderAsync();
        await silo.Client.WriteAsync("/api/control/snapshot", new { node = leader });
        await silo.Client.WriteAsync("/api/control/crash", new { node = leader });
        IReadOnlyList<string?> keys = await collector.NamesAsync(
            "/v1/metrics", [RaftMeter.Name, .. RaftMeter.Instruments.Select(instrument => instrument.Name)]);
        Assert.Equal(["secret-of-the-collector,1"], keys);
        await collector.NamesAsync("/v1/traces", "Microsoft.AspNetCore", RaftActivities.Proposal, RaftActivities.Commit);

        silo.Signal(PosixSignal.SIGTERM);
        Assert.Equal(0, await silo.ExitAsync());
        Assert.DoesNotContain("secret-of-the-collector", silo.Output + silo.Errors, StringComparison.Ordinal);
    }

    [UnixFact]
    public async Task Without_a_collector_the_host_runs_and_stops_all_the_same()
    {
        // The test holds the port and does not listen on it, so every connection is refused.
        using Socket refusing = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        refusing.Bind(new IPEndPoint(IPAddress.Loopback, 0));

        // In the Orleans world a busy machine gives Orleans warnings of its own to write.
        await using TestProcess silo = Programs.StartFree(
            $"--world simulated --Telemetry:Otlp:Endpoint=http://{refusing.LocalEndPoint} --Telemetry:Otlp:Interval=100ms");
        await silo.ReadyAsync();

        silo.Signal(PosixSignal.SIGTERM);

        Assert.Equal(0, await silo.ExitAsync());
        silo.AssertNoErrors();
    }
}
