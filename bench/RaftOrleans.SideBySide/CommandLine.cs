using System.CommandLine;
using RaftOrleans.Rehearsal;
using static RaftOrleans.SideBySide.WorkspaceCommands;

namespace RaftOrleans.SideBySide;

/// <summary>The commands and their options. Tables go to standard output, progress to standard error.</summary>
internal static class CommandLine
{
    public static Task<int> RunAsync(string[] args)
    {
        RootCommand root = new("Measures three silo processes beside PostgreSQL, Redis, etcd and the floor of the machine.")
        {
            Budgets(), Failover(), Outages(), Growth(), Snapshot(), StudyTable.Create(), ExactTable.Create(), LaboratoryTable.Create(),
        };
        Array.ForEach([.. HostCommands.Create(), .. RehearsalCommands.Create()], root.Add);
        string[] systems = [.. Catalog.AllStorages, .. Catalog.Providers, .. Catalog.Groups];
        AddCalls(root, systems, [.. Row.All.Select(static row => row.Name), IdleTable.RowName]);
        return InvokeAsync(root, args);
    }

    private static Command Budgets()
    {
        Command command = new("budgets", "The rows that have goals, beside PostgreSQL. bench/zones/run.sh measures them across zones.");
        string[] rows = [.. Row.All.Where(static row => row.Goals.Length > 0).Select(static row => row.Name)];
        AddCalls(command, [.. Catalog.AllStorages.Except([Catalog.Redis])], rows);
        return command;
    }

    private static void AddCalls(Command command, string[] systemNames, string[] rowNames)
    {
        Option<string[]> systems = Names("--systems", "The systems to measure.", systemNames);
        Option<string[]> rows = Names("--rows", "The rows to measure.", rowNames);
        Option<double> seconds = Number("--seconds", "The length of a round", 3.0, 0.1, 600);
        Option<int> rounds = Number("--rounds", "Rounds for each median", 3, 1, 99);
        Option<double> warmUp = Number("--warm-up", "The maximum seconds that each system gets to compile its code", 60.0, 0, 600);
        Option<double> idle = Number("--idle-seconds", "The length of a round of the row 'idle'", 10.0, 1, 600);
        Option<int> states = Number("--states", "Further states of 1 KB that each grain storage holds", 0, 0, 100_000_000);
        Option<FileInfo> other = new Option<FileInfo>("--other-build")
        {
            Description = "This program as another commit built it. Its Raft silos are measured too.",
        }.AcceptExistingOnly();
        Define(command, [systems, rows, seconds, rounds, warmUp, idle, states, other], (parsed, workspace) => new CallsTable(
            workspace,
            parsed.GetRequiredValue(systems),
            parsed.GetRequiredValue(rows),
            new Timing(parsed.GetValue(seconds), parsed.GetValue(rounds), parsed.GetValue(warmUp), parsed.GetValue(idle)),
            parsed.GetValue(states),
            parsed.GetValue(other)).WriteAsync());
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

    private static Command Outages()
    {
        Command command = new("outages", "The longest gap of writes under faults, beside etcd. bench/outages/run.sh runs it.");
        Option<string[]> systems = Names("--systems", "The systems to measure.", [Catalog.Typed, Catalog.Etcd]);
        Option<string[]> faults = Names("--faults", "The faults to inject.", OutageTable.Names);
        Option<int> rounds = Number("--rounds", "Rounds for each median, each in a new cluster", 3, 1, 99);
        Option<double> seconds = Number("--seconds", "The length of a fault", 30.0, 8, 120);
        Define(command, [systems, faults, rounds, seconds], (parsed, workspace) => new OutageTable(workspace, parsed.GetValue(seconds))
            .WriteAsync(parsed.GetRequiredValue(systems), parsed.GetRequiredValue(faults), parsed.GetValue(rounds)));
        return command;
    }

    private static Command Growth()
    {
        Command command = new("growth", "The latency of a write, the memory of a silo and the time of a restart as grain storage grows.");
        Option<int[]> states = Numbers("--states", "The numbers of states of 1 KB", [100_000, 1_000_000], 5_000, 100_000_000);
        Option<double> seconds = Number("--seconds", "Seconds of writes at each size", 30.0, 1, 600);
        Option<double> warmUp = Number("--warm-up", "The maximum seconds that the silos get to compile their code", 60.0, 0, 600);
        Option<string> engine = new Option<string>("--engine") { Description = "The engine of the silos.", DefaultValueFactory = _ => "Memory" }
            .AcceptOnlyFromAmong("Memory", "RocksDb");
        Define(command, [states, seconds, warmUp, engine], (parsed, workspace) => GrowthTable.WriteAsync(
            workspace, parsed.GetRequiredValue(engine), parsed.GetRequiredValue(states), parsed.GetValue(seconds), parsed.GetValue(warmUp)));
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
}
