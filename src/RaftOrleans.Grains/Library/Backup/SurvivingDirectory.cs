using System.Text;
using System.Text.Json;

namespace RaftOrleans.Grains;

/// <summary>One log that a recovery has read, with what it says about its cluster.</summary>
/// <param name="IsNamed">Whether the operator has named it.</param>
/// <param name="IsSetAside">Whether the product has set it aside in a directory that the operator has named.</param>
internal sealed record SurvivingDirectory(DirectorySalvage Files, bool IsNamed, bool IsSetAside)
{
    /// <summary>The name of a control's record in <see cref="ClusterDocuments"/>, without the name of its group.</summary>
    public const string ControlPrefix = "raft-control/group/";

    private readonly Dictionary<string, Cover> _pasts = new(StringComparer.Ordinal);

    public string Place => Files.Place;

    /// <summary>Empty if the files do not say it. A silo that is alone has it only in the shared mark, which is in its files too.</summary>
    public Guid Cluster => MarkOf(SiloGate.OwnName)?.Identity is { } own && own != Guid.Empty
        ? own
        : MarkOf(SiloGate.SharedName)?.Identity ?? Guid.Empty;

    /// <summary>The subdirectory of <see cref="RaftSiloOptions.Cluster"/> with which the silo has last run, or null.</summary>
    public string? Shared => Files.Documents.TryGetValue(IdentityCheck.OwnName, out ReadOnlyMemory<byte> record) && !record.IsEmpty
        && JsonSerializer.Deserialize<IdentityRecord>(record.Span)!.Places is [var place] && Path.IsPathFullyQualified(place)
        ? place
        : null;

    public int Version => MarkOf(SiloGate.OwnName)?.Version ?? 0;

    /// <summary>The groups as these files alone know them.</summary>
    public Dictionary<string, ControlState> Records => field ??= RecordsIn(Files.Documents.Concat(DocumentsOf(
        GroupRecovery.Join(Files.Nodes.FindAll(static node => node.Group == ClusterView.Founders), hasDocuments: true).Copy)));

    public static IEnumerable<KeyValuePair<string, ReadOnlyMemory<byte>>> DocumentsOf(SurvivingCopy? founders) =>
        from document in founders is null ? [] : ((DocumentStore)founders.Image.Replay(new DocumentStore()).Machine).Documents
        select KeyValuePair.Create(Encoding.UTF8.GetString(document.Key), (ReadOnlyMemory<byte>)document.Content.ToArray());

    /// <param name="documents">A later one replaces an earlier one of its name.</param>
    public static Dictionary<string, ControlState> RecordsIn(IEnumerable<KeyValuePair<string, ReadOnlyMemory<byte>>> documents) => documents
        .Where(static one => one.Key.StartsWith(ControlPrefix, StringComparison.Ordinal))
        .Reverse().DistinctBy(static one => one.Key).Where(static one => !one.Value.IsEmpty)
        .ToDictionary(
            static one => one.Key[ControlPrefix.Length..], static one => JsonSerializer.Deserialize<ControlState>(one.Value.Span)!);

    /// <exception cref="LabException">A newer program has written it.</exception>
    public void Read()
    {
        try
        {
            Files.Read();
        }
        catch (StorageDamagedException newer) when (newer.IsNewerFormat)
        {
            throw Newer();
        }

        if (Version > VersionRange.Current.Max)
        {
            throw Newer();
        }

        Files.Nodes.FindAll(static node => node is { Life: Coverage.UnknownLife, Group: not null }).ForEach(InferLife);
    }

    /// <summary>Whether both logs have one past. Older files that were put back begin a second one, for all their groups at once.</summary>
    public Cover SharesPastWith(SurvivingDirectory other)
    {
        if (Place == other.Place)
        {
            return Cover.Yes;
        }

        if (!_pasts.TryGetValue(other.Place, out Cover past))
        {
            past = EitherOf(Files.Runs.Continues(other.Files.Runs), other.Files.Runs.Continues(Files.Runs));
            _pasts[other.Place] = past = past == Cover.Unknown ? CompareFounders(other) : past;
        }

        return past;
    }

    public bool IsEarlierCopyOf(SurvivingDirectory other) =>
        !other.IsSetAside && Files.Log is not null && Files.Log == other.Files.Log && Files.LastFrame < other.Files.LastFrame;

    private static Cover EitherOf(Cover one, Cover other) => (one, other) switch
    {
        (Cover.Yes, _) or (_, Cover.Yes) => Cover.Yes,
        (Cover.No, Cover.No) => Cover.No,
        _ => Cover.Unknown,
    };

    /// <summary>The founders write every few seconds, and keep their entries for hours.</summary>
    private Cover CompareFounders(SurvivingDirectory other)
    {
        if (Files.OwnCopyOf(ClusterView.Founders) is not { } own || other.Files.OwnCopyOf(ClusterView.Founders) is not { } others)
        {
            return Cover.Unknown;
        }

        // A later leader may have replaced a last entry, so only the comparison of both logs can prove two pasts.
        if (CopyComparison.Of(own, others) == Cover.No)
        {
            return Cover.No;
        }

        Cover ends = EitherOf(Coverage.ByContent(own.History, others.Mark), Coverage.ByContent(others.History, own.Mark));
        return ends == Cover.Yes ? Cover.Yes : Cover.Unknown;
    }

    /// <summary>The disk of an earlier release has no life, but a record in the same log may name its member.</summary>
    private void InferLife(NodeRemains node)
    {
        if (node.Group == ClusterView.Founders)
        {
            node.Life = Coverage.FirstLife;
        }
        else if (!Files.HasGaps && node.Source == Place && Records.GetValueOrDefault(node.Group!) is { } record
            && record.Nodes.Any(id => GrainKeys.Of(node.Group!, id) == node.Name && record.Current(id.Number).Incarnation == node.Owner))
        {
            node.Life = record.History.Life;
        }
    }

    private ClusterMark? MarkOf(string name) =>
        Files.Documents.TryGetValue(name, out ReadOnlyMemory<byte> mark) ? JsonSerializer.Deserialize<ClusterMark>(mark.Span) : null;

    private LabException Newer() => new(LabFailure.Invalid, $"a newer RaftOrleans has written '{Place}'; recover it with that version");
}
