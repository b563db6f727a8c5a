using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Orleans.Configuration;

namespace RaftOrleans.Grains;

/// <summary>Raises the limit of messages between silos as far as nodes need it. Orleans closes the connection over a larger message.</summary>
internal static class MessageSize
{
    /// <summary>The most that any options let a leader have in flight.</summary>
    private const int Largest = (1 << 30) + (64 << 20);

    /// <summary>Covers an envelope of several messages, and all headers.</summary>
    private const long Envelope = 20 << 20;

    /// <summary>Makes room for the registered groups. Orleans' default is enough for the default options.</summary>
    public static void FitRegisteredGroups(IServiceCollection services) =>
        services.AddOptions<SiloMessagingOptions>().PostConfigure<IEnumerable<GroupSpecification>, IOptions<RaftGrainsOptions>>(
            static (messaging, groups, grains) =>
                Raise(messaging, groups.Select(group => NeedOf(grains.Value.GroupKeys.ApplyTo(group).Options)).DefaultIfEmpty(Envelope).Max()));

    /// <summary>Makes room for groups that users create or change later, with any options.</summary>
    public static void FitAnyGroup(IServiceCollection services) =>
        services.PostConfigure<SiloMessagingOptions>(static messaging => Raise(messaging, Largest));

    private static long NeedOf(RaftOptions options) =>
        Envelope + Math.Max((long)options.MaxCommandBytes + options.MaxBytesPerMessage, options.SnapshotChunkBytes);

    private static void Raise(SiloMessagingOptions messaging, long bytes) =>
        messaging.MaxMessageBodySize = (int)Math.Max(messaging.MaxMessageBodySize, Math.Min(bytes, Largest));
}
