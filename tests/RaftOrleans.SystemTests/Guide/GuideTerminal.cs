using System.Diagnostics;
using System.Globalization;
using Xunit.Abstractions;

namespace RaftOrleans.SystemTests.Guide;

/// <summary>A reader's shell. It has a network of its own, so the commands keep the ports that the pages name.</summary>
internal sealed class GuideTerminal(ITestOutputHelper transcript) : IAsyncDisposable
{
    private const string End = "the command has ended with ";

    private static readonly TimeSpan Deadline = TestProcess.Deadline * 4;

    private readonly TestProcess _shell = new(["unshare", "--net", "bash"]);

    /// <summary>Puts the programs of this build where a reader has installed or built them.</summary>
    private static string Installation => $$"""
        raft() { command dotnet '{{RepositoryTop.OutputOf("RaftOrleans.Client")}}/raft.dll' "$@"; }
        raft-silo() { command dotnet '{{RepositoryTop.OutputOf("RaftOrleans.Silo")}}/RaftOrleans.Silo.dll' "$@"; }
        unset http_proxy HTTP_PROXY all_proxy ALL_PROXY
        ip link set lo up && mkdir Tickets && cd Tickets && ln -s '{{RepositoryTop.OutputOf("Tickets")}}' out
        """;

    public async Task FollowAsync(IEnumerable<string> pages, string preparation = "")
    {
        await TakeAsync("the installation", new GuideStep($"{Installation}\n{preparation}", ""));
        foreach (string page in pages)
        {
            GuideStep[] steps = [.. GuideStep.In(await File.ReadAllTextAsync(Path.Combine(GuideTests.Folder, page)))];
            Assert.NotEmpty(steps);
            foreach (GuideStep step in steps)
            {
                await TakeAsync(page, step);
            }
        }
    }

    public ValueTask DisposeAsync() => _shell.DisposeAsync();

    private async Task TakeAsync(string page, GuideStep step)
    {
        long start = Stopwatch.GetTimestamp();
        string command = step.Command;
        if (step.IsServer)
        {
            await RunAsync($"{{ {command}\n}} >../server.log 2>&1 &");
            command = "cat ../server.log";
        }

        (int exitCode, string printed) = await RunAsync(command);
        while (step.Settles && !step.Accepts(exitCode, printed) && Stopwatch.GetElapsedTime(start) < Deadline)
        {
            await Task.Delay(500);
            (exitCode, printed) = await RunAsync(command);
        }

        transcript.WriteLine($"$ {step.Command} ({Stopwatch.GetElapsedTime(start).TotalSeconds:0.0} s){printed}");
        if (!step.Accepts(exitCode, printed))
        {
            transcript.WriteLine((await RunAsync("tail -n 40 ../*.log")).Printed);
            Assert.Fail($"{page}: '{step.Command}' ended with {exitCode} and printed{printed}\nbut the page shows\n{step.Shown}");
        }
    }

    private async Task<(int ExitCode, string Printed)> RunAsync(string command)
    {
        int before = _shell.Output.Length;
        await _shell.TypeAsync($"{{ {command}\n}} </dev/null 2>&1; printf '\\n{End}%s\\n' $?\n");
        string end = await _shell.LineAsync(End, Deadline);
        return (int.Parse(end[End.Length..], CultureInfo.InvariantCulture), _shell.Output[before..^end.Length]);
    }
}
