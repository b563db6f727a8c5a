using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Logging;

namespace RaftOrleans.SideBySide;

/// <summary>Requests a second over HTTP: the host beside a plain minimal API, and writes to many groups.</summary>
internal static class HttpTable
{
    private const int Groups = 100;
    private static readonly string Write = JsonSerializer.Serialize(new { key = "x", value = new string('x', 64) });

    public static async Task WriteAsync(TextWriter output, Workspace workspace, string program)
    {
        await CompareAsync(output, workspace, program);
        output.WriteLine($"\n| silos | storage | writes/s of 256 callers to {Groups} groups |\n|---:|---|---:|");
        foreach ((int silos, bool hasFiles) in new[] { (1, false), (1, true), (3, false), (3, true) })
        {
            output.WriteLine($"| {silos} | {(hasFiles ? "files" : "memory")} | {await MeasureGroupsAsync(workspace, program, silos, hasFiles):N0} |");
        }
    }

    private static async Task CompareAsync(TextWriter output, Workspace workspace, string program)
    {
        await using WebApplication plain = await StartPlainAsync(static logging => logging.SetMinimumLevel(LogLevel.Warning));
        await using WebApplication silent = await StartPlainAsync(static logging => logging.ClearProviders());
        using ProcessSet processes = new(workspace, "http");
        using HostProcess host = new(processes, "host", program);
        await host.StartAsync();
        (string Name, WrkLoad Load)[] rows =
        [
            ("minimal API, empty", new(new Uri(plain.Urls.Single()), ["/"])),
            ("minimal API, empty, without loggers", new(new Uri(silent.Urls.Single()), ["/"])),
            ("minimal API, echo of the write's JSON", new(new Uri(plain.Urls.Single()), ["/"], Write)),
            ("host, committed write", new(host.Http.BaseAddress!, ["/api/set"], Write)),
            ("host, empty", new(host.Http.BaseAddress!, ["/health/live"])),
        ];
        double[] rates = await WrkLoad.MeasureAsync(processes, 8, [.. rows.Select(static row => row.Load)]);
        output.WriteLine("| endpoint | requests/s | ratio |\n|---|---:|---:|");
        for (int row = 0; row < rows.Length; row++)
        {
            output.WriteLine($"| {rows[row].Name} | {rates[row]:N0} | {rates[row] / rates[0]:0.00} |");
        }
    }

    private static async Task<WebApplication> StartPlainAsync(Action<ILoggingBuilder> logging)
    {
        WebApplicationBuilder builder = WebApplication.CreateBuilder(["--urls", "http://127.0.0.1:0"]);
        logging(builder.Logging);
        WebApplication app = builder.Build();
        app.MapGet("/", static () => new { status = "healthy" });
        app.MapPost("/", static (KeyValuePair<string, JsonElement> write) => write);
        await app.StartAsync();
        return app;
    }

    private static async Task<double> MeasureGroupsAsync(Workspace workspace, string program, int silos, bool hasFiles)
    {
        using ProcessSet processes = new(workspace, "http-groups");
        string[] cluster = silos == 1 ? [] :
        [
            $"--Cluster:Silos={silos}", "--Cluster:Placement=Home",
            "--Orleans:Clustering:ProviderType=Directory", $"--Orleans:Clustering:Path={Path.Combine(processes.Home, "cluster")}",
        ];
        string[] FilesOf(int silo) => hasFiles ? ["--data", Path.Combine(processes.Home, $"{silo}")] : [];
        HostProcess[] hosts =
        [
            .. Enumerable.Range(1, silos).Select(silo =>
                new HostProcess(processes, $"{silo}", program, [.. cluster, .. FilesOf(silo), $"--Orleans:Name=silo-{silo}"])),
        ];
        try
        {
            await Task.WhenAll(hosts.Select(static host => host.StartAsync()));
            await hosts[0].CreateGroupsAsync(Groups);
            IEnumerable<string> paths = Enumerable.Range(0, Groups).Select(static group => $"/api/groups/{HostProcess.GroupName(group)}/set");

            // Each process compiles its own code.
            return (await WrkLoad.MeasureAsync(processes, 15 * silos, new WrkLoad(hosts[0].Http.BaseAddress!, paths, Write, connections: 256)))[0];
        }
        finally
        {
            Array.ForEach(hosts, static host => host.Dispose());
        }
    }
}
