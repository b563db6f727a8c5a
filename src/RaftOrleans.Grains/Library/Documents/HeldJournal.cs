using System.Security.Cryptography;
using Orleans.Storage;

namespace RaftOrleans.Grains;

/// <summary>What one activation knows of its stored journal. Only that activation's turns use it.</summary>
/// <remarks>
/// After a failed write, Orleans loads the journal and may take any change for that write. Not even equal bytes prove that, because
/// another activation may have raised an equal event. So the activation continues only if the journal is unchanged.
/// </remarks>
internal sealed class HeldJournal(IGrainContext activation)
{
    private const string Changed = "another activation may have changed its journal";

    /// <summary>The time for <c>OnDeactivateAsync</c>. Orleans then waits for the journal, which never continues.</summary>
    private static readonly TimeSpan DeactivationTimeout = TimeSpan.FromSeconds(1);

    /// <summary>Gives the failure of the activation's calls.</summary>
    private readonly TaskCompletionSource<Exception> _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly byte[] _digest = SHA256.HashData([]);
    private bool _isLoaded;
    private bool _isEnding;

    /// <summary>The version that the activation has written last; null while a write may still arrive.</summary>
    public long? Version { get; private set; } = 0;

    public static HeldJournal Of(IGrainContext activation)
    {
        if (activation.GetComponent<HeldJournal>() is not { } journal)
        {
            activation.SetComponent(journal = new HeldJournal(activation));
        }

        return journal;
    }

    public void BeginWrite() => Version = null;

    /// <summary>Notes the journal after a load, write or clear that has succeeded.</summary>
    public void Note(long version, ReadOnlyMemory<byte> content)
    {
        SHA256.HashData(content.Span, _digest);
        (Version, _isLoaded) = (version, true);
    }

    /// <returns>A task that never completes once the activation ends. Orleans would repeat a failed load for ever.</returns>
    public Task HoldIfEnded() => _isEnding ? new TaskCompletionSource().Task : Task.CompletedTask;

    /// <summary>Ends the activation if it could take this content for its failed write.</summary>
    /// <inheritdoc cref="HoldIfEnded" path="/returns"/>
    public Task AdmitAsync(ReadOnlyMemory<byte> content, TimeProvider time)
    {
        if (Version is null && !SHA256.HashData(content.Span).AsSpan().SequenceEqual(_digest))
        {
            string message = $"this activation of {activation.GrainId} ends, because {Changed};"
                + " check whether the events of this call are stored";
            End(Changed, new InconsistentStateException(message), time);
        }

        return HoldIfEnded();
    }

    /// <summary>Deactivates the grain, and fails its calls.</summary>
    public void End(string reason, Exception failure, TimeProvider time) => EndAsync(reason, failure, time).Ignore();

    /// <summary>Fails a call when the activation ends for its journal. A deactivation would wait for it.</summary>
    public async Task GuardAsync(Task call)
    {
        if (await Task.WhenAny(call, _ended.Task) != call)
        {
            call.Ignore();
            throw await _ended.Task;
        }

        await call;
    }

    private async Task EndAsync(string reason, Exception failure, TimeProvider time)
    {
        _isEnding = true;
        using CancellationTokenSource late = new(DeactivationTimeout, time);

        // With an exception, Orleans rejects the calls that wait for the activation. Without one, it passes them to the next.
        DeactivationReason why = new(DeactivationReasonCode.ApplicationError, _isLoaded ? null : failure, reason);

        // In the grain's turn, a cancelled activation would begin its own deactivation first, which has the full timeout.
        await Task.Run(() => activation.Deactivate(why, late.Token), CancellationToken.None);
        _ended.TrySetResult(failure);
        await activation.Deactivated;
    }
}
