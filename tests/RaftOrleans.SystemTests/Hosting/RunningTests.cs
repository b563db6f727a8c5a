using System.Net;
using System.Net.Http.Headers;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;

namespace RaftOrleans.SystemTests;

/// <summary>The host as its users see it: a process that gets ready, serves, and stops when it is told to.</summary>
[Tier(Tier.Long)]
public sealed class RunningTests
{
    [UnixFact]
    [Tier(Tier.Gate)]
    public async Task It_gets_ready_with_one_line_serves_and_stops_on_SIGTERM()
    {
        await using TestProcess silo = Programs.StartFree();
        string address = await silo.ReadyAsync();

        JsonElement status = await silo.GetAsync("/api/status");
        string leader = await silo.LeaderAsync();
        await silo.Client.WriteAsync("/api/set", new { key = "x", value = 5 });
        JsonElement get = await silo.Client.ReadAsync("/api/get/x");
        silo.Signal(PosixSignal.SIGTERM);

        Assert.Equal(0, await silo.ExitAsync());
        Assert.Matches(@"^http://127\.0\.0\.1:\d+$", address);
        Assert.Equal(3, status.GetProperty("cluster_size").GetInt32());
        Assert.Matches("^n[123]$", leader);
        Assert.Equal(5, get.GetProperty("value").GetInt32());
        Assert.Equal(1, silo.Output.Split('\n').Count(line => line.StartsWith("ready ", StringComparison.Ordinal)));

        // Only events follow it, each with its time.
        Assert.Matches(@"\nready \S+(\n\d\d:\d\d:\d\d\.\d{3}  .+)*$", silo.Output);
        silo.AssertNoErrors();
    }

    [UnixFact]
    public async Task Providers_on_Raft_can_be_named_in_its_settings()
    {
        string data = Directory.CreateTempSubdirectory("silo-providers-").FullName;
        const string providers = "--Orleans:GrainStorage:Default:ProviderType=Raft --Orleans:Reminders:ProviderType=Raft"
            + " --Orleans:GrainDirectory:Default:ProviderType=Raft";
        await using (TestProcess silo = Programs.StartFree($"--data {data} {providers}"))
        {
            await silo.ReadyAsync();

            JsonElement groups = await silo.GetAsync("/api/groups");

            Assert.Contains("orleans-reminders", groups.GetRawText(), StringComparison.Ordinal);
            silo.AssertNoErrors();
        }

        Directory.Delete(data, recursive: true);
    }

    [UnixFact]
    public async Task Before_it_is_ready_it_says_what_runs_where_and_what_to_type()
    {
        await using TestProcess silo = Programs.StartSimulated("--seed 42");
        string address = await silo.ReadyAsync();

        Assert.Contains("World:    simulated, seed 42 (as the settings say)", silo.Output, StringComparison.Ordinal);
        Assert.Matches(@"Group: +default: n1 http://127\.0\.0\.1:\d+, n2 http://127\.0\.0\.1:\d+, n3 http://127\.0\.0\.1:\d+", silo.Output);
        Assert.Contains("are lost when the host stops", silo.Output, StringComparison.Ordinal);
        Assert.Contains($"{address}/docs", silo.Output, StringComparison.Ordinal);
        Assert.Contains($"dotnet run --project src/RaftOrleans.Client -- demo --server {address}", silo.Output, StringComparison.Ordinal);
        Assert.Equal(42, (await silo.GetAsync("/api/world")).GetProperty("seed").GetInt64());
    }

    [UnixFact]
    public async Task Ctrl_C_stops_it_although_an_event_stream_hangs_on_it()
    {
        await using TestProcess silo = Programs.StartSimulated();
        await silo.ReadyAsync();
        using HttpResponseMessage response = await silo.Client.GetAsync("/api/events", HttpCompletionOption.ResponseHeadersRead);
        using StreamReader stream = new(await response.Content.ReadAsStreamAsync());
        Assert.Equal("retry: 1000", await stream.ReadLineAsync());

        silo.Signal(PosixSignal.SIGINT);

        // A host that waited for the stream would abort it at the shutdown timeout, and the read would fail.
        Assert.Null(await Record.ExceptionAsync(() => stream.ReadToEndAsync().WaitAsync(TestProcess.Deadline)));
        Assert.Equal(0, await silo.ExitAsync());
    }

