namespace RaftOrleans;

/// <summary>The founding silos, which keep the list of all silos of a cluster: for silos that find each other without anything shared.</summary>
/// <remarks>In a configuration it is the section <c>Orleans:Clustering</c> with <c>"ProviderType": "Raft"</c>.</remarks>
public sealed class RaftClusteringOptions
{
    /// <summary>
    /// The founding silos as <c>address:port</c>, 1 to 9, usually 3 or 5: the same list in the same order for all silos and clients. The port
    /// is one of their own, neither that of the silo nor that of its gateway. A majority of them must run.
    /// </summary>
    public IList<string> Members { get; set; } = [];

    /// <summary>
    /// Which of them this silo is, or <c>none</c>. By default its files tell, or else the one member that has an address of this machine.
    /// </summary>
    public string? Self { get; set; }

    /// <summary>
    /// Where this silo listens, as <c>host:port</c>, if it takes the seat of a founding silo. By default that is its own address with the
    /// port of the members, or with its silo port + 300 where silos share a machine.
    /// </summary>
    public string? Seat { get; set; }

    /// <summary>
    /// What silos and clients prove to know to each other; at least 16 characters. Who knows it can read and change the list of silos. It can
    /// be left out where all founding silos have loopback addresses.
    /// </summary>
    public string? Secret { get; set; }

    /// <summary>
    /// The IP address on which this silo listens, such as <c>0.0.0.0</c>, where the others reach it through another one. With <c>:port</c>, its
    /// member listens on that port. By default it listens where it is reached.
    /// </summary>
    public string? Listen { get; set; }

    /// <summary>The section that messages name.</summary>
    internal string Section { get; set; } = Grains.SettingNames.OrleansClustering;
}
