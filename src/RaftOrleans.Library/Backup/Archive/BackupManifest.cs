using System.Text.Json;
using System.Text.Json.Serialization;

namespace RaftOrleans.Library;

/// <summary>The table of contents of an archive.</summary>
/// <remarks>
/// An archive is a ZIP file. It has the <see cref="GroupImage"/> of each group as <c>groups/1</c>, <c>groups/2</c> and so on, then this record as
/// <c>manifest.json</c>, and the SHA-256 of that file in <c>manifest.sha256</c>. The files are numbered, because names of groups may differ only in case.
/// </remarks>
internal sealed record BackupManifest(int Format, Guid Id, Guid Cluster, DateTimeOffset Time, TimeSpan MaxPause, IReadOnlyList<SavedGroup> Groups)
{
    public const int FirstFormat = 1;
    public const int CurrentFormat = 4;
    public const string FileName = "manifest.json";
    public const string ChecksumName = "manifest.sha256";

    public static readonly JsonSerializerOptions Json = new()
    {
        WriteIndented = true,
        IgnoreReadOnlyProperties = true,
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
    };

    /// <summary>The version of the cluster with which each format begins.</summary>
    private static readonly int[] FirstVersions =
        [ClusterVersions.First, ClusterVersions.Limits, ClusterVersions.Marks, ClusterVersions.WholeStates];

    /// <summary>Whether the cluster may have had more groups. Their names then do not tell how many a storage had.</summary>
    public bool LacksGroups { get; init; }

    /// <summary>The cluster whose files a recovery has read; empty for a backup, or if the files do not say it.</summary>
    public Guid RecoveredFrom { get; init; }

    /// <inheritdoc cref="BackupInfo.Losses"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Losses { get; init; }

    /// <summary>
    /// The format for the data of a cluster with this version. An older program would skip or misread what it does not know.
    /// </summary>
    public static int FormatAt(int version) => FirstVersions.Count(first => first <= Math.Max(version, ClusterVersions.First));

    /// <summary>The version that a cluster needs to restore this format.</summary>
    public static int VersionOf(int format) => FirstVersions[format - FirstFormat];

    public static string FileOf(int place) => FormattableString.Invariant($"groups/{place + 1}");

    public BackupInfo ToInfo()
    {
        BackupGroup[] groups = [.. Groups.Select(static group => new BackupGroup(group.Name, group.Specification?.StateMachine, group.Index, group.Bytes))];
        return new BackupInfo(Id, Cluster, Time, groups) { MaxPause = MaxPause, Losses = Losses ?? [] };
    }
}

/// <param name="Specification">How the group was made; null if surviving files did not say it.</param>
internal sealed record SavedGroup(string Name, GroupSpecification? Specification, long Index, long Bytes, string Sha256)
{
    /// <summary>The life of the group that was saved; see <see cref="Storage.Coverage"/>.</summary>
    public long Life { get; init; }
}
