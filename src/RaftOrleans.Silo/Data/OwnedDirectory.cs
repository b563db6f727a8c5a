using System.Text;
using RaftOrleans.Grains;

namespace RaftOrleans.Silo;

/// <summary>Opens the directory with the disks of the nodes, and names failures by the settings of the host.</summary>
/// <remarks><see cref="IdentityCheck"/> decides whose it is. A directory of an earlier version has no record for that, and only names its owner.</remarks>
internal static class OwnedDirectory
{
    private const string OwnerDocument = "silo";

    /// <summary>Directories store this text, so it must not change.</summary>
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
            throw new InvalidDataException($"{damage.Message}. {Programs.Page("library/storage.md")} lists the remedies.", damage);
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
                + " A node on the wrong disk could break its group. To change the name or the cluster, start it once as before");
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            log?.Dispose();
            throw new SettingsException(
                Diagnostic.Because($"{SettingKeys.StoragePath} is '{settings.Path}', which cannot be used", failure.Message));
        }
    }

    /// <summary>Names the owner in a new directory, which an earlier version demands after a rollback.</summary>
    /// <returns>The owner if it is another silo, and the directory has no record of its identity; otherwise null.</returns>
    private static async Task<string?> ClaimAsync(WriteAheadLog log, string owner)
    {
        LogDocuments documents = new(log);
        if ((await documents.ReadAsync(IdentityCheck.OwnName)).Version != 0)
        {
            return null;
        }

        DocumentVersion found = await documents.ReadAsync(OwnerDocument);
        string? current = found.Version != 0 ? Encoding.UTF8.GetString(found.Bytes.Span) : await log.IsEmptyAsync() ? null : Alone;
        if (current is null)
        {
            await documents.WriteAsync(OwnerDocument, 0, Encoding.UTF8.GetBytes(owner));
        }

        return current == owner ? null : current;
    }
}
