using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.DependencyInjection;

namespace RaftOrleans.Testing;

/// <summary>Lets starting silos change the list of silos one at a time. After a conflict, Orleans would pause for seconds.</summary>
[SuppressMessage("Design", "CA1001", Justification = "A semaphore without a wait handle holds nothing to release.")]
internal sealed class JoinTurns
{
    /// <summary>A silo that cannot join must not block the others.</summary>
    private static readonly TimeSpan MaxTurn = TimeSpan.FromSeconds(2);

    private readonly SemaphoreSlim _turn = new(1);

    public void AddTo(IServiceCollection services) => services.AddSingleton<ISiloPart>(
        provider => new Participant(_turn, provider.GetRequiredService<ISiloStatusOracle>()));

    private sealed class Participant(SemaphoreSlim turn, ISiloStatusOracle silo) : ISiloPart
    {
        public void Join(SiloLifecycle lifecycle)
        {
            TakeBefore(SiloSteps.TurnToJoin, SiloStatus.Joining);
            TakeBefore(SiloSteps.TurnToBeActive, SiloStatus.Active);

            void TakeBefore(SiloStep step, SiloStatus next) => lifecycle.On(step, async cancellation =>
            {
                await turn.WaitAsync(cancellation);
                ReleaseAtAsync(next).Ignore();
            });
        }

        private async Task ReleaseAtAsync(SiloStatus status)
        {
            using CancellationTokenSource limit = new(MaxTurn);
            await HostClock.UntilAsync(() => silo.CurrentStatus >= status, limit.Token);
            turn.Release();
        }
    }
}
