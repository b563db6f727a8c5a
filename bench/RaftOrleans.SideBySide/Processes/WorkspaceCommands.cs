using System.CommandLine;

namespace RaftOrleans.SideBySide;

/// <summary>Defines commands that run in a <see cref="Workspace"/>, and options with a range.</summary>
internal static class WorkspaceCommands
{
    private const int Interrupted = 130;

    private static readonly Option<DirectoryInfo> Disk = new Option<DirectoryInfo>("--directory")
    {
        // Unlike /tmp, it is rarely in memory. Unlike a home directory, the user of PostgreSQL can reach it.
        Description = "A directory on the disk to measure.",
        DefaultValueFactory = _ => new DirectoryInfo("/var/tmp"),
        Recursive = true,
    }.AcceptExistingOnly();

    private static readonly Option<DirectoryInfo> Logs = new("--logs")
    {
        Description = "A directory that keeps the logs of all processes.",
        Recursive = true,
    };

    private static readonly Option<int> Port = Number("--port", "The first port of loopback to try", 25_000, 1_024, 60_000);

    /// <summary>Adds the options of the workspace, and runs the command that the arguments name.</summary>
    public static Task<int> InvokeAsync(RootCommand root, string[] args)
    {
        Port.Recursive = true;
        Array.ForEach<Option>([Disk, Logs, Port], root.Add);
        return root.Parse(args).InvokeAsync(new() { ProcessTerminationTimeout = 2 * Janitor.StopTimeout });
    }

    public static void Define(Command command, Option[] options, Func<ParseResult, Workspace, Task> write)
    {
        Array.ForEach(options, command.Add);
        command.SetAction(async (parsed, cancellation) =>
        {
            try
            {
                if (!OperatingSystem.IsLinux())
                {
                    throw new BenchmarkException("This benchmark needs Linux, because it reads processor time and disk writes from /proc.");
                }

                using Workspace workspace = new(parsed.GetRequiredValue(Disk), parsed.GetValue(Logs), parsed.GetValue(Port), cancellation);
                Console.WriteLine($"{workspace.Machine} {Delays.Current}");

                // After Ctrl+C the measurement is abandoned, and the workspace stops its processes.
                await write(parsed, workspace).WaitAsync(cancellation);
                return workspace.HasFailures ? 1 : 0;
            }
            catch (Exception) when (cancellation.IsCancellationRequested)
            {
                return Interrupted;
            }
            catch (Exception error) when (error is BenchmarkException or IOException or UnauthorizedAccessException)
            {
                await Console.Error.WriteLineAsync(error.Message, CancellationToken.None);
                return 1;
            }
        });
    }

    public static Option<string[]> Names(string name, string description, string[] all) =>
        new Option<string[]>(name) { Description = description, DefaultValueFactory = _ => all, AllowMultipleArgumentsPerToken = true }
            .AcceptOnlyFromAmong(all);

    public static Option<T> Number<T>(string name, string description, T usual, double min, double max)
        where T : struct =>
        InRange(new Option<T>(name) { DefaultValueFactory = _ => usual }, description, min, max);

    public static Option<int[]> Numbers(string name, string description, int[] usual, double min, double max) =>
        InRange(new Option<int[]>(name) { DefaultValueFactory = _ => usual, AllowMultipleArgumentsPerToken = true }, description, min, max);

    private static Option<T> InRange<T>(Option<T> option, string description, double min, double max)
    {
        option.Description = $"{description}; {min} to {max}.";
        option.Validators.Add(result =>
        {
            foreach (string text in result.Tokens.Select(static token => token.Value))
            {
                if (!(double.TryParse(text, out double value) && value >= min && value <= max))
                {
                    result.AddError($"{option.Name} is {text}; it must be {min} to {max}.");
                }
            }
        });
        return option;
    }
}
