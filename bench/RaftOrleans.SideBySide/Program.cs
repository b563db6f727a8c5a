// dotnet run -c Release --project bench/RaftOrleans.SideBySide -- [command] [--help]
using RaftOrleans.Rehearsal;

// The benchmark starts this program again for each of its own processes.
return args switch
{
    [Janitor.Verb, string directory] => Janitor.Run(directory),
    [WorkerProgram.Verb, string role, .. string[] settings] => await WorkerProgram.RunAsync(Enum.Parse<Role>(role), settings),
    [SiloProgram.Verb, .. string[] settings] => await SiloProgram.RunAsync(settings),
    [BankProgram.Verb, .. string[] settings] => await BankProgram.RunAsync(settings),
    _ => await CommandLine.RunAsync(args),
};
