using System.CommandLine;

namespace RaftOrleans.SideBySide;

/// <summary>The commands and their options. Tables go to standard output, progress to standard error.</summary>
internal static class CommandLine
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

    public static Task<int> RunAsync(string[] args)
    {
        Port.Recursive = true;
        RootCommand root = new("Measures three silo processes beside PostgreSQL, Redis, etcd and the floor of the machine.")
        {
            Disk, Logs, Port, Failover(), Growth(), Snapshot(),
        };
        AddCalls(root);
        return root.Parse(args).InvokeAsync(new() { ProcessTerminationTimeout = 2 * Janitor.StopTimeout });
    }

    private static void AddCalls(Command command)
    {
        Option<string[]> systems = Names("--systems", "The systems to measure.", [.. Catalog.Storages, .. Catalog.Groups]);
        Option<string[]> rows = Names("--rows", "The rows to measure.", [.. Row.All.Select(static row => row.Name), IdleTable.RowName]);
        Option<double> seconds = Number("--seconds", "The length of a round", 3.0, 0.1, 600);
        Option<int> rounds = Number("--rounds", "Rounds for each median", 3, 1, 99);
        Option<double> warmUp = Number("--warm-up", "The maximum seconds that each system gets to compile its code", 60.0, 0, 600);
        Option<double> idle = Number("--idle-seconds", "The length of a round of the row 'idle'", 10.0, 1, 600);
        Define(command, [systems, rows, seconds, rounds, warmUp, idle], (parsed, workspace) => new CallsTable(
            workspace,
            parsed.GetRequiredValue(systems),
            parsed.GetRequiredValue(rows),
            new Timing(parsed.GetValue(seconds), parsed.GetValue(rounds), parsed.GetValue(warmUp), parsed.GetValue(idle))).WriteAsync());
    }

    private static void Define(Command command, Option[] options, Func<ParseResult, Workspace, Task> write)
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
                Console.WriteLine(workspace.Machine);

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
                await Console.Error.WriteLineAsync(error.Message);
                return 1;
            }
        });
    }

    private static Command Failover()
    {
        Command command = new("failover", "The first write after kill -9 of the leader: a typed group beside etcd.");
        Option<string[]> systems = Names("--systems", "The systems to measure.", [Catalog.Typed, Catalog.Etcd]);
        Option<int> rounds = Number("--rounds", "Kills for each system, each in a new cluster", 7, 1, 99);
        Option<double> warmUp = Number("--warm-up", "Seconds of writes before the kill", 5.0, 0, 600);
        Option<double> seconds = Number("--seconds", "Seconds of writes after the kill", 5.0, 1, 600);
        Option<int> timeout = Number("--election-timeout", "The shortest election timeout of both systems, in ms", 500, 50, 10_000);
        Define(command, [systems, rounds, warmUp, seconds, timeout], (parsed, workspace) =>
            new FailoverTable(workspace, parsed.GetValue(timeout), parsed.GetValue(warmUp), parsed.GetValue(seconds))
                .WriteAsync(parsed.GetRequiredValue(systems), parsed.GetValue(rounds)));
        return command;
    }

    private static Command Growth()
    {
        Command command = new("growth", "The latency of a write and the memory of a silo as grain storage grows.");
        Option<int[]> states = Numbers("--states", "The numbers of states of 1 KB", [100_000, 1_000_000], 5_000, 100_000_000);
        Option<double> seconds = Number("--seconds", "Seconds of writes at each size", 30.0, 1, 600);
        Option<double> warmUp = Number("--warm-up", "The maximum seconds that the silos get to compile their code", 60.0, 0, 600);
        Define(command, [states, seconds, warmUp], (parsed, workspace) =>
            GrowthTable.WriteAsync(workspace, parsed.GetRequiredValue(states), parsed.GetValue(seconds), parsed.GetValue(warmUp)));
        return command;
    }

    private static Command Snapshot()
    {
        Command command = new("snapshot", "The longest call and the elections while a large typed state takes snapshots.");
        Option<int[]> sizes = Numbers("--megabytes", "The sizes of the state", [1, 10, 100], 1, 1_000);
        Option<int> snapshots = Number("--snapshots", "Snapshots of each node to wait for", 3, 1, 99);
        Option<double> seconds = Number("--seconds", "The maximum seconds to wait for them", 180.0, 1, 3_600);
        Option<int> rate = Number("--rate", "Commands a second", 1_000, 3, 100_000);
        Option<double> warmUp = Number("--warm-up", "The maximum seconds that the silos get to compile their code", 60.0, 0, 600);
        Define(command, [sizes, snapshots, seconds, rate, warmUp], (parsed, workspace) =>
            new SnapshotTable(parsed.GetValue(rate), parsed.GetValue(snapshots), parsed.GetValue(seconds))
                .WriteAsync(workspace, parsed.GetRequiredValue(sizes), parsed.GetValue(warmUp)));
        return command;
    }

    private static Option<string[]> Names(string name, string description, string[] all) =>
        new Option<string[]>(name) { Description = description, DefaultValueFactory = _ => all, AllowMultipleArgumentsPerToken = true }
            .AcceptOnlyFromAmong(all);

    private static Option<T> Number<T>(string name, string description, T usual, double min, double max)
        where T : struct =>
        InRange(new Option<T>(name) { DefaultValueFactory = _ => usual }, description, min, max);

    private static Option<int[]> Numbers(string name, string description, int[] usual, double min, double max) =>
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
