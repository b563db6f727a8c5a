// dotnet run -c Release --project bench/RaftOrleans.Benchmarks -- <command> [--help]
using System.CommandLine;
using System.Reflection;
using System.Runtime;
using BenchmarkDotNet.Running;
using RaftOrleans.Benchmarks;

Argument<string?> keep = new("directory") { Description = "A directory that keeps the files.", Arity = ArgumentArity.ZeroOrOne };
Command check = OnOneCore("check", "The time to check a history.", parsed => CheckTable.Write(Console.Out, parsed.GetValue(keep)));
check.Add(keep);

Command micro = new("micro", "The microbenchmarks. BenchmarkDotNet gets the options, such as --filter '*'.") { TreatUnmatchedTokensAsErrors = false };
micro.SetAction(static parsed => _ = BenchmarkSwitcher.FromAssembly(Assembly.GetExecutingAssembly()).Run([.. parsed.UnmatchedTokens]));

RootCommand root = new("Measures parts of the product in one process, and prints a Markdown table.")
{
    OnOneCore("growth", "The cost of a write and of a restart as the log grows.", static _ => GrowthTable.Write(Console.Out)),
    OnOneCore("allocation", "The bytes that an entry allocates.", static _ => AllocationTable.Write(Console.Out)),
    OnOneCore("simulation", "The speed of the simulated world.", static _ => SimulationTable.Write(Console.Out)),
    check,
    new TableCommand("dotnext", "One group of three nodes, side by side with dotNext.", defaultSeconds: 0.6, DotNextTable.WriteAsync),
    new TableCommand("silos", "100 groups of three nodes, in one silo and in three.", defaultSeconds: 0.5, SiloTable.WriteAsync),
    new TableCommand("copies", "A typed group on three silos, with and without the comparison of copies.", defaultSeconds: 5, CopiesTable.WriteAsync),
    micro,
};

// After Ctrl+C, the silos need time to stop before their files are deleted.
return await root.Parse(args).InvokeAsync(new() { ProcessTerminationTimeout = Workload.Patience });

static Command OnOneCore(string name, string description, Action<ParseResult> write)
{
    Command command = new(name, description);
    command.SetAction(parsed =>
    {
        // No collections in the background, as in the console, which runs the searches.
        GCSettings.LatencyMode = GCLatencyMode.Batch;
        write(parsed);
    });
    return command;
}
