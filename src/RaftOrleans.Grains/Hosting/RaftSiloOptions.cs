namespace RaftOrleans;

/// <summary>How <see cref="RaftSiloExtensions.AddRaftSilo"/> sets up a silo: the section <c>Raft</c> of the configuration.</summary>
/// <remarks>
/// Silos find each other by <see cref="Members"/>, by <see cref="Cluster"/>, or by what the section <c>Orleans:Clustering</c> says. Without
/// any of them the silo is alone, on a loopback address. Names and ports that are not set come from the section <c>Orleans</c>, too.
/// </remarks>
public sealed class RaftSiloOptions
{
    /// <summary>
    /// The name of the silo. Its nodes and its files belong to this name, so it must stay the same. Default: the name of the machine, with the
    /// port where several silos share the machine.
    /// </summary>
    public string? Name { get; set; }

    /// <summary>The directory with the disks of the silo's nodes. Default: none; the disks are in memory, which only a lone silo may do.</summary>
    public string? Data { get; set; }

    /// <summary>The IP address under which other silos find this one. Default: that of <see cref="Self"/>, or loopback.</summary>
    public string? Address { get; set; }

    /// <summary>The port for other silos; 1 to 65535. Default: 11111, or the own member's port + 100 where members share a machine.</summary>
    public int? Port { get; set; }

    /// <summary>
    /// The port for clients of Orleans; 1 to 65535, 0 for none. Default: 30000, or the own member's port + 200 where members share a machine.
    /// </summary>
    public int? GatewayPort { get; set; }

    /// <summary>
    /// How many silos must be there before registered groups are made; 1 to 1,000. Default: the number of <see cref="Members"/>, or of the
    /// nodes of the largest group.
    /// </summary>
    public int? Silos { get; set; }

    /// <summary>
    /// How long a silo may be silent before the others take it for lost and activate its grains; 1 s to 5 min. A silo that was only slow has to
    /// start again then. Default: 1.5 s.
    /// </summary>
    public TimeSpan LostAfter { get; set; } = TimeSpan.FromSeconds(1.5);

    /// <summary>A directory that all silos of the cluster share, by which they find each other.</summary>
    public string? Cluster { get; set; }

    /// <summary>The founding silos as <c>host:port</c>, the same list for all silos. They need nothing else to find each other.</summary>
    public IList<string> Members { get; set; } = [];

    /// <summary>Which of the <see cref="Members"/> this silo is, or <c>none</c>. Default: the one with an address of this machine.</summary>
    public string? Self { get; set; }

    /// <summary>A secret that all silos share. Members on other machines need it.</summary>
    public string? Secret { get; set; }

    /// <summary>
    /// Whether the silo accepts the faults of the laboratory, such as crashes and partitions, from clients and from the console. Default: only in
    /// the environment Development.
    /// </summary>
    public bool? AllowFaults { get; set; }
}
