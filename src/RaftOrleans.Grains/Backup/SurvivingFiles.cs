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

    /// <summary>The identity of their cluster; empty if the files do not say it.</summary>
    public Guid Cluster { get; private set; }

    /// <summary>The highest version of the cluster that the files name.</summary>
    public int Version { get; private set; }

    /// <summary>Whether the files have the list of all groups. The shared directory only answers for groups that are known by name.</summary>
    public bool HasList { get; private set; }

    public List<string> Damages { get; } = [];

    /// <summary>The copies may read from them.</summary>
    public List<StateStores> Stores { get; } = [];

    /// <summary>The records of the controls, by group.</summary>
    public SortedDictionary<string, ControlState> Controls { get; } = new(StringComparer.Ordinal);

    /// <param name="shared">The directory of <see cref="RaftSiloOptions.Cluster"/>, or null.</param>
    /// <exception cref="LabException">A directory has no log, or they belong to different clusters.</exception>
    public static async Task<SurvivingFiles> ReadAsync(IEnumerable<string> directories, string? shared)
    {
        SurvivingFiles found = new();
        List<LogInspection> logs = [.. directories.Select(RecoveryFiles.FindOldLog).Select(LogInspection.Of)];
        logs.ForEach(found.Add);
        found.Cluster = logs.Select(IdentityOf).FirstOrDefault(static identity => identity != Guid.Empty);
        if (logs.Find(log => IdentityOf(log) != Guid.Empty && IdentityOf(log) != found.Cluster) is { } other)
        {
            throw new LabException(
                LabFailure.Invalid,
                $"'{other.Path}' and '{logs.Find(log => IdentityOf(log) == found.Cluster)!.Path}' belong to different clusters; name only those of the lost one."
                    + " A directory that was empty before a failed start belongs to a new cluster");
        }

        found.AddFounders();
        found.HasList = found._documents.Keys.Any(static name => name.StartsWith(ControlPrefix, StringComparison.Ordinal));
        await (shared is null ? Task.CompletedTask : found.AddSharedAsync(shared));
        foreach ((string name, ReadOnlyMemory<byte> record)
            in found._documents.Where(static one => one.Key.StartsWith(ControlPrefix, StringComparison.Ordinal) && !one.Value.IsEmpty))
        {
            found.Controls[name[ControlPrefix.Length..]] = JsonSerializer.Deserialize<ControlState>(record.Span)!;
        }

        return found;
    }

    /// <summary>A silo that is alone has the identity only in the shared mark, which is in its files too.</summary>
    private static Guid IdentityOf(LogInspection log) =>
        MarkIn(log, SiloGate.OwnName)?.Identity is { } own && own != Guid.Empty ? own : MarkIn(log, SiloGate.SharedName)?.Identity ?? Guid.Empty;

    private static ClusterMark? MarkIn(LogInspection log, string name) =>
        log.Documents.TryGetValue(name, out ReadOnlyMemory<byte> mark) ? JsonSerializer.Deserialize<ClusterMark>(mark.Span) : null;

    private void Add(LogInspection log)
    {
        if (!log.HasLog)
        {
            throw new LabException(LabFailure.Invalid, $"'{log.Path}' holds no log; name the directory of the setting Raft:Data");
        }

        Version = Math.Max(Version, MarkIn(log, SiloGate.OwnName)?.Version ?? 0);
        if (Version > VersionRange.Current.Max)
        {
            throw new LabException(LabFailure.Invalid, $"a newer RaftOrleans has written '{log.Path}'; recover it with that version");
        }

        Stores.Add(log.Stores!);
        Damages.AddRange(log.Nodes.Select(static node => node.Damage).Prepend(log.Damage).OfType<string>());
        foreach ((string name, ReadOnlyMemory<byte> bytes) in log.Documents)
        {
            _documents[name] = bytes;
        }

        foreach (StoredNode node in log.Nodes.Where(static node => node.Name.Contains('/', StringComparison.Ordinal)))
        {
            (string group, NodeId server) = GrainKeys.Parse(EarlierDisks.NodeOf(node.Name));
            if (group == ClusterView.Founders || new GroupSpecification { Name = group }.Validate().Count == 0)
            {
                List<SurvivingCopy> copies = Copies.GetValueOrDefault(group) ?? (Copies[group] = []);
                copies.AddRange(node.State is null ? [] : [new SurvivingCopy(new NodeId(server.Number, node.Owner), log.Path, node.State)]);
            }
        }
    }

    /// <summary>Each cluster has a subdirectory of the shared directory.</summary>
    private async Task AddSharedAsync(string directory)
    {
        foreach (SharedDocuments shared in Directory.GetDirectories(directory).Select(static path => new SharedDocuments(path)))
        {
            DocumentVersion mark = await shared.ReadAsync(SiloGate.SharedName);
            if ((mark.Version == 0 ? Guid.Empty : JsonSerializer.Deserialize<ClusterMark>(mark.Bytes.Span)!.Identity) == Cluster)
            {
                foreach (string name in Copies.Keys.Select(static group => ControlPrefix + group))
                {
                    _documents[name] = (await shared.ReadAsync(name)).Bytes;
                }

                return;
            }
        }

        throw new LabException(LabFailure.Invalid, $"'{directory}' is not the shared directory of the cluster that these files belong to");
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
