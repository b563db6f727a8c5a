namespace RaftOrleans.Grains;

/// <summary>
/// Holds calls to activations whose silo has no lease, and their answers, until it is known whether they still count. A process that was frozen
/// goes on with its calls before its timers elapse, and other silos may have replaced its activations meanwhile.
/// </summary>
internal sealed class LeaseGuard(IEnumerable<SiloLeases> leases) : IIncomingGrainCallFilter
{
    private readonly SiloLeases[] _leases = [.. leases];

    public Task Invoke(IIncomingGrainCallContext context) =>
        Array.Find(_leases, lease => lease.Holds(context.TargetContext)) is { } lease ? InvokeAsync(context, lease) : context.Invoke();

    private static async Task InvokeAsync(IIncomingGrainCallContext context, SiloLeases lease)
    {
        await CheckAsync(context, lease);
        await context.Invoke();
        await CheckAsync(context, lease);
    }

    private static async ValueTask CheckAsync(IIncomingGrainCallContext context, SiloLeases lease)
    {
        if (!await lease.CoversAsync(context.TargetContext))
        {
            throw new SiloUnavailableException($"grain {context.TargetId} was active on a silo that has lost its lease in the grain directory");
        }
    }
}
