using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;

namespace RaftOrleans.Core;

/// <summary>The client of a group that replicates a <see cref="DocumentStore"/>. The versions that it writes rise across a restore, too.</summary>
/// <param name="quota">The quota that the settings of this process give the group, or null.</param>
[SuppressMessage("Design", "MA0053", Justification = "Grains derives the adapter for IDocuments from it.")]
internal class DocumentClient(GroupClient client, long? quota = null)
{
    private readonly QuotaAnnouncement? _announcement = quota is { } bytes ? new(client, DocumentQuota.Encode(new LoggedQuota(bytes, 0))) : null;

    public GroupClient Client => client;

    /// <returns>A document with version 0 if there is none.</returns>
    public async Task<Document> FindAsync(string name, CancellationToken cancellationToken = default) =>
        (await AskAsync(DocumentCommand.Read(name), cancellationToken)).Documents is [var document] ? document : new Document(name, 0, default);

    /// <inheritdoc cref="DocumentCommand.Write"/>
    /// <exception cref="RaftQuotaExceededException">The store would grow beyond its quota.</exception>
    public Task<DocumentOutcome> PutAsync(string name, long expected, ReadOnlyMemory<byte> content, CancellationToken cancellationToken = default) =>
        PutUnchangedAsync(name, expected, unchangedAt: null, content, cancellationToken);

    /// <summary>The same for a document that may have been collected; see <see cref="DocumentChange.UnchangedAt"/>.</summary>
    public Task<DocumentOutcome> PutUnchangedAsync(
        string name, long expected, long? unchangedAt, ReadOnlyMemory<byte> content, CancellationToken cancellationToken = default)
    {
        long floor = client.Floor.Current;
        return SendAsync(DocumentCommand.WriteAbove(floor, name, expected, content, unchangedAt), floor, cancellationToken);
    }

    /// <inheritdoc cref="DocumentCommand.Remove"/>
    public Task<DocumentOutcome> DeleteAsync(string name, long expected, CancellationToken cancellationToken = default) =>
        SendAsync(DocumentCommand.Remove(name, expected), floor: null, cancellationToken);

    /// <inheritdoc cref="DocumentCommand.RemoveUnchanged"/>
    public Task<DocumentOutcome> DeleteUnchangedAsync(string name, long expected, long? unchangedAt) =>
        SendAsync(DocumentCommand.RemoveUnchanged(name, expected, unchangedAt), floor: null, CancellationToken.None);

    /// <summary>Reads documents in the order of their names, a page at a time.</summary>
    /// <param name="before">The name before which the range ends; empty for no end.</param>
    public async IAsyncEnumerable<Document> ListAsync(
        string from = "", string before = "", [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        for (string? next = from; next is not null;)
        {
            DocumentAnswer page = await AskAsync(DocumentCommand.List(next, before), cancellationToken);
            foreach (Document document in page.Documents)
            {
                yield return document;
            }

            next = page.Next;
        }
    }

    private async Task<DocumentOutcome> SendAsync(ReadOnlyMemory<byte> command, long? floor, CancellationToken cancellationToken)
    {
        if (_announcement is not null)
        {
            await _announcement.EnsureAsync(cancellationToken);
        }

        ReadOnlyMemory<byte> answer = await client.SendAsync(command, cancellationToken, floor: floor);
        DocumentOutcome outcome = DocumentAnswer.ReadFull(answer) is var (bytes, limit)
            ? throw new RaftQuotaExceededException(client.Name, bytes, limit)
            : DocumentAnswer.ReadOutcome(answer);
        client.Floor.Saw(outcome.Version);
        return outcome;
    }

    private async Task<DocumentAnswer> AskAsync(ReadOnlyMemory<byte> query, CancellationToken cancellationToken)
    {
        DocumentAnswer answer = DocumentAnswer.Read((await client.AskAsync(query, ReadConsistency.Linearizable, cancellationToken)).Result);
        foreach (Document document in answer.Documents)
        {
            client.Floor.Saw(document.Version);
        }

        return answer;
    }
}
