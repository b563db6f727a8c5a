using System.CommandLine;
using Spectre.Console;

namespace RaftOrleans.Client;

/// <summary>
/// The table of kills: <c>kills</c> searches for every known bug from several master seeds and says how many runs it takes. No server is
/// needed.
/// </summary>
internal sealed class KillCommands : ICommandGroup
{
    private static readonly KillTableOptions Defaults = new();

    private readonly Option<string?> _only = new("--only") { Description = "Only these bugs, by number or name: 2,11", HelpName = "bugs" };

    private readonly Option<int> _masters = new("--masters")
    {
        Description = "How many master seeds, 1 to 100; the median of their runs counts",
        DefaultValueFactory = _ => Defaults.Masters,
        HelpName = "n",
    };

    private readonly Option<long> _maxRuns = new("--max-runs")
    {
        Description = $"How many runs each may take, 1 to {KillTableOptions.SeedsApart}",
        DefaultValueFactory = _ => Defaults.MaxRuns,
        HelpName = "n",
    };

    private readonly Option<string?> _out = new("--out")
    {
        Description = "Write broken-rules.md and, in a directory broken-rules, the smallest run of each here",
        HelpName = "dir",
    };

    public IEnumerable<Command> Create(CommandScope scope)
    {
        yield return scope.Handle(
            new Command("kills", "Find each known bug from several master seeds: the table of kills; exit code 1 if one is not found")
            {
                _only, _masters, _maxRuns, _out,
            },
            KillsAsync);
    }

    private Task<int> KillsAsync(Invocation run, CancellationToken cancellation)
    {
        IReadOnlyList<BrokenRule> rules = Rules(run);
        KillTableOptions options = Options(run);
        string? directory = run.Get(_out);
        if (directory is not null)
        {
            // The table may take hours, so what cannot be written is found out before it.
            FileOutput.Write(directory, () => Directory.CreateDirectory(RunsIn(directory)));
        }

        List<KillRow> rows = KillTeller.Measuring(run.Terminal, rules, options, cancellation);
        if (directory is not null)
        {
            Save(directory, rows, options, isWhole: rules.Count == BrokenRule.All.Count);
        }

        run.Show(KillTeller.Document(rows), () => KillTeller.Tell(run.Terminal, rows));
        return Task.FromResult(rows.TrueForAll(row => row.IsFound) ? ExitCode.Done : ExitCode.Failed);
    }

    private static void Save(string directory, List<KillRow> rows, KillTableOptions options, bool isWhole)
    {
        FileOutput.Write(directory, () =>
        {
            foreach (KillRow row in rows.Where(row => row.Smallest is not null))
            {
                File.WriteAllText(Path.Combine(RunsIn(directory), KillTableDocument.FileName(row.Rule)), row.Smallest!.ToJson() + "\n");
            }

            if (isWhole)
            {
                File.WriteAllText(Path.Combine(directory, KillTableDocument.Name), KillTableDocument.Of(rows, options));
            }
        });
    }

    private static string RunsIn(string directory) => Path.Combine(directory, KillTableDocument.RunsDirectory);

    private IReadOnlyList<BrokenRule> Rules(Invocation run) => run.Get(_only) is not { } only
        ? BrokenRule.All
        : [.. only.Split(',', StringSplitOptions.TrimEntries).Select(bug => BrokenRule.Find(bug)
            ?? throw CommandException.Usage(
                $"--only names '{bug}', which is not the number or name of a known bug", "list them with `raft fuzz --break list`"))];

    private KillTableOptions Options(Invocation run) => Defaults with
    {
        Masters = run.InRange(_masters, 1, 100),
        MaxRuns = run.InRange(_maxRuns, 1, KillTableOptions.SeedsApart),
    };
}