    [UnixFact]
    public async Task A_body_that_does_not_come_to_its_end_is_answered_and_leaves_nothing_in_the_log()
    {
        await using TestProcess silo = Programs.StartSimulated("--Http:RequestTimeout=1s");
        Uri address = new(await silo.ReadyAsync());
        using TcpClient client = new();
        await client.ConnectAsync(address.Host, address.Port);
        await using NetworkStream stream = client.GetStream();
        await stream.WriteAsync(Encoding.ASCII.GetBytes(
            $"POST /api/set HTTP/1.1\r\nHost: {address.Authority}\r\n"
            + "Content-Type: application/json\r\nContent-Length: 50\r\n\r\n{\"key\""));
        using StreamReader reader = new(stream);

        Assert.StartsWith("HTTP/1.1 504", await reader.ReadLineAsync().WaitAsync(TestProcess.Deadline), StringComparison.Ordinal);

        client.Close();
        silo.Signal(PosixSignal.SIGTERM);
        Assert.Equal(0, await silo.ExitAsync());
        silo.AssertNoErrors();
    }

    [UnixFact]
    public async Task It_can_be_stopped_while_it_still_waits_for_a_leader()
    {
        await using TestProcess silo = Programs.StartSimulated("--Raft:ElectionTimeoutMin=10m --Raft:ElectionTimeoutMax=20m");
        await silo.LineAsync("Stop:");

        silo.Signal(PosixSignal.SIGTERM);

        Assert.Equal(0, await silo.ExitAsync());
        Assert.DoesNotContain("ready", silo.Output, StringComparison.Ordinal);
    }

    [UnixFact]
    public async Task Every_node_has_a_port_that_speaks_for_it()
    {
        await using TestProcess silo = Programs.StartSimulated(
            file: """{"Groups": [{"Name": "a", "Nodes": 2}, {"Name": "b", "Nodes": 1}]}""");
        await silo.ReadyAsync();

        List<string> urls = [.. silo.Output.Split('\n')
            .Where(line => line.StartsWith("Group:", StringComparison.Ordinal))
            .SelectMany(line => line.Split(' ').Where(word => word.StartsWith("http://", StringComparison.Ordinal)))
            .Select(word => word.TrimEnd(','))];
        List<string?> nodes = [];
        foreach (string url in urls)
        {
            nodes.Add((await silo.GetAsync(url + "/health")).GetProperty("node_id").GetString());
        }

        Assert.Equal(["n1", "n2", "n1"], nodes);
        JsonElement groups = (await silo.GetAsync("/api/groups")).GetProperty("groups");
        Assert.Equal(["a", "b"], groups.EnumerateArray().Select(group => group.GetProperty("name").GetString()));
    }

    [UnixFact]
    public async Task Environment_variables_override_the_file_and_the_command_line_overrides_both()
    {
        await using TestProcess silo = Programs.StartHost(
            "--world simulated --port 0 --Groups:0:Name=line --NodePorts=off",
            """{"Http": {"Port": 1}, "NodePorts": 1, "Groups": [{"Name": "file", "Nodes": 1}], "Seed": 1}""",
            ("RAFT_Groups__0__Nodes", "5"),
            ("RAFT_Groups__0__Name", "environment"),
            ("RAFT_SEED", "2"),
            ("RAFT_SERVER", "http://of.another.program"));
        await silo.ReadyAsync();

        JsonElement group = Assert.Single((await silo.GetAsync("/api/groups")).GetProperty("groups").EnumerateArray());
        Assert.Equal("line", group.GetProperty("name").GetString());
        Assert.Equal(5, group.GetProperty("nodes").GetInt32());
        Assert.Contains("5 nodes, without ports of their own", silo.Output, StringComparison.Ordinal);
    }

    [PythonFact]
    public async Task A_program_of_the_user_can_be_the_node()
    {
        await using TestProcess silo = Programs.StartSimulated(file: JsonSerializer.Serialize(new { Node = string.Join(' ', Python.Own("raft.py")) }));
        await silo.ReadyAsync();

        HttpResponseMessage answer = await silo.Client.PostAsJsonAsync("/api/set", new { key = "x", value = 1 });

        Assert.True(answer.IsSuccessStatusCode, await answer.Content.ReadAsStringAsync());
        Assert.Equal(1, (await silo.GetAsync("/api/get?key=x")).GetProperty("value").GetInt32());
    }

    [UnixFact]
    public async Task Without_any_file_here_the_one_beside_the_program_counts()
    {
        await using TestProcess silo = Programs.StartSimulated(file: null);
        await silo.ReadyAsync();

        Assert.Contains($"Settings: {Path.Combine(RepositoryTop.OutputOf("RaftOrleans.Silo"), "silo.json")}", silo.Output, StringComparison.Ordinal);
    }

