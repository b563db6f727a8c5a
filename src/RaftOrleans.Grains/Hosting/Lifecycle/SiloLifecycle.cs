using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace RaftOrleans.Grains;

/// <summary>A service with work in the start or stop of its silo.</summary>
internal interface ISiloPart
{
    /// <summary>Called once, when the silo is built.</summary>
    void Join(SiloLifecycle lifecycle);
}

/// <summary>Runs the work of all parts in the order of <see cref="SiloSteps"/>, and knows the step that the silo is in.</summary>
internal sealed class SiloLifecycle(IEnumerable<ISiloPart> parts) : ILifecycleParticipant<ISiloLifecycle>
{
    private readonly List<Work> _work = [];
    private volatile SiloStep? _start;
    private volatile SiloStep? _stop;

    /// <summary>Completes "This silo waits". It is null once the silo has started.</summary>
    public string? StartWaits => _start is { } reached ? WaitsIn(reached) : "for a hosted service";

    /// <summary>The same for the stop; null before and after it.</summary>
    public string? StopWaits => _stop is { } reached ? WaitsIn(reached) : null;

    public bool IsStopping => _stop is not null;

    public static void AddTo(IServiceCollection services) =>
        services.TryAddEnumerable(ServiceDescriptor.Singleton<ILifecycleParticipant<ISiloLifecycle>, SiloLifecycle>());

    /// <summary>Adds work to a step.</summary>
    public void On(SiloStep step, Func<CancellationToken, Task> work) => _work.Add(new Work(step, work));

    /// <inheritdoc cref="On(SiloStep, Func{CancellationToken, Task})"/>
    public void On(SiloStep step, Action work) => On(step, _ =>
    {
        work();
        return Task.CompletedTask;
    });

    /// <summary>Begins the work of a step before its stage, which then only waits for it.</summary>
    public Task BeginEarlyAsync(SiloStep step, CancellationToken cancellation) =>
        Task.WhenAll(_work.Where(work => work.Step == step).Select(work => work.RunOnceAsync(cancellation)));

    public void Participate(ISiloLifecycle lifecycle)
    {
        foreach (ISiloPart part in parts)
        {
            part.Join(this);
        }

        foreach (SiloStep step in SiloSteps.OfStart.DistinctBy(static step => step.Stage))
        {
            lifecycle.Subscribe(nameof(SiloLifecycle), step.Stage, _ => Task.FromResult(_start = step));
        }

        foreach (SiloStep step in SiloSteps.OfStop.DistinctBy(static step => step.Stage))
        {
            lifecycle.Subscribe(nameof(SiloLifecycle), step.Stage, Nothing, _ => Task.FromResult(_stop = step));
        }

        foreach (Work work in _work)
        {
            bool isStart = SiloSteps.OfStart.Contains(work.Step);
            lifecycle.Subscribe(work.Name, work.Step.Stage, isStart ? work.RunOnceAsync : Nothing, isStart ? Nothing : work.RunOnceAsync);
        }

        static Task Nothing(CancellationToken cancellation) => Task.CompletedTask;
    }

    /// <summary>The library's own work says more than the first step of its stage.</summary>
    private string? WaitsIn(SiloStep reached)
    {
        IEnumerable<SiloStep> steps = SiloSteps.OfStart.Contains(reached) ? SiloSteps.OfStart : SiloSteps.OfStop;
        return steps.LastOrDefault(step => _work.Exists(work => work.Step == step && work.IsRunning), reached).Waits;
    }

    private sealed class Work(SiloStep step, Func<CancellationToken, Task> run)
    {
        private volatile Task? _running;

        public SiloStep Step => step;

        /// <summary>Orleans logs it when the work fails.</summary>
        public string Name => run.Method.DeclaringType?.FullName ?? nameof(SiloLifecycle);

        public bool IsRunning => _running is { IsCompleted: false };

        /// <remarks>Stages follow each other, so two calls never overlap.</remarks>
        public Task RunOnceAsync(CancellationToken cancellation) => _running ??= run(cancellation);
    }
}
