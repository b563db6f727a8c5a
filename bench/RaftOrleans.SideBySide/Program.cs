// dotnet run -c Release --project bench/RaftOrleans.SideBySide -- [failover | growth | snapshot] [--help]
using RaftOrleans.SideBySide;

// The benchmark starts this program again for each of its own processes.
return args switch
{
    [Janitor.Verb, string directory] => Janitor.Run(directory),
    [WorkerProgram.Verb, string role, .. string[] settings] => await WorkerProgram.RunAsync(Enum.Parse<Role>(role), settings),
    _ => await CommandLine.RunAsync(args),
};
