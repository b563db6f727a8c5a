using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Orleans.Configuration;

namespace RaftOrleans.Grains;

/// <summary>Raises the default limit of messages between silos as far as nodes need it. Orleans closes the connection over a larger message.</summary>
internal static class MessageSize
{
    /// <summary>The most that any options let a leader have in flight.</summary>
    private const int Largest = (1 << 30) + (64 << 20);

    /// <summary>Covers an envelope of several messages, and all headers.</summary>
    private const long Envelope = 20 << 20;

    /// <summary>Makes room for groups that users create or change later, with any options. Orleans' default is enough for providers.</summary>
    public static void FitAnyGroup(IServiceCollection services) =>
        services.SetDefaults<SiloMessagingOptions>(static messaging => messaging.MaxMessageBodySize = Largest);

    /// <summary>Links send large messages in pieces, so a lower limit of the application only stops large calls.</summary>
    public static IEnumerable<string> FindConflicts(IServiceProvider services) =>
        (services.GetRequiredService<IOptions<SiloMessagingOptions>>().Value.MaxMessageBodySize, NeedOf(services)) is var (limit, need) && limit < need
            ? [$"the application sets SiloMessagingOptions.MaxMessageBodySize to {limit}, but its Raft groups may send {need} bytes; raise it, or large writes and backups can fail"]
            : [];

    private static long NeedOf(IServiceProvider services)
    {
        GroupKeys keys = services.GetRequiredService<IOptions<RaftGrainsOptions>>().Value.GroupKeys;
        return services.GetServices<GroupSpecification>().Select(group => NeedOf(keys.ApplyTo(group).Options)).DefaultIfEmpty(0).Max();
    }

    private static long NeedOf(RaftOptions options) =>
        Envelope + Math.Max((long)options.MaxCommandBytes + options.MaxBytesPerMessage, options.SnapshotChunkBytes);
}