    [UnixFact]
    public async Task On_another_address_every_request_needs_the_token()
    {
        const string token = "correct-horse-battery";
        await using TestProcess silo = Programs.StartSimulated($"--Http:Address 0.0.0.0 --Http:Token={token}");
        string address = await silo.ReadyAsync();

        HttpResponseMessage without = await silo.Client.GetAsync("/api/status");
        silo.Client.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", token);
        HttpResponseMessage with = await silo.Client.GetAsync("/api/status");

        Assert.StartsWith("http://127.0.0.1:", address, StringComparison.Ordinal);
        Assert.Equal(HttpStatusCode.Unauthorized, without.StatusCode);
        Assert.Equal(HttpStatusCode.OK, with.StatusCode);
        Assert.DoesNotContain(token, silo.Output + silo.Errors, StringComparison.Ordinal);
    }

    [UnixFact]
    public async Task In_the_Orleans_world_every_node_is_on_the_silo_and_a_crash_loses_nothing()
    {
        await using TestProcess silo = Programs.StartFree("--world orleans --Orleans:Name=here");
        await silo.ReadyAsync();

        await silo.Client.WriteAsync("/api/set", new { key = "x", value = 5 });
        await silo.Client.WriteAsync("/api/control/crash", new { node = await silo.LeaderAsync() });
        JsonElement get = await silo.Client.ReadAsync("/api/get/x");
        JsonElement status = await silo.GetAsync("/api/status");
        silo.Signal(PosixSignal.SIGTERM);

        Assert.Equal(0, await silo.ExitAsync());
        Assert.Equal(5, get.GetProperty("value").GetInt32());
        Assert.All(status.GetProperty("nodes").EnumerateArray(), node => Assert.Equal("here", node.GetProperty("silo").GetString()));
        Assert.Contains("World:    Orleans, one silo, cluster 'raft'", silo.Output, StringComparison.Ordinal);
        silo.AssertNoErrors();
    }

    [Fact]
    public async Task In_the_Orleans_world_a_measurement_has_the_cost_of_a_bare_call_beside_it()
    {
        await using TestProcess silo = Programs.StartFree("--world orleans");
        await silo.ReadyAsync();

        HttpResponseMessage response = await silo.Client.PostAsJsonAsync("/api/bench", new { callers = new[] { 4 }, seconds = 0.2 });
        JsonElement row = (await response.Content.ReadFromJsonAsync<JsonElement>()).GetProperty("rows")[0];

        Assert.True(row.GetProperty("writes").GetInt64() > 0);
        Assert.True(row.GetProperty("grain_calls_per_second").GetDouble() > 0);
        Assert.True(row.GetProperty("ratio").GetDouble() > 0);
    }

    [Fact]
    public async Task All_wrong_settings_are_said_at_once()
    {
        await using TestProcess silo = Programs.StartHost(
            "--port eighty", """{"Raft": {"ElectonTimeoutMin": "1s", "HeartbeatInterval": "50"}}""", ("RAFT_World", "Mars"));

        Assert.Equal(2, await silo.ExitAsync());
        Assert.Equal(
            [
                "error: RAFT_World: World is 'Mars'; it must be Auto, Orleans or Simulated.",
                "error: --port is 'eighty'; it must be a number, 0 to 65535.",
                "error: silo.json: Raft:HeartbeatInterval is '50'; "
                + "it must be a number with a unit (us, ms, s, m, h, d), like 150ms, or hh:mm:ss.fff.",
                "error: silo.json: Raft:ElectonTimeoutMin is not a setting.",
                "  hint: Did you mean Raft:ElectionTimeoutMin?",
            ],
            silo.Errors.Split('\n'));
    }

    [Fact]
    public async Task A_silo_tells_a_crash_and_the_election_and_lets_the_group_sleep()
    {
        await using TestProcess silo = Programs.StartFree("--Raft:SleepAfter=1s");
        await silo.ReadyAsync();
        await ToldAsync(" is the leader in term ");
        await silo.UntilAsync(
            async () => (await silo.GetAsync("/api/status")).GetProperty("nodes").EnumerateArray().All(node => node.GetProperty("is_asleep").GetBoolean()),
            "the group sleeps");

        string old = await silo.LeaderAsync();
        (await silo.Client.PostAsJsonAsync("/api/control/crash", new { node = old })).EnsureSuccessStatusCode();

        await ToldAsync($"{old} crashed");
        await ToldAsync($"{await silo.LeaderAsync()} is the leader in term ");

        Task ToldAsync(string text) => silo.UntilAsync(() => silo.Output.Contains(text, StringComparison.Ordinal), $"it tells '{text}'");
    }
}
