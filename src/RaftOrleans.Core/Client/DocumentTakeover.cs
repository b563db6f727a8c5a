namespace RaftOrleans.Core;

/// <summary>Loads a document so that no earlier holder of its version can change it, however long that holder's write has waited.</summary>
internal static class DocumentTakeover
{
    /// <summary>How often another writer may come between the read and the write.</summary>
    private const int MaxAttempts = 20;

    /// <param name="requireMember">Throws unless this process still belongs to its cluster at a moment after the call.</param>
    /// <param name="rewrite">Writes the content over the version, and returns the new version; null if the document has changed.</param>
    /// <returns>Null if other writers keep changing the document.</returns>
    public static async Task<Document?> LoadAsync(Func<Task<Document>> read, Func<Task> requireMember, Func<Document, Task<long?>> rewrite)
    {
        for (int attempt = 0; attempt < MaxAttempts; attempt++)
        {
            // A successor loads only after this process is declared dead. So if the check follows the read, the version is older than
            // the successor's, and a dead process cannot take the document back.
            Document found = await read();
            await requireMember();
            if (await rewrite(found) is { } version)
            {
                return found with { Version = version };
            }
        }

        return null;
    }
}
