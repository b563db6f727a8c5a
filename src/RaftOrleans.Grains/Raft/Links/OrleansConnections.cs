using System.Collections.Concurrent;
using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Orleans.Configuration;

namespace RaftOrleans.Grains;

/// <summary>Aborts Orleans' connections to a silo when they have died together with a direct one. Orleans then opens new ones.</summary>
/// <remarks>It would use a dead connection until TCP gives up, and declare the silo dead before that.</remarks>
internal sealed partial class OrleansConnections(ILogger<OrleansConnections> logger, [Clock] TimeProvider time)
{
    /// <summary>An abort loses the calls in flight. After a short cut, TCP delivers them within this time.</summary>
    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(4);

    /// <summary>Orleans takes turns if it has several connections to a silo.</summary>
    private const int TrialCalls = 4;

    private static readonly Type? Connection = typeof(Silo).Assembly.GetType("Orleans.Runtime.Messaging.SiloConnection");

    private readonly ConcurrentDictionary<ConnectionContext, object> _open = new();
    private readonly ILogger _logger = new GuardedLogger(logger);

    public static bool CanWatch => Connection?.GetProperty("RemoteSiloAddress")?.PropertyType == typeof(SiloAddress)
        && Connection.GetProperty("ElapsedSinceLastMessageReceived")?.PropertyType == typeof(TimeSpan?);

    public static void AddTo(IServiceCollection services) =>
        services.AddSingleton<OrleansConnections>().PostConfigure<SiloConnectionOptions>(static options =>
        {
            options.ConfigureSiloInboundConnection(Track);
            options.ConfigureSiloOutboundConnection(Track);
        });

    /// <param name="lines">A direct connection that is silent, and the new one that has just answered.</param>
    public async Task AbortSilentAsync(SiloLink link, (DirectLine Silent, DirectLine Fresh) lines, int slowdown, CancellationToken stop)
    {
        Task trial = CallAsync(link);
        trial.Ignore();
        TimeSpan timeout = Timeout * slowdown;
        Task late = Task.Delay(timeout, time, stop);
        await Task.WhenAny(trial, late);

        // Load can replace a direct connection too. Silence then proves nothing: a connection may answer at once, and be idle afterwards.
        if (trial.IsCompletedSuccessfully)
        {
            return;
        }

        await late;

        // If new connections get stuck too, as with a wrong MTU, an abort would only end Orleans' patience with the silo.
        bool newOnesWork = link.IsPresent && lines.Fresh.SilentBeats < SiloLink.MissedBeats * slowdown;
        if (!newOnesWork || lines.Silent.SilentBeats < DirectLines.RedialBeats)
        {
            return;
        }

        foreach ((ConnectionContext context, object connection) in _open)
        {
            if (link.Address.Equals(Read(connection, "RemoteSiloAddress"))
                && Read(connection, "ElapsedSinceLastMessageReceived") is TimeSpan silence && silence >= timeout)
            {
                LogAborted(_logger, link.Name ?? link.Address.ToString());
                context.Abort();
            }
        }

        // Orleans is patient only with a silo from which an open connection has brought something.
        await Task.Delay(SiloLinks.BeatPeriod, time, stop);
        CallAsync(link).Ignore();
    }

    private static async Task CallAsync(SiloLink link) =>
        await Task.WhenAll(Enumerable.Range(0, TrialCalls).Select(_ => link.Post.GetTraits()));

    private static object? Read(object connection, string property) => Connection!.GetProperty(property)?.GetValue(connection);

    private static void Track(IConnectionBuilder builder) => builder.Use(next => async context =>
    {
        OrleansConnections? all = builder.ApplicationServices.GetService<OrleansConnections>();
        if (context.Features.FirstOrDefault(static feature => feature.Value?.GetType() == Connection).Value is { } connection)
        {
            all?._open.TryAdd(context, connection);
        }

        try
        {
            await next(context);
        }
        finally
        {
            all?._open.TryRemove(context, out _);
        }
    });

    [LoggerMessage(Level = LogLevel.Warning, Message =
        "A connection to silo '{Silo}' is replaced, because only new ones work. Check the firewall")]
    private static partial void LogAborted(ILogger logger, string silo);
}
