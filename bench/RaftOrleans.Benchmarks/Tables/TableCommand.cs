using System.CommandLine;

namespace RaftOrleans.Benchmarks;

/// <summary>A command that prints one table, with the options that all tables have.</summary>
internal sealed class TableCommand : Command
{
    public TableCommand(string name, string description, double defaultSeconds, Func<TextWriter, Schedule, string, Task> write)
        : base(name, description)
    {
        Option<double> seconds = new("--seconds") { Description = "Length of a run; 0.1 to 60.", DefaultValueFactory = _ => defaultSeconds };
        Option<int> runs = new("--runs") { Description = "Runs for each median; 1 to 99.", DefaultValueFactory = _ => 5 };
        Option<DirectoryInfo> directory = new("--directory")
        {
            // The temporary directory is in memory on many systems.
            Description = "A directory on the disk to measure.",
            DefaultValueFactory = _ => new DirectoryInfo("."),
        };
        Add(seconds);
        Add(runs);
        Add(directory.AcceptExistingOnly());
        SetAction(async (parsed, cancellation) =>
        {
            if (parsed.GetValue(seconds) is not (>= 0.1 and <= 60) || parsed.GetValue(runs) is < 1 or > 99)
            {
                await Console.Error.WriteLineAsync("--seconds must be 0.1 to 60, and --runs 1 to 99", CancellationToken.None);
                return 1;
            }

            Schedule schedule = new(TimeSpan.FromSeconds(parsed.GetValue(seconds)), parsed.GetValue(runs), cancellation);
            await write(Console.Out, schedule, parsed.GetRequiredValue(directory).FullName);
            return 0;
        });
    }
}
