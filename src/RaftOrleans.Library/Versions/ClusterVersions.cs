using System.Text.Json.Serialization;

namespace RaftOrleans.Library;

/// <summary>What each version allows a silo to send and write. A silo reads everything that its program knows, whichever version is active.</summary>
/// <remarks>Versions below <see cref="Marks"/> are never active. They are listed where stored data depends on them.</remarks>
internal static class ClusterVersions
{
    /// <summary>The formats of the first program whose silos can be upgraded one at a time.</summary>
    public const int First = 1;

    /// <summary>Backups whose states can have the fences of <see cref="ClearedStates"/>.</summary>
    public const int Limits = 3;

    /// <summary>Grain states from the serializer that a storage's settings choose.</summary>
    public const int Conventions = 8;

    /// <summary>Grain states that name their serializer.</summary>
    public const int Marks = 9;

    /// <summary>Grain states in the default format that keeps every value.</summary>
    public const int WholeStates = 10;
}

/// <summary>The shared document that names a cluster and its active version. Each silo keeps a copy in its files.</summary>
/// <param name="Identity">Chosen at random with the document. It is empty in files that belong to no cluster.</param>
internal sealed record ClusterMark(Guid Identity, int Version)
{
    /// <summary>Counts the joins of programs that support no higher version. Each starts the time until the version rises again.</summary>
    public long OldJoins { get; init; }

    /// <summary>
    /// Whether the version has risen past <see cref="ClusterVersions.Conventions"/> in one step. No older program can drop it then.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool SkippedConventions { get; init; }

    public ClusterMark RaisedTo(int version) => this with
    {
        Version = version,
        SkippedConventions = SkippedConventions || (Version < ClusterVersions.Conventions && version > ClusterVersions.Conventions),
    };

    public ClusterMark JoinedBy(VersionRange program) => program.Max > Version ? this : this with { OldJoins = OldJoins + 1 };
}
