using System.CommandLine;
using static RaftOrleans.SideBySide.WorkspaceCommands;

namespace RaftOrleans.SideBySide;

/// <summary>The commands that measure the host of the laboratory over HTTP.</summary>
internal static class HostCommands
{
    public static Command[] Create()
    {
        Option<int> groups = Number("--groups", "The number of groups", 10_000, 4, 99_999);
        Option<double> minutes = Number("--minutes", "The time in which rounds begin", 60.0, 0.01, 1_440);
        return
        [
            OnHosts("http", "Requests a second of the host, beside a minimal API.", [],
                static (_, workspace, program) => HttpTable.WriteAsync(Console.Out, workspace, program)),
            OnHosts("groups", "What many groups cost in one host.", [groups],
                (parsed, workspace, program) => GroupsTable.WriteAsync(Console.Out, workspace, program, parsed.GetValue(groups))),
            OnHosts("losses", "Three hosts with many groups, which are killed and restarted in turn.", [groups, minutes],
                (parsed, workspace, program) => SiloLossTable.WriteAsync(
                    Console.Out, workspace, program, parsed.GetValue(groups), TimeSpan.FromMinutes(parsed.GetValue(minutes)))),
        ];
    }

    private static Command OnHosts(string name, string description, Option[] own, Func<ParseResult, Workspace, string, Task> write)
    {
        Argument<FileInfo> program = new Argument<FileInfo>("host") { Description = "The published program RaftOrleans.Silo." }.AcceptExistingOnly();
        Command command = new(name, description) { program };
        Define(command, own, (parsed, workspace) => write(parsed, workspace, parsed.GetRequiredValue(program).FullName));
        return command;
    }
}
