using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Logging;

namespace RaftOrleans.Grains;

/// <summary>Opens the directory with the disks of a silo's nodes, and reports what it did with a damaged log.</summary>
internal sealed partial class DataDirectory(WriteAheadLog log, SiloStart start, ClusterMetrics metrics, ILogger<DataDirectory> logger)
    : ISiloPart
{
    private readonly ILogger _logger = logger;

    /// <param name="clustering">The section <c>Orleans:Clustering</c>.</param>
    /// <exception cref="StorageDamagedException">The log is damaged, and the silo must not start without it. The message has the remedy.</exception>
    /// <exception cref="IOException">The directory cannot be used.</exception>
    public static WriteAheadLog Open(string path, RaftSiloOptions options, IConfiguration clustering)
    {
        try
        {
            RecoveryFiles.Continue(path);
            return WriteAheadLog.Open(path, options.Files, replacesDamaged: IsRememberedElsewhere(options, clustering));
        }
        catch (StorageDamagedException newer) when (newer.IsNewerFormat)
        {
            throw new StorageDamagedException($"{newer.Message}. This program is too old for the files; start the newer program", newer) { IsNewerFormat = true };
        }
        catch (StorageDamagedException damage)
        {
            throw new StorageDamagedException(
                $"no node starts, because {damage.Message}. No other silo is known to have the data; run raft recover to save what is"
                + " readable, or move all files of the directory away and restore a backup",
                damage);
        }
    }

    public void Join(SiloLifecycle lifecycle)
    {
        if (start.Plan.HasDefaultData)
        {
            LogDefault(log.Path);
        }

        if (log.EarlierDamage is { } damage)
        {
            metrics.CountDamagedFile(isRepaired: true);
            LogSetAside(damage, Path.Combine(log.Path, DamagedLog.DirectoryName));
        }
    }

    /// <summary>Whether the cluster knows without these files that their nodes had disks, so that none of the nodes starts as a new one.</summary>
    private static bool IsRememberedElsewhere(RaftSiloOptions options, IConfiguration clustering) =>
        options.Members.Count > 1
        || (options.Members.Count == 1 && options.Self == FoundingMembers.NoFounder)
        || options.Cluster is not null
        || DirectoryClustering.Type.Equals(clustering["ProviderType"], StringComparison.OrdinalIgnoreCase);

    [LoggerMessage(Level = LogLevel.Information, Message = "Without Raft:Data, this silo keeps its data in {Directory}")]
    private partial void LogDefault(string directory);

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "{Damage}. The damaged log is now in {Directory}, where it stays until a majority holds its data."
            + " This silo starts without it, and gets its data from the other silos")]
    private partial void LogSetAside(string damage, string directory);
}
