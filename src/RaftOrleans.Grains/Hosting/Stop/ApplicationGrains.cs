using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using Orleans.Metadata;

namespace RaftOrleans.Grains;

/// <summary>The activations on this silo that Raft groups do not run on. Orleans' own list is not public. Thread-safe.</summary>
/// <remarks>The working set misses a grain that is still activating, and a configurator misses the workers of a stateless grain.</remarks>
internal sealed class ApplicationGrains : IConfigureGrainContextProvider, IConfigureGrainContext, IActivationWorkingSetObserver
{
    /// <summary>Orleans' own limit and reason, so that a grain sees no difference.</summary>
    private static readonly ParallelOptions AtOnce = new() { MaxDegreeOfParallelism = Environment.ProcessorCount * 512 };
    private static readonly DeactivationReason Reason = new(DeactivationReasonCode.ShuttingDown, "This process is terminating.");

    /// <summary>The value says whether the activation has completed.</summary>
    private readonly ConcurrentDictionary<IGrainContext, bool> _grains = new(ReferenceEqualityComparer.Instance);

    private readonly ConcurrentDictionary<IGrainContext, DeactivationReason> _outdated = new(ReferenceEqualityComparer.Instance);

    private CancellationToken _timeout;

    /// <summary>After the host's timeout, these include the grains that it has cut short.</summary>
    public IGrainContext[] All => [.. _grains.Keys];

    /// <summary>The same without the grains of Orleans, which have no changes of the application.</summary>
    public IGrainContext[] Unfinished => [.. _grains.Keys.Where(static grain => !OrleansCode.Declares(grain.GrainInstance?.GetType()))];

    /// <summary>Leaves out grains whose first call would fail, and those of Orleans, such as stream queues, which the others use.</summary>
    public IGrainContext[] Activated =>
        [.. _grains.Where(static grain => grain.Value && !OrleansCode.Declares(grain.Key.GrainInstance?.GetType()))
            .Select(static grain => grain.Key)];

    /// <summary>Completes when the grains have finished their calls and are deactivated.</summary>
    public Task DeactivateAsync(IGrainContext[] grains, CancellationToken timeout)
    {
        _timeout = timeout;
        return Parallel.ForEachAsync(grains, AtOnce, (grain, _) =>
        {
            grain.Deactivate(Reason, timeout);
            return new ValueTask(grain.Deactivated);
        });
    }

    /// <summary>The deactivation of a grain that is still activating would fail its first call.</summary>
    public void DeactivateOnceActive(IGrainContext grain, DeactivationReason reason)
    {
        _outdated[grain] = reason;
        if (_grains.GetValueOrDefault(grain, true))
        {
            DeactivateIfOutdated(grain);
        }
    }

    public bool TryGetConfigurator(
        GrainType grainType, GrainProperties properties, [NotNullWhen(true)] out IConfigureGrainContext? configurator)
    {
        configurator = OwnGrains.AreNeededByGroups(grainType) ? null : this;
        return configurator is not null;
    }

    public void Configure(IGrainContext context)
    {
        if (context is IActivationWorkingSetMember)
        {
            _grains.TryAdd(context, false);
        }
    }

    public void OnAdded(IActivationWorkingSetMember member)
    {
        if (member is IGrainContext grain && !OwnGrains.AreNeededByGroups(grain.GrainId.Type))
        {
            _grains[grain] = true;
            DeactivateIfOutdated(grain);
        }
    }

    public void OnDeactivated(IActivationWorkingSetMember member)
    {
        if (member is IGrainContext grain && !_timeout.IsCancellationRequested)
        {
            _grains.TryRemove(grain, out _);
            _outdated.TryRemove(grain, out _);
        }
    }

    private void DeactivateIfOutdated(IGrainContext grain)
    {
        if (_outdated.TryRemove(grain, out DeactivationReason reason))
        {
            ActivationFence.Outdate(grain);
            grain.Deactivate(reason);
        }
    }
}
