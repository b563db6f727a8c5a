// dotnet run -c Release --project bench/RaftOrleans.Rehearsal -- repair | rollout | upgrade | backup | recover | backup-size [--help]
using RaftOrleans.Rehearsal;

// The driver starts this program again for each of its own processes.
return args switch
{
    [Janitor.Verb, string directory] => Janitor.Run(directory),
    [SiloProgram.Verb, .. string[] settings] => await SiloProgram.RunAsync(settings),
    [BankProgram.Verb, .. string[] settings] => await BankProgram.RunAsync(settings),
    _ => await CommandLine.RunAsync(args),
};
