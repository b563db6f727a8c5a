namespace RaftOrleans.Lab;

/// <summary>Hands faults to a group of any world.</summary>
internal static class FaultInjection
{
    public static async Task InjectAsync(this ILabGroup group, IEnumerable<Fault> faults, CancellationToken cancellation = default)
    {
        Fault[] all = [.. faults];
        if (group is IFaultGroup own && all.Length > 0)
        {
            await own.InjectAsync(new FaultOrder(all), cancellation);
            return;
        }

        foreach (Fault fault in all)
        {
            await ForeignFaults.CallAsync(group, fault, cancellation);
        }
    }
}
