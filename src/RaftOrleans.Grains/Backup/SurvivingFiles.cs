using System.Text;
using System.Text.Json;

namespace RaftOrleans.Grains;

/// <summary>Reads the data directories of silos without a cluster: the disks of their nodes, and what they know of the groups.</summary>
internal sealed class SurvivingFiles
{
    /// <summary>The name of a control's record in <see cref="ClusterDocuments"/>, without the name of its group.</summary>
    private const string ControlPrefix = "raft-control/group/";

    private readonly Dictionary<string, ReadOnlyMemory<byte>> _documents = new(StringComparer.Ordinal);

    /// <summary>The disks by group.</summary>
    public SortedDictionary<string, List<SurvivingCopy>> Copies { get; } = new(StringComparer.Ordinal);

    public List<string> Damages { get; } = [];

    /// <summary>The records of the controls, by group.</summary>
    public SortedDictionary<string, ControlState> Controls { get; } = new(StringComparer.Ordinal);

    /// <param name="shared">The directory of <see cref="RaftSiloOptions.Cluster"/>, or null.</param>
    /// <exception cref="LabException">A directory has no log, or they belong to different clusters.</exception>
    public static async Task<SurvivingFiles> ReadAsync(IEnumerable<string> directories, string? shared)
    {
        SurvivingFiles found = new();
        List<LogInspection> logs = [.. directories.Select(LogInspection.Of)];
        logs.ForEach(found.Add);
        if (logs.Select(IdentityOf).Where(static identity => identity != Guid.Empty).Distinct().Count() > 1)
        {
            throw new LabException(LabFailure.Invalid, "the directories belong to different clusters");
        }

        found.AddFounders();
        foreach (string name in shared is null ? [] : found.Copies.Keys.Select(static group => ControlPrefix + group).ToArray())
        {
            found._documents[name] = (await new SharedDocuments(shared!).ReadAsync(name)).Bytes;
        }

        foreach ((string name, ReadOnlyMemory<byte> record) in found._documents.Where(static one => one.Key.StartsWith(ControlPrefix, StringComparison.Ordinal) && !one.Value.IsEmpty))
        {
            found.Controls[name[ControlPrefix.Length..]] = JsonSerializer.Deserialize<ControlState>(record.Span)!;
        }

        return found;
    }

    private static Guid IdentityOf(LogInspection log) =>
        log.Documents.TryGetValue(SiloGate.OwnName, out ReadOnlyMemory<byte> mark) ? JsonSerializer.Deserialize<ClusterMark>(mark.Span)!.Identity : Guid.Empty;

    private void Add(LogInspection log)
    {
        if (!log.HasLog)
        {
            throw new LabException(LabFailure.Invalid, RecoveryFiles.FindArchive(log.Path) is null
                ? $"'{log.Path}' holds no log; name the directory of the setting Raft:Data"
                : $"'{log.Path}' has been recovered already; start its silo");
        }

        if (log.Documents.TryGetValue(SiloGate.OwnName, out ReadOnlyMemory<byte> mark) && JsonSerializer.Deserialize<ClusterMark>(mark.Span)!.Version > VersionRange.Current.Max)
        {
            throw new LabException(LabFailure.Invalid, $"a newer RaftOrleans has written '{log.Path}'; recover it with that version");
        }

        Damages.AddRange(log.Nodes.Select(static node => node.Damage).Prepend(log.Damage).OfType<string>());
        foreach ((string name, ReadOnlyMemory<byte> bytes) in log.Documents)
        {
            _documents[name] = bytes;
        }

        foreach (StoredNode node in log.Nodes.Where(static node => node.Name.Contains('/', StringComparison.Ordinal)))
        {
            (string group, NodeId server) = GrainKeys.Parse(node.Name);
            if (group == ClusterView.Founders || new GroupSpecification { Name = group }.Validate().Count == 0)
            {
                List<SurvivingCopy> copies = Copies.GetValueOrDefault(group) ?? (Copies[group] = []);
                copies.AddRange(node.State is null ? [] : [new SurvivingCopy(new NodeId(server.Number, node.Owner), log.Path, node.State)]);
            }
        }
    }

    /// <summary>The founding group is not restored, because it lists the old silos and disks. Only its knowledge of the groups is used.</summary>
    private void AddFounders()
    {
        if (Copies.Remove(ClusterView.Founders, out List<SurvivingCopy>? copies) && SurvivingCopies.Choose(copies, BackupRules.Correct) is { } best)
        {
            foreach (DocumentItem document in ((DocumentStore)best.Image.Replay(new DocumentStore()).Machine).Documents)
            {
                _documents[Encoding.UTF8.GetString(document.Key)] = document.Content.ToArray();
            }
        }
    }
}
