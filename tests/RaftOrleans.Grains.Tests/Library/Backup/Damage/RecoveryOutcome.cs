using System.IO.Compression;
using System.Security.Cryptography;
using System.Text.RegularExpressions;
using RaftOrleans.Consensus;

namespace RaftOrleans.Grains.Tests.Backup;

/// <summary>How the backup of a recovery compares with what was written.</summary>
/// <param name="Wrong">The states that are missing, stale or back.</param>
/// <param name="Listed">The states that the losses cover.</param>
/// <param name="Losses">As the backup has them.</param>
internal sealed partial record RecoveryOutcome(int Wrong, int Listed, IReadOnlyList<string> Losses)
{
    /// <summary>Recovers, and checks that no file has changed, no content is invented, and each wrong state is listed.</summary>
    public static async Task<RecoveryOutcome> OfAsync(WrittenDirectory written, string[] directories, Func<string, Stream>? open = null)
    {
        (string[] before, string backup) = (FingerprintOf(directories), written.At("recovered.backup"));
        RaftRecovery recovery = await RaftRecovery.PlanAsync(directories, cluster: null, open ?? ReadableFile.OpenShared);
        await recovery.SaveAsync(backup);
        recovery.CloseFiles();
        Assert.Equal(before, FingerprintOf(directories));

        BackupInfo info = await BackupInfo.InspectAsync(backup);
        Dictionary<(string Group, string Name), string> found = Read(backup, info);
        (string Group, string Name)[] all = [.. written.Expected.Keys.Union(found.Keys)];
        var wrong = Array.FindAll(all, state => found.GetValueOrDefault(state) != written.Expected.GetValueOrDefault(state));
        var listed = Array.FindAll(all, state => recovery.Groups.Any(group => group.Name == state.Group)
            ? info.Losses.Any(loss => Covers(loss, state.Group, state.Name))
            : info.Losses.Any(static loss => loss.StartsWith("whole groups", StringComparison.Ordinal)));
        Assert.Equal(recovery.Losses, info.Losses);
        Assert.DoesNotContain(found.Keys, state => !written.Sent.Contains((state.Group, state.Name, found[state])));
        Assert.True(!wrong.Except(listed).Any(), $"{wrong.Except(listed).FirstOrDefault()} is not in: {string.Join('\n', info.Losses)}");
        return new RecoveryOutcome(wrong.Length, listed.Length, info.Losses);
    }

    private static bool Covers(string loss, string group, string name)
    {
        GroupCollection range = Range().Match(loss).Groups;
        return loss.Contains($"group '{group}'", StringComparison.Ordinal) && string.CompareOrdinal(range["first"].Value, name) <= 0
            && (!range["last"].Success || string.CompareOrdinal(name, range["last"].Value) <= 0);
    }

    private static Dictionary<(string, string), string> Read(string backup, BackupInfo info)
    {
        using ZipArchive zip = ZipFile.OpenRead(backup);
        return (
            from saved in info.Groups.Index()
            let bytes = SnapshotBytes.Of(zip.GetEntry(BackupManifest.FileOf(saved.Index))!.Open().CopyTo)
            from state in WrittenDirectory.StatesOf(GroupImage.Read(bytes).Replay(new DocumentStore()))
            select ((saved.Item.Name, state.Name), state.Content)).ToDictionary();
    }

    private static string[] FingerprintOf(string[] directories) =>
    [
        .. directories.SelectMany(static directory => Directory.GetFiles(directory, "*", SearchOption.AllDirectories)).Order()
            .Select(static path => $"{path} {Convert.ToHexString(SHA256.HashData(File.ReadAllBytes(path)))}"),
    ];

    [GeneratedRegex("the state '(?<first>(?<last>.*?))'|the states (?:from '(?<first>.*?)'|up)(?: to '(?<last>.*?)')?")]
    private static partial Regex Range();
}
