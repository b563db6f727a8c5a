// dotnet run -c Release --project bench/RaftOrleans.Editable
// Compares the cost of calls in a process that can be edited, as under a debugger or dotnet watch, with that in a usual one.
using System.Diagnostics;
using RaftOrleans.Editable;

const int warmUpRounds = 5;
const int measuredRounds = 7;
const double maxRatio = 1.5;

if (args is [var mode])
{
    await Application.ServeAsync(isEditable: mode == "debug");
    return 0;
}

using Process usual = Start("none"), editable = Start("debug");
List<(string Call, double Usual, double Editable)> costs = [];
for (int round = 0; round < warmUpRounds + measuredRounds; round++)
{
    foreach (string call in Application.Calls.Keys)
    {
        costs.Add((call, await MeasureAsync(usual, call), await MeasureAsync(editable, call)));
    }
}

Console.WriteLine("| processor time of a call, µs | usual | editable | ratio |\n|---|---:|---:|---:|");
bool isWithinBudget = true;
foreach (string call in Application.Calls.Keys)
{
    (string Call, double Usual, double Editable)[] rounds = [.. costs.Where(cost => cost.Call == call).Skip(warmUpRounds)];
    double before = Median(rounds.Select(static cost => cost.Usual));
    double after = Median(rounds.Select(static cost => cost.Editable));
    Console.WriteLine($"| {call} | {before:N0} | {after:N0} | {after / before:F2} |");
    isWithinBudget &= after / before <= maxRatio;
}

return isWithinBudget ? 0 : 1;

// It stops when its input closes.
static Process Start(string mode) => Process.Start(new ProcessStartInfo("dotnet", [typeof(Application).Assembly.Location, mode])
{
    UseShellExecute = false,
    RedirectStandardInput = true,
    RedirectStandardOutput = true,
    Environment = { ["DOTNET_MODIFIABLE_ASSEMBLIES"] = mode },
})!;

static async Task<double> MeasureAsync(Process application, string call)
{
    await application.StandardInput.WriteLineAsync(call);
    return double.Parse(await application.StandardOutput.ReadLineAsync() ?? throw new IOException("the application has failed"));
}

static double Median(IEnumerable<double> costs) => costs.Order().ElementAt(measuredRounds / 2);
