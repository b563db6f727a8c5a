using System.Runtime.InteropServices.JavaScript;
using System.Runtime.Versioning;
using System.Text.Json;
using RaftOrleans.Lab;
using RaftOrleans.Lab.Dashboard;
using RaftOrleans.Simulation;

namespace RaftOrleans.Browser;

/// <summary>The part of the program that runs in a worker of the page (<c>worker.js</c>): it has a thread of its own.</summary>
[SupportedOSPlatform("browser")]
internal static partial class SearchWorker
{
    private static readonly TimeSpan ProgressPeriod = TimeSpan.FromMilliseconds(100);

    /// <summary>Searches, and tells its progress. Only the end of the worker stops it.</summary>
    /// <param name="form">A <see cref="SearchForm"/>.</param>
    /// <returns>A <see cref="SearchSummary"/>.</returns>
    [JSExport]
    internal static string Search(string form)
    {
        TimeSpan next = TimeSpan.Zero;
        SearchForm asked = JsonSerializer.Deserialize(form, SearchJson.Default.SearchForm)!;
        SearchSummary summary = SearchSummary.Search(asked, cores: 1, Report, CancellationToken.None);
        return JsonSerializer.Serialize(summary, SearchJson.Default.SearchSummary);

        void Report(SwarmProgress progress)
        {
            if (progress.Elapsed >= next)
            {
                next = progress.Elapsed + ProgressPeriod;
                Tell(JsonSerializer.Serialize(progress, SearchJson.Default.SwarmProgress));
            }
        }
    }

    /// <summary>Makes a run smaller, and tells the smallest plan so far.</summary>
    /// <param name="run">The file of a run.</param>
    /// <returns>The file of the smallest.</returns>
    [JSExport]
    internal static string Shrink(string run) =>
        FailingRun.Parse(run)
            .Shrink(FailingRun.UsualShrinkRuns, static (runs, plan) => Tell(JsonSerializer.Serialize(new ShrinkStep(runs, plan))))
            .ToJson();

    [JSImport("tell", "worker")]
    private static partial void Tell(string step);
}
