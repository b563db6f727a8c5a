using System.Diagnostics;
using System.Globalization;

namespace RaftOrleans.Benchmarks;

/// <summary>Requests from the program <c>wrk</c>. A client in .NET would take as much processor time as the server, and hide differences.</summary>
/// <remarks>It asks the paths in turn, with POST if there is a body.</remarks>
internal sealed class WrkLoad(Uri server, IEnumerable<string> paths, string? body = null, int connections = 64)
{
    /// <summary>Runs the loads in turn, several times.</summary>
    /// <returns>The median of each, in successful requests a second.</returns>
    public static async Task<double[]> MeasureAsync(int warmUpSeconds, params WrkLoad[] loads)
    {
        const int runs = 5;
        List<double>[] rates = [.. loads.Select(static _ => new List<double>())];
        for (int run = 0; run <= runs; run++)
        {
            for (int load = 0; load < loads.Length; load++)
            {
                rates[load].Add(await loads[load].RunAsync(run == 0 ? warmUpSeconds : 1));
            }
        }

        return [.. rates.Select(static rate => rate.Skip(1).Order().ElementAt(runs / 2))];
    }

    private async Task<double> RunAsync(int seconds)
    {
        string script = Path.GetTempFileName();
        try
        {
            string request = body is null ? "'GET', path" : $"'POST', path, {{ ['Content-Type'] = 'application/json' }}, '{body}'";
            await File.WriteAllTextAsync(script, $$"""
                local requests, last = {}, 0
                function init() for i, path in ipairs({ '{{string.Join("', '", paths)}}' }) do requests[i] = wrk.format({{request}}) end end
                function request() last = last % #requests + 1; return requests[last] end
                function done(sum) print((sum.requests - sum.errors.status) / sum.duration * 1e6) end
                """);
            string[] arguments = ["-t1", $"-c{connections}", $"-d{seconds}", "-s", script, $"{server}"];
            using Process wrk = Process.Start(new ProcessStartInfo("wrk", arguments) { RedirectStandardOutput = true, UseShellExecute = false })!;
            return double.Parse((await wrk.StandardOutput.ReadToEndAsync()).TrimEnd().Split('\n')[^1], CultureInfo.InvariantCulture);
        }
        finally
        {
            File.Delete(script);
        }
    }
}
