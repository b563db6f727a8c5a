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
    private const string Reason = "another activation may have changed its journal";

    /// <summary>The time for <c>OnDeactivateAsync</c>. Orleans then waits for the journal, which never continues.</summary>
    private static readonly TimeSpan DeactivationTimeout = TimeSpan.FromSeconds(1);

    private readonly TaskCompletionSource _lost = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly byte[] _digest = SHA256.HashData([]);
    private bool _isWriteInDoubt;

    public static HeldJournal Of(IGrainContext activation)
    {
        if (activation.GetComponent<HeldJournal>() is not { } journal)
        {
            activation.SetComponent(journal = new HeldJournal(activation));
        }

        return journal;
    }

    public void BeginWrite() => _isWriteInDoubt = true;

    /// <summary>Notes the content after a load, write or clear that has succeeded.</summary>
    public void Note(ReadOnlyMemory<byte> content)
    {
        SHA256.HashData(content.Span, _digest);
        _isWriteInDoubt = false;
    }

    /// <summary>Ends the activation if it could take this content for its failed write.</summary>
    /// <returns>A task that never completes in that case. Orleans would repeat a failed load for ever, even after a deactivation.</returns>
    public Task AdmitAsync(ReadOnlyMemory<byte> content, TimeProvider time)
    {
        if (!_isWriteInDoubt || SHA256.HashData(content.Span).AsSpan().SequenceEqual(_digest))
        {
            return Task.CompletedTask;
        }

        EndAsync(time).Ignore();
        return new TaskCompletionSource().Task;
    }

    /// <summary>Fails a call when the journal is lost. A deactivation would wait for it.</summary>
    public async Task GuardAsync(Task call)
    {
        if (await Task.WhenAny(call, _lost.Task) != call)
        {
            call.Ignore();
            throw new InconsistentStateException(
                $"this activation of {activation.GrainId} ends, because {Reason}; check whether the events of this call are stored");
        }

        await call;
    }

    private async Task EndAsync(TimeProvider time)
    {
        using CancellationTokenSource late = new(DeactivationTimeout, time);
        activation.Deactivate(new DeactivationReason(DeactivationReasonCode.ApplicationError, Reason), late.Token);
        _lost.TrySetResult();
        await activation.Deactivated;
    }
}
