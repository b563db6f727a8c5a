using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Placement;

namespace RaftOrleans.Grains;

/// <summary>Observes one silo during the run of a scenario. Its key is the address of the silo, a slash, and the identity of the run.</summary>
[Alias("RaftOrleans.IRunObserverGrain")]
internal interface IRunObserverGrain : IGrainWithStringKey
{
    /// <returns>The address of the silo's dashboard, or null.</returns>
    [Alias("Begin")]
    Task<string?> Begin(string group, bool traces);

    /// <summary>Returns what it has observed since the last call.</summary>
    [Alias("Take")]
    Task<RunObservation> Take();

    [Alias("End")]
    Task End();
}

/// <summary>The host registers it, so that a console that came through the gateway can link to the dashboard.</summary>
internal delegate string DashboardAddress();

/// <remarks>Orleans collects the observer of a runner that has died.</remarks>
[Immovable]
[SiloPlacement]
[GrainType("raft.run")]
internal sealed class RunObserverGrain(FaultGate gate, StepTraces stepTraces, [Clock] TimeProvider time) : Grain, IRunObserverGrain, IDisposable
{
    private readonly ConcurrentQueue<TraceStep> _steps = new();
    private readonly StallMeter _meter = new(time);
    private IDisposable? _following;

    public Task<string?> Begin(string group, bool traces)
    {
        gate.Require("run a scenario");
        _following = traces ? stepTraces.Follow(group, _steps.Enqueue) : null;
        return Task.FromResult(ServiceProvider.GetService<DashboardAddress>()?.Invoke());
    }

    public Task<RunObservation> Take()
    {
        List<TraceStep> steps = [];
        for (int left = _steps.Count; left > 0 && _steps.TryDequeue(out TraceStep? step); left--)
        {
            steps.Add(step);
        }

        return Task.FromResult(new RunObservation(steps, _meter.Take()));
    }

    public Task End()
    {
        DeactivateOnIdle();
        return Task.CompletedTask;
    }

    public void Dispose()
    {
        _following?.Dispose();
        _meter.Dispose();
    }
}
