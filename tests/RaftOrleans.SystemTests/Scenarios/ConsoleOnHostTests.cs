using System.Net.Http.Headers;
using System.Runtime.InteropServices;
using System.Text.Json;
using RaftOrleans.Verification;

namespace RaftOrleans.SystemTests;

/// <summary>Scenarios from the real console on real hosts, each a process of its own.</summary>
[Collection(nameof(Alone))]
[Tier(Tier.Long)]
public sealed class ConsoleOnHostTests : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("scenario-test-").FullName;

    [UnixFact]
    public async Task A_scenario_holds_and_neither_an_interrupt_nor_a_killed_console_leaves_a_group()
    {
        int gateway = TestPorts.Take(1)[0];
        await using TestProcess host = Programs.StartHost($"--port 0 --node-ports off --Orleans:Endpoints:SiloPort=0 --Orleans:Endpoints:GatewayPort={gateway}");
        string address = await host.ReadyAsync();
        string output = await RunAsync($"scenario run leader-crash --server {address} --keep --json", exitCode: 0);
        string[] lasting = ["default", JsonElement.Parse(output).GetProperty("kept_group").GetString()!];

        foreach (string way in (string[])[$"--server {address}", $"--gateway 127.0.0.1:{gateway}"])
        {
            await using TestProcess interrupted = await StartUntilCrashAsync($"{way} --keep");
            Assert.Contains($"{address}/?view=cluster&group={(await GroupsAsync(host)).Except(lasting).Single()}", interrupted.Output, StringComparison.Ordinal);
            interrupted.Signal(PosixSignal.SIGINT);
            Assert.Equal(1, await interrupted.ExitAsync());
            Assert.Equal(lasting, await GroupsAsync(host));

            await using TestProcess killed = await StartUntilCrashAsync(way);
            await killed.KillAsync();
            await host.UntilAsync(async () => (await GroupsAsync(host)).SequenceEqual(lasting), "the group of the killed console is deleted");
        }

        Assert.DoesNotContain("Crashed", await host.Client.GetStringAsync("/api/events?follow=false"), StringComparison.OrdinalIgnoreCase);
    }

    [UnixFact]
    public async Task A_host_that_is_killed_during_a_run_deletes_the_group_after_its_restart()
    {
        await using (TestProcess killed = Programs.StartFree($"--data {_directory}"))
        {
            await using TestProcess console = await StartUntilCrashAsync($"--server {await killed.ReadyAsync()}");
            await killed.KillAsync();
            await console.TypeAsync("\n");
            Assert.Equal(3, await console.ExitAsync());
        }

        await using TestProcess host = Programs.StartFree($"--data {_directory} --Raft:AllowFaults=false");
        string address = await host.ReadyAsync();

        await using TestProcess refused = Programs.StartConsole($"scenario run leader-crash --server {address}");
        Assert.Equal(1, await refused.ExitAsync());
        Assert.Contains("Raft:AllowFaults=true", refused.Errors, StringComparison.Ordinal);
        await host.UntilAsync(async () => await GroupsAsync(host) is ["default"], "the group of the run is deleted");
    }

    [UnixFact]
    [Tier(Tier.Gate)]
    public async Task A_host_that_stalls_in_each_run_gives_no_verdict()
    {
        const string token = "a-token-of-some-length";
        string file = Path.Combine(_directory, "steady.yaml");
        await File.WriteAllTextAsync(file, """
            name: steady
            title: Writes never pause
            lesson: Nothing fails.
            workload: { clients: 1, reads: 0 }
            steps:
              - when: { acknowledged: { atLeast: 1 } }
                mark: start
                say: ready
              - { when: { process: { of: n3, is: crashed } }, within: 1m }
              - expect: { gap: { since: start, atMost: 300ms } }
            expect: [{ safety: holds }]
            """);
        await using TestProcess host = Programs.StartFree($"--Http:Token={token}");
        string address = await host.ReadyAsync();
        string command = $"scenario run {file} --server {address}";
        Assert.Empty(await RunAsync(command, exitCode: 1));

        await using TestProcess console = Programs.StartConsole($"{command} --token {token} --verbose");
        host.Client.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", token);
        string group = (await console.LineAsync("watch it at ")).Split("group=")[1];
        for (int run = 0; run < 3; run++)
        {
            await console.LineAsync("             ready");

            // The delay is the stall.
            host.Freeze(true);
            await Task.Delay(TimeSpan.FromMilliseconds(600));
            host.Freeze(false);

            // The scenario waits for this crash.
            using HttpResponseMessage signal = await host.Client.PostAsJsonAsync($"/api/groups/{group}/control/crash", new { node = "n3" });
        }

        Assert.Equal(4, await console.ExitAsync());
        Assert.Contains("steady has no verdict.\n  cause: The machine stalled for", console.Errors, StringComparison.Ordinal);
        Assert.DoesNotContain("does not hold", console.Output, StringComparison.Ordinal);
    }

    [UnixFact]
    public async Task On_three_silos_the_report_has_the_steps_of_all_nodes()
    {
        await using SiloCluster cluster = await SiloCluster.StartAsync(ClusterSettingsText.OnFiles(Path.Combine(_directory, "shared")), _directory);

        await RunAsync($"scenario run no-quorum --seed 1 --server {cluster.Addresses[1]} --report {_directory}", exitCode: 0);

        using StreamReader text = new(Path.Combine(_directory, "no-quorum-1.trace.ndjson"));
        IReadOnlyList<TraceStep> trace = TraceReader.Read(text);
        TraceStep[] arrivals = [.. trace.Where(static step => step.Event == TraceEvents.Recv)];
        Assert.Empty(TraceChecker.Check(trace));
        Assert.Equal(5, arrivals.DistinctBy(static step => step.Node).Count());
        Assert.All(arrivals, static step => Assert.NotNull(step.Message!.Id));
    }

    [UnixFact]
    public async Task An_exact_run_holds_on_three_silos_and_has_no_verdict_if_one_is_killed()
    {
        string shared = Path.Combine(_directory, "shared");
        await using SiloCluster cluster = await SiloCluster.StartAsync(ClusterSettingsText.OnFiles(shared), _directory);
        string command = $"scenario run figure-8 --server {cluster.Addresses[0]}";
        await RunAsync($"{command} --report {_directory}", exitCode: 0);

        await using TestProcess console = Programs.StartConsole($"{command} --step");
        await console.LineAsync("stop 1 of ");
        await cluster.KillAsync(2);
        await console.TypeAsync("\n");

        Assert.True(await console.ExitAsync() == 4, console.Errors);
    }

    [UnixFact]
    public async Task A_backup_names_a_held_group_and_ignores_that_of_an_exact_run()
    {
        string ports = $"--port 0 --node-ports off --Orleans:Endpoints:SiloPort=0 --Orleans:Endpoints:GatewayPort={TestPorts.Take(1)[0]}";
        await using TestProcess host = Programs.StartHost($"{ports} --data {Path.Combine(_directory, "data")}");
        string server = $"--server {await host.ReadyAsync()}";
        string backup = $"backup save {Path.Combine(_directory, "backup")} {server}";
        await using TestProcess exact = Programs.StartConsole($"scenario run figure-8 --step {server}");
        await exact.LineAsync("stop 1 of ");
        await RunAsync($"pause-world {server}", exitCode: 0);

        await using TestProcess refused = Programs.StartConsole(backup);
        Assert.Equal(1, await refused.ExitAsync());
        Assert.Contains("'default' is held", refused.Errors, StringComparison.Ordinal);

        await RunAsync($"resume-world {server}", exitCode: 0);
        await RunAsync($"scenario run figure-7 --keep {server}", exitCode: 0);
        Assert.Contains("saved 2 groups", await RunAsync(backup, exitCode: 0), StringComparison.Ordinal);

        // A restore ends a hold.
        await RunAsync($"pause-world {server}", exitCode: 0);
        await RunAsync($"backup restore {Path.Combine(_directory, "backup")} --replace {server}", exitCode: 0);
    }

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    private static async Task<string> RunAsync(string arguments, int exitCode)
    {
        await using TestProcess console = Programs.StartConsole(arguments);
        Assert.True(await console.ExitAsync("the end of the console") == exitCode, $"{console.Output}\n{console.Errors}");
        return console.Output;
    }

    /// <summary>Starts <c>leader-crash</c>, and leaves it at the stop after the crash.</summary>
    private static async Task<TestProcess> StartUntilCrashAsync(string options)
    {
        TestProcess console = Programs.StartConsole($"scenario run leader-crash --step {options}");
        await console.TypeAsync("\n");
        await console.LineAsync("stop 2 of ");
        return console;
    }

    private static async Task<string[]> GroupsAsync(TestProcess host) =>
        [.. (await host.GetAsync("/api/groups")).GetProperty("groups").EnumerateArray().Select(static group => group.GetProperty("name").GetString()!)];
}
