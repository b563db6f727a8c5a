using RaftOrleans.Grains;

namespace RaftOrleans;

/// <summary>How <see cref="RaftSiloExtensions.AddRaftSilo"/> sets up a silo: the section <c>Raft</c> of the configuration.</summary>
/// <remarks>
/// Silos find each other by <see cref="Members"/>, by <see cref="Cluster"/>, or by what the section <c>Orleans:Clustering</c> says. Without
/// any of them the silo is alone, on a loopback address. Names and ports that are not set come from the section <c>Orleans</c>, too.
/// </remarks>
public sealed class RaftSiloOptions
{
    private TimeSpan _lostAfter = TimeSpan.FromSeconds(1.5);
    private TimeSpan? _probeTimeout;

    /// <summary>
    /// The name of the silo. Its nodes and its files belong to this name, so it must stay the same. Default: the name of the machine, with the
    /// port where several silos share the machine.
    /// </summary>
    public string? Name { get; set; }

    /// <summary>The directory with the disks of the silo's nodes. Default: none; the disks are in memory, which only a lone silo may do.</summary>
    public string? Data { get; set; }

    /// <summary>The IP address under which other silos find this one. Default: the one that leads to the members, or loopback.</summary>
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
    public TimeSpan LostAfter
    {
        get => _lostAfter;
        set => (_lostAfter, _probeTimeout) = (value, null);
    }

    /// <summary>A directory that all silos of the cluster share, by which they find each other.</summary>
    public string? Cluster { get; set; }

    /// <summary>The founding silos as <c>host:port</c>, the same list for all silos. They need nothing else to find each other.</summary>
    public IList<string> Members { get; set; } = [];

    /// <summary>Which of the <see cref="Members"/> this silo is, or <c>none</c>. Default: the one that its files or its addresses show.</summary>
    public string? Self { get; set; }

    /// <summary>A secret that all silos share. Members on other machines need it.</summary>
    public string? Secret { get; set; }

    /// <summary>
    /// Whether the silo accepts the faults of the laboratory, such as crashes and partitions, from clients and from the console. Default: only in
    /// the environment Development.
    /// </summary>
    public bool? AllowFaults { get; set; }

    /// <summary>A silo is lost when it has missed so many answers in a row.</summary>
    internal int MissedProbes { get; set; } = 3;

    /// <summary>The time for one answer. It replaces <see cref="LostAfter"/> until that is set again.</summary>
    internal TimeSpan ProbeTimeout
    {
        get => _probeTimeout ?? (LostAfter / MissedProbes);
        set => _probeTimeout = value;
    }

    /// <summary>Whether each node belongs to one silo although its disk is not in files.</summary>
    internal bool HasHomes { get; set; }

    /// <summary>The grain storage provider that holds the disks of nodes in place of <see cref="Data"/>.</summary>
    internal string? GrainStorage { get; set; }

    internal WriteAheadLogOptions? Files { get; set; }

    internal GroupKeys Groups { get; set; } = GroupKeys.None;

    /// <summary>Opens <see cref="Data"/> for a program that treats failures itself.</summary>
    internal Func<WriteAheadLog>? OpenData { get; set; }

    /// <summary>Whether this is <c>raft-silo</c>. It may keep the disks of a cluster in memory, and its code never adds clustering.</summary>
    internal bool IsLaboratory { get; set; }
}
