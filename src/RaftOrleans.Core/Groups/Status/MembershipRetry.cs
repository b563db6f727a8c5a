namespace RaftOrleans.Core;

/// <summary>Retries a change of the membership. A new leader refuses it for a moment, as does one with another change in flight.</summary>
internal static class MembershipRetry
{
    /// <param name="change">Gets the current members for each attempt.</param>
    /// <param name="retried">The refusals after which it tries again.</param>
    /// <exception cref="LabException">Any other failure, or the last refusal when the time is over.</exception>
    public static async Task RunAsync(
        ILab lab, ILabGroup group, Func<Membership, Task> change, LabFailure[] retried, TimeSpan within, CancellationToken cancellation)
    {
        LabException? refusal = null;
        if (!await lab.WaitUntilAsync(TryAsync, within, cancellation))
        {
            throw refusal ?? new LabException(LabFailure.TimedOut, "the membership was not changed in time");
        }

        async Task<bool> TryAsync()
        {
            Membership members = GroupMembers.Of((await group.GetStatusAsync(cancellation)).Nodes);
            try
            {
                await change(members);
                return true;
            }
            catch (LabException refused) when (retried.Contains(refused.Reason))
            {
                refusal = refused;
                return false;
            }
        }
    }
}
