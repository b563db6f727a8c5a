// dotnet run -c Release --project bench/RaftOrleans.Peers -- dotnext | silos | copies [--seconds 1] [--runs 5] [--directory dir]
using System.CommandLine;
using RaftOrleans.Peers;

RootCommand root = new("Measures committed writes a second and prints a Markdown table.")
{
    new TableCommand("dotnext", "One group of three nodes, side by side with dotNext.", defaultSeconds: 0.6, DotNextTable.WriteAsync),
    new TableCommand("silos", "100 groups of three nodes, in one silo and in three.", defaultSeconds: 0.5, SiloTable.WriteAsync),
    new TableCommand("copies", "A typed group on three silos, with and without the comparison of copies.", defaultSeconds: 5, CopiesTable.WriteAsync),
};

// After Ctrl+C, the silos need time to stop before their files are deleted.
return await root.Parse(args).InvokeAsync(new() { ProcessTerminationTimeout = Workload.Patience });
