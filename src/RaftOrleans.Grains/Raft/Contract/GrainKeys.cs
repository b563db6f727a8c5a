using System.Runtime.CompilerServices;

namespace RaftOrleans.Grains;

/// <remarks>Many storage providers key a record by type and key of its grain, so records belong to fixed ids that never change.</remarks>
internal static class GrainKeys
{
    /// <summary>The key of a node's grain; it stays the same when the node loses its disk.</summary>
    public static string Of(string group, NodeId node) => $"{group}/{node.WithoutIncarnation()}";

    /// <summary>Whose the records of the list of groups are.</summary>
    public static GrainId RecordsOfDirectory { get; } = GrainId.Create("groupdirectory", IGroupDirectoryGrain.Key);

    public static GrainId RecordsOfKeeper { get; } = GrainId.Create("keeper", IKeeperGrain.Key);

    /// <summary>The owner of a control's records. Some providers parse keys as numbers, and confuse <c>ab</c> and <c>AB</c>.</summary>
    public static GrainId RecordsOfControl(string group) => GrainId.Create("control", $"group/{group}");

    /// <summary>Whose the records of a node's disk are.</summary>
    public static GrainId RecordsOfNode(string group, NodeId node) => GrainId.Create("raftnode", Of(group, node));

    /// <summary>Reads a node's key.</summary>
    /// <exception cref="ArgumentException">It is no such key.</exception>
    public static (string Group, NodeId Node) Parse(string key)
    {
        int slash = key.LastIndexOf('/');
        return slash > 0 && NodeId.TryParse(key[(slash + 1)..], out NodeId node)
            ? (key[..slash], node)
            : throw new ArgumentException($"'{key}' is not 'group/n1'", nameof(key));
    }

    public static IRaftNodeGrain GetNode(this IGrainFactory grains, string group, NodeId node) => grains.GetNode(Of(group, node));

    public static IRaftNodeGrain GetNode(this IGrainFactory grains, string key) => References<IRaftNodeGrain>.Get(grains, key);

    public static IControlGrain GetControl(this IGrainFactory grains, string group) => References<IControlGrain>.Get(grains, group);

    public static IEventFeedGrain GetEventFeed(this IGrainFactory grains, string group) => References<IEventFeedGrain>.Get(grains, group);

    public static IGroupDirectoryGrain GetDirectory(this IGrainFactory grains) => References<IGroupDirectoryGrain>.Get(grains, IGroupDirectoryGrain.Key);

    public static IKeeperGrain GetKeeper(this IGrainFactory grains) => References<IKeeperGrain>.Get(grains, IKeeperGrain.Key);

    /// <summary>Remembers the types of a grain interface. Orleans finds them by reflection for each reference, a tenth of the cost of a new group.</summary>
    private static class References<T>
        where T : IGrainWithStringKey
    {
        private static readonly ConditionalWeakTable<IGrainFactory, GrainReference> Samples = [];

        public static T Get(IGrainFactory grains, string key)
        {
            if (!string.IsNullOrWhiteSpace(key) && Samples.TryGetValue(grains, out GrainReference? sample))
            {
                return (T)grains.GetGrain(GrainId.Create(sample.GrainId.Type, key), sample.InterfaceType);
            }

            T grain = grains.GetGrain<T>(key);
            if (grain is GrainReference reference)
            {
                Samples.TryAdd(grains, reference);
            }

            return grain;
        }
    }
}
