namespace RaftOrleans.Library.Search;

/// <summary>What the silos of a cluster share: its identity, its list of silos, and the names of their logs. It is always in reach.</summary>
/// <param name="place">Where the settings of a silo find it.</param>
internal sealed class SharedData(string place)
{
    public string Place => place;

    /// <summary>The groups that it knows; null before the first silo, and for a copy, whose groups are not simulated.</summary>
    public KeptCluster? Cluster { get; set; }

    public IdentityRecord Record { get; set; } = new();

    /// <summary>The admitted silos that are not declared dead.</summary>
    public List<SimulatedStart> Listed { get; private init; } = [];

    /// <summary>The name and log of each admitted silo, the latest last.</summary>
    public List<(string Name, Guid Log)> Logs { get; private init; } = [];

    public SharedData Copy() => new($"a copy of {place}") { Record = Record, Listed = [.. Listed], Logs = [.. Logs] };
}

/// <summary>The settings that say which cluster a silo belongs to.</summary>
/// <param name="Shared">Where its members or its shared directory lead.</param>
internal sealed record JoinSettings(string Service, string ClusterId, SharedData Shared)
{
    public bool AllowsFounding { get; init; }

    public override string ToString() => $"service '{Service}' and cluster '{ClusterId}' at {Shared.Place}";
}
