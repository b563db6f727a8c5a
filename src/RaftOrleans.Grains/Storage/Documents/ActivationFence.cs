using Orleans.Storage;

namespace RaftOrleans.Grains;

/// <summary>Gives transactional and journaled state to one activation at a time, because an ETag alone does not protect them.</summary>
/// <remarks>
/// A transaction manager that loads no commit aborts the other participants without a write, so a late commit would be half a transaction.
/// A journaled grain whose write fails takes a late write of its predecessor for its own, and confirms an event that is not stored.
/// </remarks>
/// <param name="requireMember">Throws if the cluster has declared this silo dead.</param>
internal sealed class ActivationFence(IGrainContextAccessor activations, Func<Task> requireMember)
{
    // The library does not depend on the packages of these classes.
    private const string Transactional = "Orleans.Transactions.TransactionalStateRecord`1";
    private const string JournalAsLog = "Orleans.EventSourcing.LogStorage.LogStateWithMetaData`1";
    private const string JournalAsState = "Orleans.EventSourcing.StateStorage.GrainStateWithMetaData`1";

    public static IEnumerable<string> Records => [Transactional, JournalAsLog, JournalAsState];

    public static bool Protects<T>() => Kind<T>.Name is Transactional or JournalAsLog or JournalAsState;

    /// <exception cref="InconsistentStateException">Another activation has the state.</exception>
    public async Task<Document> LoadAsync<T>(Func<Task<Document>> read, IDocuments documents, string stateName, GrainId grain)
    {
        // Orleans ends a transactional activation after a conflict, but first loads again, which would fence its successor.
        IGrainContext? holder = HolderOf<T>(grain);
        if (holder is not null && HeldRecord.Find(holder, stateName) is { IsLost: true } lost)
        {
            throw lost.Lost();
        }

        Document taken = await DocumentTakeover.LoadAsync(read, requireMember, RewriteAsync)
            ?? throw new InconsistentStateException($"the state of {grain} was not loaded, because another activation keeps changing it");
        if (holder is not null)
        {
            new HeldRecord(documents, taken with { Content = default }).AddTo(holder, stateName);
        }

        return taken;

        Task<long?> RewriteAsync(Document found) => documents.WriteAsync(found.Name, found.Version, found.Content);
    }

    public void NoteWrite<T>(string stateName, GrainId grain, Task<long?> write)
    {
        if (HolderOf<T>(grain) is { } holder && HeldRecord.Find(holder, stateName) is { } record)
        {
            record.LastWrite = write;
        }
    }

    /// <returns>The calling activation, if the state is its own transactional record.</returns>
    private IGrainContext? HolderOf<T>(GrainId grain) =>
        Kind<T>.Name == Transactional && activations.GrainContext is { } caller && caller.GrainId == grain ? caller : null;

    private static class Kind<T>
    {
        public static readonly string? Name = typeof(T).IsGenericType ? typeof(T).GetGenericTypeDefinition().FullName : null;
    }
}
