namespace RaftOrleans.Core;

/// <summary>Writes a quota from the settings into the log before the first change by a process, so that it holds from the start.</summary>
internal sealed class QuotaAnnouncement(GroupClient client, ReadOnlyMemory<byte> command)
{
    private Task? _sending;

    /// <summary>Callers that come at the same time may both send it, which does no harm.</summary>
    public Task EnsureAsync(CancellationToken cancellationToken) =>
        (_sending is { IsFaulted: false, IsCanceled: false } sending ? sending : _sending = client.SendAsync(command, CancellationToken.None))
            .WaitAsync(cancellationToken);
}
