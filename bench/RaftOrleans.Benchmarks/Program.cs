// dotnet run -c Release --project bench/RaftOrleans.Benchmarks -- growth | allocation | simulation | check [dir] | --filter '*'
//     | groups <host> <groups> | losses <host> <groups> <minutes> | http <host>
using System.Reflection;
using BenchmarkDotNet.Running;
using RaftOrleans.Benchmarks;

switch (args)
{
    case ["growth"]: GrowthTable.Write(Console.Out); break;
    case ["allocation"]: AllocationTable.Write(Console.Out); break;
    case ["check"]: CheckTable.Write(Console.Out, null); break;
    case ["check", string directory]: CheckTable.Write(Console.Out, directory); break;
    case ["simulation"]: SimulationTable.Write(Console.Out); break;
    case ["groups", string host, string groups]: await GroupsTable.WriteAsync(Console.Out, host, int.Parse(groups)); break;
    case ["http", string host]: await HttpTable.WriteAsync(Console.Out, host); break;
    case ["losses", string host, string groups, string minutes]:
        await SiloLossTable.WriteAsync(Console.Out, host, int.Parse(groups), TimeSpan.FromMinutes(int.Parse(minutes)));
        break;
    default: BenchmarkSwitcher.FromAssembly(Assembly.GetExecutingAssembly()).Run(args); break;
}
