using System.CommandLine;
using static RaftOrleans.SideBySide.WorkspaceCommands;

namespace RaftOrleans.Rehearsal;

/// <summary>The commands that operate an application under load as its manual says, and exit with 1 if a promise is broken.</summary>
internal static class RehearsalCommands
{
    public static Command[] Create()
    {
        Option<int> rounds = Number("--rounds", "How often each silo restarts", 5, 1, 99);
        Option<DirectoryInfo> old = new Option<DirectoryInfo>("--old") { Description = "The build of this program that the silos run first.", Required = true }.AcceptExistingOnly();
        Option<bool> oneWay = new("--one-way") { Description = "Leaves out the way back and the second way forward." };
        Option<bool> openPorts = new("--open-ports") { Description = "The old silos have a secret and open ports, and end protected." };
        Option<int> disasters = Number("--rounds", "How many clusters are destroyed", 20, 1, 99);
        Option<int[]> sizes = new("--megabytes") { Description = "The size of the grain states; repeat it for several.", DefaultValueFactory = _ => [100, 1_000] };
        Option<int> many = Number("--states", "The number of states of 1 KB", 5_000_000, 1_000, 100_000_000);
        Option<int> some = Number("--states", "The number of states of 1 KB", 200_000, 1_000, 100_000_000);
        Option<int> kills = Number("--rounds", "How often silos are killed", 50, 1, 999);
        Option<int[]> counts = Numbers("--groups", "The numbers of typed groups", [100, 1_000, 3_000], 1, 10_000);
        return
        [
            Scenario("repair", "Damages each disk in turn, and then goes from three silos to five and to another three.", groups: 1_000, rate: 30, [],
                static (_, workspace, setup) => RepairScenario.RunAsync(workspace, setup)),
            Scenario("rollout", "Restarts three silos in turn, on Raft providers and on PostgreSQL.", groups: 10, rate: 200, [rounds],
                (parsed, workspace, setup) => RolloutScenario.RunAsync(workspace, setup, parsed.GetValue(rounds))),
            Scenario("upgrade", "Takes three silos from an old build to that of --binaries, back, and forward again.", groups: 10, rate: 50,
                [old, oneWay, openPorts],
                (parsed, workspace, setup) =>
                    UpgradeScenario.RunAsync(
                        workspace, setup, parsed.GetRequiredValue(old).FullName, parsed.GetValue(oneWay), parsed.GetValue(openPorts))),
            Scenario("restart", "Compares restarts of three silos with their first start, while every group has waiting callers.", [counts],
                (parsed, workspace, setup) => RestartScenario.RunAsync(workspace, setup, parsed.GetRequiredValue(counts))),
            Scenario("backup", "Saves three silos during transactions, destroys them, and restores the backup on five.", [disasters],
                (parsed, workspace, setup) => DisasterScenario.RunAsync(workspace, setup, parsed.GetValue(disasters), hasBackup: true)),
            Scenario("recover", "Destroys two of three silos during transactions, and recovers from the third.", [disasters],
                (parsed, workspace, setup) => DisasterScenario.RunAsync(workspace, setup, parsed.GetValue(disasters), hasBackup: false)),
            Scenario("backup-size", "Measures time and memory of a backup and its restore.", [sizes],
                (parsed, workspace, setup) => BackupSizeScenario.RunAsync(workspace, setup, parsed.GetRequiredValue(sizes))),
            Scenario("large", "Fills, kills, refills, saves and restores three silos on RocksDB, each within 1 GB.", groups: 1, rate: 50, [many],
                (parsed, workspace, setup) => LargeScenario.RunAsync(workspace, setup, parsed.GetValue(many))),
            Scenario("kills", "Kills silos on RocksDB during flushes, refills and changes of engine.", groups: 1, rate: 100, [kills, some],
                (parsed, workspace, setup) => KillsScenario.RunAsync(workspace, setup, parsed.GetValue(kills), parsed.GetValue(some))),
        ];
    }

    /// <summary>A scenario that chooses its groups and load itself.</summary>
    private static Command Scenario(string name, string description, Option[] own, Func<ParseResult, Workspace, Setup, Task> run) =>
        Scenario(name, description, groups: 0, rate: 0, own, run);

    private static Command Scenario(
        string name, string description, int groups, int rate, Option[] own, Func<ParseResult, Workspace, Setup, Task> run)
    {
        Command command = new(name, description);
        Option<int> typed = Number("--groups", "The number of typed groups", groups, 1, 10_000);
        Option<int> calls = Number("--rate", "The typed commands, and also the grain calls, of each silo in a second", rate, 1, 10_000);
        Option<string[]> settings = new("--set") { Description = "A setting for all silos, such as Raft:ProtectPorts=true.", DefaultValueFactory = _ => [] };
        Option<DirectoryInfo> binaries = new Option<DirectoryInfo>("--binaries")
        {
            Description = "The build of this program that the silos run.",
            DefaultValueFactory = _ => new DirectoryInfo(AppContext.BaseDirectory),
        }.AcceptExistingOnly();
        Define(command, [.. groups > 0 ? new[] { typed, calls } : [], settings, binaries, .. own], (parsed, workspace) => run(parsed, workspace, new Setup(
            parsed.GetValue(typed), parsed.GetValue(calls), parsed.GetRequiredValue(settings), parsed.GetRequiredValue(binaries).FullName)));
        return command;
    }
}
