using System.CommandLine;
using System.Diagnostics;
using System.Text.Json;
using static RaftOrleans.SideBySide.WorkspaceCommands;

namespace RaftOrleans.SideBySide;

/// <summary>The time of exact runs, and the memory of a held group whose clients wait. It fails if a ratio is above its limit.</summary>
internal sealed class ExactTable(Workspace workspace, Child host, HttpClient client)
{
    private const int Rounds = 5, WarmUps = 3, Clients = 64;

    public static Command Create()
    {
        Argument<FileInfo> host = new Argument<FileInfo>("host") { Description = "The program of the silo host." }.AcceptExistingOnly();
        Option<int> minutes = Number("--minutes", "How long the group is held", 10, 1, 600);
        Command command = new("exact", "The time of exact runs, and the memory of a held group.") { host };
        Define(command, [minutes], (parsed, workspace) => WriteAsync(workspace, parsed.GetRequiredValue(host), parsed.GetValue(minutes)));
        return command;
    }

    private static async Task WriteAsync(Workspace workspace, FileInfo program, int minutes)
    {
        int port = workspace.Ports.Next();
        string[] ports = [$"--Orleans:Endpoints:SiloPort={workspace.Ports.Next()}", "--Orleans:Endpoints:GatewayPort=0"];
        string[] command = [program.FullName, "--port", $"{port}", "--node-ports", "off", .. ports];
        Child host = workspace.Start("host", workspace.CreateDirectory("exact"), command);
        while (!File.ReadLines(host.Log).Any(static line => line.StartsWith("ready ", StringComparison.Ordinal)))
        {
            await Task.Delay(host.Exited.IsCompleted ? throw host.Failure("did not start") : 100, workspace.Interruption);
        }

        using HttpClient client = new() { BaseAddress = new Uri($"http://127.0.0.1:{port}/api/") };
        ExactTable table = new(workspace, host, client);
        Markdown.Head($"Exact runs, {Markdown.Rounds(Rounds)}", ["what"], "first", "second", "ratio", "limit");

        // The garbage of the runs would hide a growth.
        await table.HoldAsync(minutes);
        await table.CompareAsync("leader-crash and figure-8, s", BuiltIn("leader-crash"), BuiltIn("figure-8"), limit: 2);
        await table.CompareAsync("500 and 5,000 writes, s", Writes(500), Writes(5_000), limit: 12);
    }

    private static string BuiltIn(string name) => File.ReadAllText(Path.Combine("scenarios", $"{name}.yaml"));

    private static string Writes(int count) =>
        $$"""{ name: writes, exact: true, steps: [{ when: { leader: agreed } }, { set: { key: x, value: 1 }, repeat: {{count}} }] }""";

    private async Task CompareAsync(string what, string first, string second, double limit)
    {
        List<double>[] seconds = [[], []];
        for (int round = 0; round < WarmUps + Rounds; round++)
        {
            seconds[0].Add(await RunAsync(first));
            seconds[1].Add(await RunAsync(second));
        }

        double[] medians = Array.ConvertAll(seconds, static all => all.Skip(WarmUps).Order().ElementAt(Rounds / 2));
        Report(what, medians[0], medians[1], limit);
    }

    private async Task<double> RunAsync(string text)
    {
        long start = Stopwatch.GetTimestamp();
        string last = (await PostAsync("scenario_runs", new { text })).TrimEnd().Split('\n')[^1];
        return JsonElement.Parse(last).TryGetProperty("result", out JsonElement result) && result.GetProperty("held").GetBoolean()
            ? Stopwatch.GetElapsedTime(start).TotalSeconds
            : throw host.Failure($"ran a scenario that does not hold: {last}");
    }

    private async Task HoldAsync(int minutes)
    {
        await PostAsync("world/pause", new { });
        double first = await WaitAsync(TimeSpan.FromMinutes(1));
        Report($"held for 1 and {minutes} min, MB", first, await WaitAsync(TimeSpan.FromMinutes(minutes - 1)), limit: 1.2);
    }

    /// <summary>Each client writes again when its request has timed out.</summary>
    /// <returns>The resident megabytes of the host afterwards.</returns>
    private async Task<double> WaitAsync(TimeSpan time)
    {
        long start = Stopwatch.GetTimestamp();
        await Task.WhenAll(Enumerable.Range(0, Clients).Select(async number =>
        {
            while (Stopwatch.GetElapsedTime(start) < time)
            {
                string answer = await PostAsync("set", new { key = $"k{number}", value = new string('x', 1_000) });
                if (!JsonElement.Parse(answer).TryGetProperty("held", out _))
                {
                    throw host.Failure($"did not name the hold: {answer}");
                }
            }
        }));
        host.Process.Refresh();
        return host.Process.WorkingSet64 / 1e6;
    }

    private async Task<string> PostAsync(string route, object body)
    {
        using HttpResponseMessage response = await client.PostAsJsonAsync(route, body, workspace.Interruption);
        return await response.Content.ReadAsStringAsync(workspace.Interruption);
    }

    private void Report(string what, double first, double second, double limit)
    {
        Markdown.Line(what, Markdown.Figure(first, 2), Markdown.Figure(second, 2), Markdown.Figure(second / first, 2), $"{limit}");
        workspace.HasFailures |= second / first > limit;
    }
}
