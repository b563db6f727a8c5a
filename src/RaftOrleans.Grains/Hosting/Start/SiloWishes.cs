namespace RaftOrleans.Grains;

/// <summary>What the application has asked for so far, by its code and by the providers that the section <c>Orleans</c> names.</summary>
internal sealed record SiloWishes
{
    /// <summary>It has called <c>AddRaftSilo</c>.</summary>
    public bool Silo { get; init; }

    /// <summary>The arguments of those calls.</summary>
    public Action<RaftSiloOptions>? Configure { get; init; }

    /// <summary>Follows those arguments, so that the silo of a test never opens the files or ports of production.</summary>
    public Action<RaftSiloOptions>? Override { get; init; }

    /// <summary>It has called <c>AddRaftGrains</c>.</summary>
    public bool Lab { get; init; }

    /// <summary>It has a storage, reminder or directory provider.</summary>
    public bool Provider { get; init; }

    /// <summary>The configuration names such a provider.</summary>
    public bool ConfiguredProvider { get; init; }

    /// <summary>It has called <c>UseRaftClustering</c>.</summary>
    public bool Founders { get; init; }

    /// <summary>The configuration names the clustering provider <c>Raft</c>.</summary>
    public bool ConfiguredFounders { get; init; }

    /// <summary>The path of the clustering provider <c>Directory</c>.</summary>
    public string? SharedDirectory { get; init; }

    /// <summary>The argument of <c>AddRaftFiles</c>.</summary>
    public WriteAheadLog? Files { get; init; }

    /// <summary>It has named a grain storage for the disks of nodes in <c>AddRaftGrains</c>.</summary>
    public bool DisksInStorage { get; init; }

    /// <summary>The directory that its environment offers in place of <c>Raft:Data</c>; see <see cref="DevelopmentData"/>.</summary>
    public string? DefaultData { get; init; }

    /// <summary>A test cluster chooses names, ports, disks and clustering.</summary>
    public bool TestCluster { get; init; }
}
