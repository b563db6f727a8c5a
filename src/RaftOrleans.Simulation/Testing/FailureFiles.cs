using System.Globalization;
using System.Text;

namespace RaftOrleans.Simulation;

/// <summary>Writes the files of a failing run of <see cref="RaftSimulation"/>, and says what is in them.</summary>
internal static class FailureFiles
{
    private static readonly string NotAgain =
        "The same seed did not fail again, so the test or the class depends on more than its arguments, such as a clock or a static field." + Environment.NewLine;

    /// <param name="directory">Where the files go.</param>
    /// <param name="first">The run that was found.</param>
    /// <param name="small">The smallest run that fails like it.</param>
    /// <param name="steps">Every step of the small run.</param>
    public static RaftSimulationException Write(string directory, SearchResult first, FailingRun small, IReadOnlyList<TraceStep> steps)
    {
        long seed = first.Plan.Seed;
        Directory.CreateDirectory(directory);
        string trace = Path.Combine(directory, Path.ChangeExtension(small.FileName, ".ndjson"));
        using (StreamWriter text = File.CreateText(trace))
        {
            TraceWriter.Write(steps, text);
        }

        string? run = small.State is null ? null : Path.Combine(directory, small.FileName);
        if (run is not null)
        {
            File.WriteAllText(run, small.ToJson());
        }

        return new RaftSimulationException(seed, trace, Explain(first, small, run, trace)) { Run = run };
    }

    /// <summary>Writes the traces of a failing run of <see cref="RaftSimulation.Run"/>.</summary>
    /// <param name="first">The run that was found.</param>
    /// <param name="small">The smallest run that fails like it.</param>
    public static RaftSimulationException Write(string directory, SearchResult first, TestRun small)
    {
        bool isRepeated = small.Result.Failure is not null;
        SearchResult failed = isRepeated ? small.Result : first;
        StringBuilder text = new();
        text.Append(CultureInfo.InvariantCulture, $"seed {first.Plan.Seed}: ");
        text.AppendLine(failed.Violations is [var violation, ..]
            ? $"{violation.Fact};{Environment.NewLine}but {violation.Conflict}"
            : failed.Thrown!.Message);
        text.Append(isRepeated ? "" : NotAgain);
        text.Append(CultureInfo.InvariantCulture, $"The smallest run that fails like this ends at {small.Result.SimulatedTime.TotalSeconds:0.000} s of simulated time, with ");
        AddFaults(text, small.Result.Plan);
        Directory.CreateDirectory(directory);
        string main = "";
        foreach ((string group, List<TraceStep> steps) in small.Traces.OrderBy(static trace => trace.Key, StringComparer.Ordinal))
        {
            string trace = Path.Combine(directory, string.Create(CultureInfo.InvariantCulture, $"{group}-seed-{small.Result.Plan.Seed}.ndjson"));
            using StreamWriter file = File.CreateText(trace);
            TraceWriter.Write(steps, file);
            text.AppendLine(CultureInfo.InvariantCulture, $"The trace of the group '{group}' is {trace}; 'raft diagram' draws it.");
            main = main.Length == 0 ? trace : main;
        }

        string? run = main.Length == 0 || small.Recording is null ? null : Path.ChangeExtension(main, ".json");
        if (run is not null)
        {
            File.WriteAllText(run, small.Recording!.ToJson());
            string file = run + VariantsOption.For(first.Plan.Options.Variant);
            text.Append(CultureInfo.InvariantCulture, $"Step through the run with 'raft open {file}', or open it in the dashboard.");
        }

        return new RaftSimulationException(first.Plan.Seed, main, text.ToString().TrimEnd(), small.Result.Thrown) { Run = run };
    }

    private static void AddFaults(StringBuilder text, SearchPlan plan)
    {
        IReadOnlyList<PlannedFault> faults = plan.Schedule!;
        text.AppendLine(faults.Count == 0 ? "no faults" : "these faults:");
        foreach (PlannedFault fault in faults)
        {
            text.AppendLine(CultureInfo.InvariantCulture, $"  {fault.At.TotalSeconds:0.000} s: {fault.Kind}");
        }
    }

    private static string Explain(SearchResult first, FailingRun small, string? run, string trace)
    {
        StringBuilder text = new();
        Violation violation = small.Violation ?? first.Violations[0];
        text.AppendLine(CultureInfo.InvariantCulture, $"seed {first.Plan.Seed}: {violation.Fact};");
        text.AppendLine(CultureInfo.InvariantCulture, $"but {violation.Conflict}");
        text.Append(small.Violation is null ? NotAgain : "");
        text.Append(CultureInfo.InvariantCulture, $"The smallest run that fails like this: {Plural.Of(small.Plan.Nodes, "node")}, {Plural.Of(small.Plan.Clients, "client")}, ");
        AddFaults(text, small.Plan);
        string file = run + VariantsOption.For(small.Plan.Options.Variant);
        if (run is null)
        {
            text.AppendLine("Its states are too large for a file that 'raft replay' opens.");
        }
        else if (FailingRun.HashText(small.Repeat().EventHash) == small.EventHash)
        {
            text.AppendLine(
                CultureInfo.InvariantCulture, $"Repeat it with 'raft replay {file}', or step through it with 'raft open {file}'.");
        }
        else
        {
            text.AppendLine(CultureInfo.InvariantCulture, $"'raft replay {run}' shows a run that differs from it, because it lacks the class.");
        }

        return text.Append(CultureInfo.InvariantCulture, $"Its trace is {trace}; 'raft diagram' draws it.").ToString();
    }
}
