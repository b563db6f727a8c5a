namespace RaftOrleans.Library;

/// <summary>What a starting silo has found out for <see cref="IdentityJudge"/>.</summary>
/// <param name="Own">The silo as its settings describe it, with the log that it has opened.</param>
/// <param name="Files">The silo that has last run with its directory.</param>
internal sealed record IdentityFacts(IdentityRecord Own, IdentityRecord Files)
{
    /// <summary>The data directory, for messages.</summary>
    public string? Directory { get; init; }

    /// <summary>Whether the directory has the disk of a node.</summary>
    public bool HasDisks { get; init; }

    /// <summary>Whether the shared data lasts as long as the files, as with founding silos or a shared directory.</summary>
    public bool IsBoundToCluster { get; init; }

    /// <summary>The service whose data the settings take over.</summary>
    public string? FormerService { get; init; }

    public bool AllowsFounding { get; init; } = true;

    /// <summary>Whether the cluster has founding silos, and this is none of them.</summary>
    public bool LacksSeat { get; init; }

    /// <summary>Where a running founding silo has said that it has this silo's log.</summary>
    public string? OriginalAt { get; init; }

    /// <summary>The record of the cluster; null while the silo cannot read the shared data. The following facts come from that data too.</summary>
    public IdentityRecord? Shared { get; init; }

    /// <summary>The name under which the cluster knows this silo's log.</summary>
    public string? NameOfLog { get; init; }

    /// <summary>The log with which a silo of this name has last run.</summary>
    public Guid LogOfName { get; init; }

    /// <summary>The other silos that are not listed as dead: those of this deployment, and those of the one that has used the shared data before.</summary>
    public IReadOnlyList<ListedSilo> Listed { get; init; } = [];

    /// <summary>Whether the directory has last run in a cluster as this very silo.</summary>
    public bool IsRestart => Files.Cluster != Guid.Empty && (Files.Silo, Files.Address, Files.ClusterId) == (Own.Silo, Own.Address, Own.ClusterId);
}

internal sealed record ListedSilo(string Name, string Address, string ClusterId, bool IsActive)
{
    public SiloSigns Signs { get; init; }
}

/// <summary>What a starting silo has seen of a listed one.</summary>
/// <param name="IsOpen">Its port accepts connections. The listener may be another program, or the silo of another list.</param>
/// <param name="HasWritten">It has written a keep-alive into this list while the starting silo watched.</param>
/// <param name="HasEnded">Its process is gone, or it has written no keep-alive for too long.</param>
internal readonly record struct SiloSigns(bool IsOpen, bool HasWritten, bool HasEnded);

/// <summary>The silo is admitted if both parts are null.</summary>
/// <param name="Refusal">Why it must not run, with both identities and the remedy.</param>
/// <param name="Wait">Completes "This silo waits", if the facts do not decide yet.</param>
internal readonly record struct IdentityVerdict(string? Refusal, string? Wait);
