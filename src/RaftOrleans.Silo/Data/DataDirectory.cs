using System.Globalization;
using System.Text;

namespace RaftOrleans.Silo;

/// <summary>Opens the directory with the disks of the nodes before anything else starts: a host without its disks does not start.</summary>
internal static class DataDirectory
{
    private const string OwnerDocument = "silo";
    private const string Alone = "a silo that is alone";

    public static WriteAheadLog Open(StorageSettings settings, OrleansSettings orleans, TextWriter warning)
    {
        string owner = orleans.IsClustered ? $"silo '{orleans.Name}' of cluster '{orleans.ClusterId}'" : Alone;
        try
        {
            WriteAheadLog log = Open(settings, owner);
            if (!log.IsLocked)
            {
                warning.WriteLine(
                    $"{SettingKeys.StoragePath} is '{settings.Path}', where files cannot be locked: no other process may use the directory, and"
                    + " nothing keeps one out");
            }

            return log;
        }
        catch (StorageDamagedException damage) when (orleans.IsClustered && TryPutAside(settings.Path) is { } aside)
        {
            // The cluster remembers elsewhere that these nodes had a disk, so none of them starts as a new one by itself.
            warning.WriteLine(
                $"{damage.Message}\nAll of {settings.Path} is now in {aside}, and this silo begins with an empty directory."
                + " Its nodes stand still until 'raft replace' brings each of them back as a new member, with everything from the others.");
            return Open(settings, owner);
        }
        catch (StorageDamagedException damage)
        {
            throw new InvalidDataException(
                $"{damage.Message}\nNo node is started: one that forgot what it has promised could break its group."
                + $" {Programs.Page("library/storage.md")} says what can be done.",
                damage);
        }
    }

    private static WriteAheadLog Open(StorageSettings settings, string owner)
    {
        WriteAheadLog? log = null;
        try
        {
            log = WriteAheadLog.Open(settings.Path, settings.Fsync);
            if (Task.Run(() => ClaimAsync(log, owner)).GetAwaiter().GetResult() is not { } other)
            {
                return log;
            }

            log.Dispose();
            throw new SettingsException(
                $"{SettingKeys.StoragePath} is '{settings.Path}', which holds the disks of {other}; this is {owner}."
                + " A node on the wrong disk could break its group");
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            log?.Dispose();
            throw new SettingsException($"{SettingKeys.StoragePath} is '{settings.Path}', which cannot be used: {failure.Message}");
        }
    }

    /// <summary>Renames the whole directory at once, because part of a log could look like an older one.</summary>
    /// <returns>The new name, or null where the directory cannot be renamed.</returns>
    private static string? TryPutAside(string path)
    {
        string full = Path.TrimEndingDirectorySeparator(Path.GetFullPath(path));
        string aside = string.Create(CultureInfo.InvariantCulture, $"{full}.damaged-{DateTime.UtcNow:yyyyMMdd'T'HHmmss}");
        try
        {
            Directory.Move(full, aside);
            return aside;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    /// <summary>Records the owner of the directory, unless it has one.</summary>
    /// <returns>The owner if it is another silo; otherwise null.</returns>
    private static async Task<string?> ClaimAsync(WriteAheadLog log, string owner)
    {
        LogDocuments documents = new(log);
        DocumentVersion found = await documents.ReadAsync(OwnerDocument);
        string? current = found.Version != 0 ? Encoding.UTF8.GetString(found.Bytes.Span) : await log.IsEmptyAsync() ? null : Alone;
        if (current is null)
        {
            await documents.WriteAsync(OwnerDocument, 0, Encoding.UTF8.GetBytes(owner));
        }

        return current == owner ? null : current;
    }
}
