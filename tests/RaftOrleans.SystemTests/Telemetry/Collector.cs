using System.Collections.Concurrent;
using System.Net;
using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace RaftOrleans.SystemTests;

/// <summary>A collector that takes OTLP over HTTP and keeps what it gets. Names stand in the binary form as they are.</summary>
internal sealed class Collector : IAsyncDisposable
{
    private readonly WebApplication _app;
    private readonly ListenOptions _listener;
    private readonly ConcurrentQueue<(string Path, string? Key, string Text)> _received;

    private Collector(WebApplication app, ListenOptions listener, ConcurrentQueue<(string, string?, string)> received)
    {
        _app = app;
        _listener = listener;
        _received = received;
    }

    public string Address => $"http://127.0.0.1:{_listener.IPEndPoint!.Port}";

    public static async Task<Collector> StartAsync()
    {
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        ListenOptions? listener = null;
        ConcurrentQueue<(string, string?, string)> received = new();
        builder.WebHost.UseKestrelCore();
        builder.WebHost.ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0, found => listener = found));
        WebApplication app = builder.Build();
        app.Run(async context =>
        {
            using MemoryStream body = new();
            await context.Request.Body.CopyToAsync(body);
            received.Enqueue((context.Request.Path, context.Request.Headers["api-key"], Encoding.Latin1.GetString(body.ToArray())));
            context.Response.ContentType = "application/x-protobuf";
        });
        await app.StartAsync();
        return new Collector(app, listener!, received);
    }

    /// <summary>Waits until what has come to a path, all together, holds some names.</summary>
    /// <returns>The keys that the requests carried.</returns>
    public async Task<IReadOnlyList<string?>> NamesAsync(string path, params string[] names)
    {
        using CancellationTokenSource deadline = new(TestProcess.Deadline);
        while (true)
        {
            (string Path, string? Key, string Text)[] all = [.. _received.Where(request => request.Path == path)];
            string[] missing = [.. names.Where(name => !all.Any(request => request.Text.Contains(name, StringComparison.Ordinal)))];
            if (missing.Length == 0)
            {
                return [.. all.Select(request => request.Key).Distinct()];
            }

            Assert.False(
                deadline.IsCancellationRequested,
                $"waited {TestProcess.Deadline} for {string.Join(", ", missing)} at {path}; there were {all.Length} requests");
            await Task.Delay(50);
        }
    }

    public async ValueTask DisposeAsync() => await _app.DisposeAsync();
}
