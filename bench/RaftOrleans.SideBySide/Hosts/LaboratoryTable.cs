using System.CommandLine;
using System.Diagnostics;
using static RaftOrleans.SideBySide.WorkspaceCommands;

namespace RaftOrleans.SideBySide;

/// <summary>The time of the laboratory's interfaces, each with a small input and one that is ten times as large.</summary>
internal sealed class LaboratoryTable(ProcessSet processes, HostProcess host, FileInfo console, int rounds)
{
    private const int Writes = 1_000;
    private const int Runs = 100;

    public static Command Create()
    {
        Argument<FileInfo> host = new Argument<FileInfo>("host") { Description = "The program of the silo host." }.AcceptExistingOnly();
        Argument<FileInfo> console = new Argument<FileInfo>("console") { Description = "The program raft." }.AcceptExistingOnly();
        Option<int> rounds = Number("--rounds", "Rounds for each range", 3, 1, 99);
        Command command = new("laboratory", "The time of the REST API, of a script of the console, and of raft judge.") { host, console };
        Define(command, [rounds], (parsed, workspace) =>
            WriteAsync(workspace, parsed.GetRequiredValue(host), parsed.GetRequiredValue(console), parsed.GetValue(rounds)));
        return command;
    }

    private static async Task WriteAsync(Workspace workspace, FileInfo program, FileInfo console, int rounds)
    {
        using ProcessSet processes = new(workspace, "laboratory");
        using HostProcess host = new(processes, "host", program.FullName);
        await host.StartAsync();
        await host.CreateGroupsAsync(1);
        LaboratoryTable table = new(processes, host, console, rounds);
        await table.CallAsync(10 * Writes);

        Markdown.Head($"The laboratory, seconds of {rounds} runs", ["what"], "small", "ten times as large");
        await table.MeasureAsync($"{Writes:N0} calls of `/api/set` in turn", Writes, table.CallAsync);
        await table.MeasureAsync("the same as a script of the console", Writes, table.RunScriptAsync);
        await table.MeasureAsync($"`raft judge FlexibleQuorums.cs --runs {Runs}`", Runs, table.JudgeAsync);
    }

    private async Task MeasureAsync(string what, int small, Func<int, Task> work) =>
        Markdown.Line(what, await TimeAsync(() => work(small)), await TimeAsync(() => work(10 * small)));

    private async Task<string> TimeAsync(Func<Task> work)
    {
        List<double> seconds = [];
        while (seconds.Count < rounds)
        {
            long start = Stopwatch.GetTimestamp();
            await work();
            seconds.Add(Stopwatch.GetElapsedTime(start).TotalSeconds);
        }

        return $"{Markdown.Figure(seconds.Min(), 1)}–{Markdown.Figure(seconds.Max(), 1)}";
    }

    private async Task CallAsync(int writes)
    {
        for (int value = 0; value < writes; value++)
        {
            await host.SetAsync(0, value);
        }
    }

    private Task RunScriptAsync(int writes) => RunConsoleAsync(
        ["--server", $"{host.Http.BaseAddress}", "--group", HostProcess.GroupName(0)],
        string.Concat(Enumerable.Range(0, writes).Select(static value => $"set x {value}\n")));

    private Task JudgeAsync(int runs) =>
        RunConsoleAsync(["judge", Path.GetFullPath("samples/Variants/FlexibleQuorums.cs"), "--runs", $"{runs}"], input: "");

    private async Task RunConsoleAsync(string[] arguments, string input)
    {
        Child child = processes.Workspace.Start("raft", processes.Home, [console.FullName, .. arguments]);
        await child.Process.StandardInput.WriteAsync(input);
        child.Process.StandardInput.Close();
        await child.Exited.WaitAsync(processes.Workspace.Interruption);
        if (child.Process.ExitCode != 0)
        {
            throw child.Failure($"has exited with {child.Process.ExitCode}");
        }
    }
}
