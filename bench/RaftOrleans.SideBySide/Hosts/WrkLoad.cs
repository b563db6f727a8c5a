using System.Globalization;

namespace RaftOrleans.SideBySide;

/// <summary>Requests from the program <c>wrk</c>. A client in .NET would take as much processor time as the server, and hide differences.</summary>
/// <remarks>It asks the paths in turn, with POST if there is a body.</remarks>
internal sealed class WrkLoad(Uri server, IEnumerable<string> paths, string? body = null, int connections = 64)
{
    /// <summary>Runs the loads in turn, several times.</summary>
    /// <returns>The median of each, in successful requests a second.</returns>
    public static async Task<double[]> MeasureAsync(ProcessSet processes, int warmUpSeconds, params WrkLoad[] loads)
    {
        const int runs = 5;
        List<double>[] rates = [.. loads.Select(static _ => new List<double>())];
        for (int run = 0; run <= runs; run++)
        {
            for (int load = 0; load < loads.Length; load++)
            {
                rates[load].Add(await loads[load].RunAsync(processes, run == 0 ? warmUpSeconds : 1));
            }
        }

        return [.. rates.Select(static rate => rate.Skip(1).Order().ElementAt(runs / 2))];
    }

    private async Task<double> RunAsync(ProcessSet processes, int seconds)
    {
        string script = Path.Combine(processes.Home, "wrk.lua");
        string request = body is null ? "'GET', path" : $"'POST', path, {{ ['Content-Type'] = 'application/json' }}, '{body}'";
        await File.WriteAllTextAsync(script, $$"""
            local requests, last = {}, 0
            function init() for i, path in ipairs({ '{{string.Join("', '", paths)}}' }) do requests[i] = wrk.format({{request}}) end end
            function request() last = last % #requests + 1; return requests[last] end
            function done(sum) print((sum.requests - sum.errors.status) / sum.duration * 1e6) end
            """);
        string output = await processes.RunAsync("wrk", [Workspace.Find("wrk", "wrk"), "-t1", $"-c{connections}", $"-d{seconds}", "-s", script, $"{server}"]);
        return double.Parse(output.TrimEnd().Split('\n')[^1], CultureInfo.InvariantCulture);
    }
}
