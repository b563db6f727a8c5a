using System.Net;
using System.Net.Sockets;

namespace RaftOrleans.Silo.Tests;

/// <summary>Starts that cannot be: the exit code, and one or two lines that say what to do.</summary>
public sealed class RefusalTests
{
    [Fact]
    public async Task Malformed_JSON_is_said_with_its_line_and_column()
    {
        SiloRun silo = await SiloRun.RunAsync(file: "{\n  \"Http\": { \"Port\": 80x }\n}");

        Assert.Equal(2, silo.ExitCode);
        Assert.Contains("silo.json, line 2, column 23: this is not JSON.", silo.Errors, StringComparison.Ordinal);
        AssertShort(silo);
    }

    [Fact]
    public async Task A_missing_file_is_said()
    {
        SiloRun silo = await SiloRun.RunAsync("--config nothing.json");

        Assert.Equal(2, silo.ExitCode);
        Assert.Contains("nothing.json.\n  hint: Check the value of --config.", silo.Errors, StringComparison.Ordinal);
        AssertShort(silo);
    }

    [Theory]
    [InlineData("--prot 80", "'--prot'.\n  hint: Did you mean --port?")]
    [InlineData("start", "'start'")]
    [InlineData("--world simulated --data d", "hint: Leave out --data")]
    [InlineData("--port", "--port")]
    [InlineData("--Http:Port", "--Http:Port has no value.\n  hint: Give it as --Http:Port=value")]
    [InlineData("--Http:Prot=80", "--Http:Prot is not a setting.\n  hint: Did you mean Http:Port?")]
    public async Task Wrong_usage_is_said_and_what_was_meant(string arguments, string error)
    {
        SiloRun silo = await SiloRun.RunAsync(arguments);

        Assert.Equal(2, silo.ExitCode);
        Assert.Contains(error, silo.Errors, StringComparison.Ordinal);
        Assert.Empty(silo.Output);
        AssertShort(silo);
    }

    [Fact]
    public async Task A_port_in_use_is_named_with_the_way_to_choose_another()
    {
        using Socket taken = Listen(out int port);
        SiloRun silo = await SiloRun.RunAsync($"--world simulated --port {port} --node-ports off");

        Assert.Equal(4, silo.ExitCode);
        Assert.Equal(
            $"error: 127.0.0.1:{port} (the API) is in use.\n  hint: Choose another port with --port (0 picks a free one).", silo.Errors);
    }

    [Fact]
    [Tier(Tier.Gate)]
    public async Task A_port_that_is_taken_during_the_start_is_named()
    {
        int port = TestPorts.Take(1)[0];
        SiloRun silo = await SiloRun.RunAsync(
            $"--port {port} --node-ports off --Orleans:Endpoints:SiloPort={port} --Orleans:Endpoints:GatewayPort=0");

        Assert.Equal(4, silo.ExitCode);
        Assert.Matches($@"^error: .*127\.0\.0\.1:{port}.*\n  hint: ", silo.Errors);
    }

    [Fact]
    public async Task All_ports_in_use_are_named()
    {
        using Socket taken = Listen(out int port);
        SiloRun silo = await SiloRun.RunAsync($"--world simulated --port 0 --node-ports {port} --Groups:0:Nodes=1");

        Assert.Equal(4, silo.ExitCode);
        Assert.Equal(
            $"error: 127.0.0.1:{port} (node default/n1) is in use.\n"
            + "  hint: Choose other ports with --node-ports, or disable them with --node-ports off.",
            silo.Errors);
    }

    [Fact]
    public async Task A_silo_port_in_use_is_named_as_well()
    {
        using Socket silo = Listen(out int siloPort);
        using Socket gateway = Listen(out int gatewayPort);
        SiloRun process = await SiloRun.RunAsync(
            $"--port 0 --node-ports 0 --Orleans:Endpoints:SiloPort={siloPort} --Orleans:Endpoints:GatewayPort={gatewayPort}");

        Assert.Equal(4, process.ExitCode);
        Assert.Equal(
            [
                $"error: 127.0.0.1:{siloPort} (the silo, for other silos) is in use.",
                "  hint: Choose another port with --Orleans:Endpoints:SiloPort (0 picks a free one).",
                $"error: 127.0.0.1:{gatewayPort} (the silo's gateway, for clients) is in use.",
                "  hint: Choose another port with --Orleans:Endpoints:GatewayPort (0 disables the gateway).",
            ],
            process.Errors.Split('\n'));
    }

    [Theory]
    [InlineData(
        "--Storage:Provider=Grain:nothing",
        "Storage:Provider is 'Grain:nothing', but there is no Orleans:GrainStorage:nothing; it must be Memory")]
    [InlineData("--Orleans:Endpoints:SiloPort=x", "Orleans:Endpoints:SiloPort is 'x'; it must be 0 to 65535, 0 for a free one")]
    public async Task Wrong_settings_of_the_Orleans_world_are_wrong_settings(string argument, string error)
    {
        SiloRun process = await SiloRun.RunAsync($"--port 0 --node-ports 0 --world orleans {argument}");

        Assert.Equal(2, process.ExitCode);
        Assert.Contains(error, process.Errors, StringComparison.Ordinal);
        AssertShort(process);
    }

    [Fact]
    public async Task Help_and_version_are_no_failures()
    {
        SiloRun help = await SiloRun.RunAsync("--help");
        SiloRun version = await SiloRun.RunAsync("--version");

        Assert.Equal(0, help.ExitCode);
        Assert.Equal(0, version.ExitCode);
        string[] options =
            ["--config", "--world", "--port", "--node-ports", "--data", "--seed", "--Section:Key=value", "RAFT_Section__Key"];
        foreach (string option in options)
        {
            Assert.Contains(option, help.Output, StringComparison.Ordinal);
        }

        Assert.Matches(@"^\d+\.\d+\.\d+", version.Output);
    }

    private static void AssertShort(SiloRun silo)
    {
        Assert.InRange(silo.Errors.Split('\n').Length, 1, 2);
        Assert.DoesNotContain("   at ", silo.Errors, StringComparison.Ordinal);
    }

    private static Socket Listen(out int port)
    {
        Socket socket = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        socket.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        socket.Listen();
        port = ((IPEndPoint)socket.LocalEndPoint!).Port;
        return socket;
    }
}
