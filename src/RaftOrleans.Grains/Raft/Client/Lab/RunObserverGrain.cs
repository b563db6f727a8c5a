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
    private readonly StallMeter _meter = new(time);
    private StepCollector? _steps;
    private IDisposable? _following;

    public Task<string?> Begin(string group, bool traces)
    {
        gate.Require("run a scenario");
        _steps = new StepCollector(keepsAll: traces);
        _following = stepTraces.Follow(group, _steps.Add);
        return Task.FromResult(ServiceProvider.GetService<DashboardAddress>()?.Invoke());
    }

    public Task<RunObservation> Take() => Task.FromResult((_steps?.Take() ?? new RunObservation([], [])) with { Stalls = _meter.Take() });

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
