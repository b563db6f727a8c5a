namespace RaftOrleans.Grains;

/// <summary>A call of <see cref="LinkCalls"/>, which completes with the bytes of its answer.</summary>
/// <remarks>Its caller continues on another thread, because the code of an application must not hold up the link.</remarks>
internal sealed class LinkCall(SiloLink link, string lane, long number, long sentAt) : TaskCompletionSource<ReadOnlyMemory<byte>>(TaskCreationOptions.RunContinuationsAsynchronously)
{
    public string Lane => lane;

    public long Number => number;

    public long SentAt => sentAt;

    /// <summary>Whether some of its bytes have not left yet.</summary>
    public bool IsWaiting => link.Traffic.IsWaiting(lane, number);
}
