using System.Text;

namespace RaftOrleans.Silo;

/// <summary>Checks that the directory with the disks of the nodes belongs to this host, and names failures by the settings of the host.</summary>
internal static class OwnedDirectory
{
    private const string OwnerDocument = "silo";
    private const string Alone = "a silo that is alone";

    public static WriteAheadLog Open(Func<WriteAheadLog> open, StorageSettings settings, OrleansSettings orleans, TextWriter warning)
    {
        string owner = orleans.IsClustered ? $"silo '{orleans.Name}' of cluster '{orleans.ClusterId}'" : Alone;
        try
        {
            WriteAheadLog log = Open(open, settings, owner);
            if (!log.IsLocked)
            {
                warning.WriteLine(
                    $"{SettingKeys.StoragePath} is '{settings.Path}', where files cannot be locked: no other process may use the directory, and"
                    + " nothing keeps one out");
            }

            return log;
        }
        catch (StorageDamagedException damage)
        {
            throw new InvalidDataException($"{damage.Message}\n{Programs.Page("library/storage.md")} says what can be done.", damage);
        }
    }

    private static WriteAheadLog Open(Func<WriteAheadLog> open, StorageSettings settings, string owner)
    {
        WriteAheadLog? log = null;
        try
        {
            log = open();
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
