using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Orleans.Storage;

namespace RaftOrleans.Grains;

/// <summary>Gives transactional and journaled state to one activation at a time, because an ETag alone does not protect them.</summary>
/// <remarks>
/// A transaction manager that loads no commit aborts the other participants without a write, so a late commit would be half a transaction.
/// A journaled grain whose write fails takes a late write of its predecessor for its own, and confirms an event that is not stored.
/// <para>An activation that finds no record writes none, because no quota refuses an empty one. <see cref="HeldRecord"/> writes it before
/// an answer needs the fence, and <see cref="HeldJournal"/> notices a late write.</para>
/// </remarks>
/// <param name="requireMember">Throws if the cluster has declared this silo dead.</param>
internal sealed partial class ActivationFence(
    IGrainContextAccessor activations, Func<Task> requireMember, TimeProvider time, ILogger logger)
{
    // The library does not depend on the packages of these classes.
    private const string Transactional = "Orleans.Transactions.TransactionalStateRecord`1";
    private const string JournalAsLog = "Orleans.EventSourcing.LogStorage.LogStateWithMetaData`1";
    private const string JournalAsState = "Orleans.EventSourcing.StateStorage.GrainStateWithMetaData`1";

    private static readonly bool GuardsTransactions = TransactionGuard.KnowsProtocol;

    private readonly ILogger _logger = new GuardedLogger(logger);
    private readonly ConcurrentDictionary<(GrainType Grain, string Verb, Type Cause), bool> _logged = new();

    public static IEnumerable<string> Records => [Transactional, JournalAsLog, JournalAsState];

    public static bool IsTransactional<T>() => Kind<T>.Name == Transactional;

    public static bool Protects<T>() => Kind<T>.Name is Transactional or JournalAsLog or JournalAsState;

    /// <summary>Refuses all further writes of an activation. Its ETags may still fit, as for a state that had no record.</summary>
    public static void Outdate(IGrainContext activation) => activation.SetComponent(new Outdated());

    /// <exception cref="InconsistentStateException">The calling activation has its states from before a restore or an import.</exception>
    public void RequireCurrent(GrainId grain)
    {
        if (activations.GrainContext?.GetComponent<Outdated>() is not null)
        {
            throw new InconsistentStateException($"the state of {grain} was not written, because a restore or an import has replaced it");
        }
    }

    /// <exception cref="InconsistentStateException">Another activation has the state.</exception>
    public async Task<Document> LoadAsync<T>(FencedLoad load, string stateName, GrainId grain, CancellationToken cancellation)
    {
        // Orleans ends a transactional activation after a conflict, but first loads again, which would fence its successor.
        IGrainContext? holder = HolderOf<T>(grain);
        HeldRecord? earlier = holder is null ? null : HeldRecord.Find(holder, stateName);
        if (earlier is { IsLost: true })
        {
            throw earlier.Lost();
        }

        HeldJournal? journal = JournalOf<T>(grain);
        await (journal?.HoldIfEnded().WaitAsync(cancellation) ?? Task.CompletedTask);
        bool isGuarded = journal is not null || (holder is not null && GuardsTransactions);
        Document taken = await DocumentTakeover.LoadAsync(ReadAsync, () => requireMember().WaitAsync(cancellation), RewriteAsync)
            ?? throw new InconsistentStateException($"the state of {grain} was not loaded, because another activation keeps changing it");
        if (holder is not null)
        {
            new HeldRecord(load.Documents, taken with { Content = default }).AddTo(holder, stateName);
        }

        return taken;

        async Task<Document> ReadAsync()
        {
            Document found = await load.Read();
            if (journal is not null)
            {
                await journal.AdmitAsync(found.Content, time).WaitAsync(cancellation);
            }

            return found;
        }

        async Task<long?> RewriteAsync(Document found)
        {
            // Each load by another activation changes the version, so this one's fence still stands.
            if (found.Version > 0 && found.Version == (journal?.Version ?? earlier?.Version))
            {
                return found.Version;
            }

            // A caller without a guard may be a wrapper that has left the grain's scheduler, so it gets the fence while there is room.
            if (found is { Version: 0, Content.IsEmpty: true } && earlier is not { IsWriteInDoubt: true }
                && (isGuarded || await load.IsCrowded()))
            {
                return 0;
            }

            return await CancellableDocuments.Of(load.Documents, cancellation).WriteAsync(found.Name, found.Version, found.Content);
        }
    }

    /// <returns>Null unless the state is the journal of the calling activation.</returns>
    public HeldJournal? JournalOf<T>(GrainId grain) =>
        Kind<T>.Name is JournalAsLog or JournalAsState && CallerIf(grain) is { } caller ? HeldJournal.Of(caller) : null;

    /// <returns>Null unless the state is a transactional record that the calling activation has loaded.</returns>
    public HeldRecord? RecordOf<T>(string stateName, GrainId grain) =>
        HolderOf<T>(grain) is { } holder ? HeldRecord.Find(holder, stateName) : null;

    /// <summary>Ends an activation after a failure that would return. Orleans would hide it, and repeat the call without a pause.</summary>
    /// <param name="verb">Completes "its journal cannot be".</param>
    public void GiveUp(HeldJournal journal, GrainId grain, string verb, Exception cause)
    {
        if (_logged.TryAdd((grain.Type, verb, cause.GetType()), true))
        {
            LogGivenUp(grain, verb, cause);
        }

        // A caller on another silo may not know the type of the serializer's exception.
        string reason = $"its journal cannot be {verb}";
        string causes = cause.InnerException is { } inner ? $"{cause.Message} {inner.Message}" : cause.Message;
        Exception failure = cause as RaftQuotaExceededException
            ?? (Exception)new InvalidOperationException($"this activation of {grain} ends, because {reason}: {causes}");
        journal.End(reason, failure, time);
    }

    /// <returns>The calling activation, if the state is its own transactional record.</returns>
    private IGrainContext? HolderOf<T>(GrainId grain) => IsTransactional<T>() ? CallerIf(grain) : null;

    private IGrainContext? CallerIf(GrainId grain) => activations.GrainContext is { } caller && caller.GrainId == grain ? caller : null;

    [LoggerMessage(Level = LogLevel.Error, Message = "The journal of grain '{Grain}' cannot be {Verb}, so its calls fail and its"
        + " activation ends. Further grains of its type with this cause are not logged")]
    private partial void LogGivenUp(GrainId grain, string verb, Exception cause);

    private sealed class Outdated;

    private static class Kind<T>
    {
        public static readonly string? Name = typeof(T).IsGenericType ? typeof(T).GetGenericTypeDefinition().FullName : null;
    }
}

/// <summary>What the fence needs from the storage to load one state.</summary>
/// <param name="IsCrowded">Tells whether the state's group has used half of its quota.</param>
internal sealed record FencedLoad(IDocuments Documents, Func<Task<Document>> Read, Func<Task<bool>> IsCrowded);
