namespace RaftOrleans.Core;

/// <summary>The stepping of a world that runs by itself: every method fails with that reason.</summary>
/// <param name="reason">Why, in a few words.</param>
internal sealed class UnsupportedStepping(string reason) : IWorldStepping
{
    /// <inheritdoc/>
    public Task<IReadOnlyList<PendingStep>> GetPendingAsync(CancellationToken cancellation = default) => Refuse<IReadOnlyList<PendingStep>>();

    /// <inheritdoc/>
    public Task<PendingStep> DeliverAsync(long id, CancellationToken cancellation = default) => Refuse<PendingStep>();

    /// <inheritdoc/>
    public Task<PendingStep> DropAsync(long id, CancellationToken cancellation = default) => Refuse<PendingStep>();

    /// <inheritdoc/>
    public Task<PendingStep> HoldAsync(long id, TimeSpan by, CancellationToken cancellation = default) => Refuse<PendingStep>();

    /// <inheritdoc/>
    public Task<PendingStep> DuplicateAsync(long id, CancellationToken cancellation = default) => Refuse<PendingStep>();

    /// <inheritdoc/>
    public Task FireAsync(string group, NodeId node, CancellationToken cancellation = default) => Refuse<bool>();

    /// <inheritdoc/>
    public Task StepMessageAsync(CancellationToken cancellation = default) => Refuse<bool>();

    /// <inheritdoc/>
    public Task StepNodeAsync(string group, NodeId node, CancellationToken cancellation = default) => Refuse<bool>();

    /// <inheritdoc/>
    public Task SeekAsync(TimeSpan time, CancellationToken cancellation = default) => Refuse<bool>();

    /// <inheritdoc/>
    public Task RewindAsync(TimeSpan time, CancellationToken cancellation = default) => Refuse<bool>();

    /// <inheritdoc/>
    public LabException Refusal => new(LabFailure.Unsupported, $"what happens next cannot be chosen or recorded here, because {reason}");

    private Task<T> Refuse<T>() => Task.FromException<T>(Refusal);
}
