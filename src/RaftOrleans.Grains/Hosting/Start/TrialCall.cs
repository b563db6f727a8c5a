using Orleans.Concurrency;

namespace RaftOrleans.Grains;

/// <summary>Stops a silo whose call filters reject the calls of this library. Its groups would never be created, and each write would time out.</summary>
internal sealed class TrialCall(
    IEnumerable<IOutgoingGrainCallFilter> outgoing,
    IEnumerable<IIncomingGrainCallFilter> incoming,
    IGrainFactory grains,
    ISiloStatusOracle silos,
    LateRefusal late,
    [Clock] TimeProvider time)
    : ISiloPart
{
    private static readonly TimeSpan RetryAfter = TimeSpan.FromMilliseconds(200);

    public void Join(SiloLifecycle lifecycle) =>
        lifecycle.On(SiloSteps.Checks, cancellation => late.CheckAsync(FindRejectionAsync(), cancellation));

    private async Task<string?> FindRejectionAsync()
    {
        IEnumerable<object> all = outgoing.Concat<object>(incoming).Where(static filter => filter is not (LeaseGuard or TransactionGuard));
        string[] filters = [.. all.Select(static filter => filter.GetType().Name)];
        return filters.Length == 0 || await CallAsync() is not { } failure ? null
            : $"a grain call filter of the application ({string.Join(", ", filters)}) stops the calls that Raft groups need: {failure}."
                + $" Begin the filter with: if (context.{nameof(RaftCallExtensions.IsRaftCall)}()) return context.Invoke();";
    }

    private async Task<string?> CallAsync()
    {
        // With its type, the grain is found before the cluster's manifest has arrived.
        ITrialGrain grain = grains.GetGrain<ITrialGrain>(GrainId.Create(TrialGrain.Type, "0"));
        while (silos.CurrentStatus == SiloStatus.Active)
        {
            try
            {
                return await grain.IsReached() ? null : "it has changed the answer";
            }
            catch (Exception failure) when (failure
                is OrleansException or TimeoutException or IOException or OperationCanceledException or ObjectDisposedException)
            {
                // That is the cluster, not a filter. Orleans passes on the IOException of a list of silos that does not answer.
                await Task.Delay(RetryAfter, time);
            }
            catch (Exception failure)
            {
                return $"{failure.GetType().Name}: {failure.Message}";
            }
        }

        return null;
    }
}

[Alias("RaftOrleans.ITrialGrain")]
internal interface ITrialGrain : IGrainWithIntegerKey
{
    [Alias("IsReached")]
    Task<bool> IsReached();
}

/// <summary>As a stateless worker it is on the caller's silo, and needs no directory.</summary>
[StatelessWorker(1)]
[GrainType(Type)]
internal sealed class TrialGrain : Grain, ITrialGrain
{
    public const string Type = "raft.trial";

    public Task<bool> IsReached() => Task.FromResult(true);
}
