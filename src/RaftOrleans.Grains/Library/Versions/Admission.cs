using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace RaftOrleans.Grains;

/// <summary>Takes a starting silo through the check of its identity and the version gate. Its nodes and controls wait for that.</summary>
/// <remarks>
/// With founding silos or a shared directory, a refused silo ends before Orleans starts. Other shared data needs a running silo, and so
/// does the survey that finds a program too new. <see cref="LateRefusal"/> then stops it.
/// </remarks>
internal sealed class Admission(
    SiloGate gate,
    EarlierSilos earlier,
    IdentityCheck identity,
    StartStages stages,
    LateRefusal late,
    ILogger<Admission> logger,
    WriteAheadLog? log = null)
    : ISiloPart, IConfigurationValidator, IDisposable
{
    private static readonly TimeSpan RetryAfter = TimeSpan.FromMilliseconds(200);

    private readonly TaskCompletionSource _admitted = stages.Admitted;
    private readonly CancellationTokenSource _stop = new();
    private readonly StartProgress _progress = new(new GuardedLogger(logger), gate.Time);

    /// <summary>Completes when the silo may use the data of its cluster, and fails if it may not.</summary>
    public Task Admitted => _admitted.Task;

    public static void AddTo(IServiceCollection services)
    {
        services.AddSingleton<SiloGate>().AddSingleton<EarlierSilos>().AddSingleton<SiloWatch>().AddSingleton<IdentityCheck>().AddSingleton<Admission>();
        services.AddSingleton<ISiloPart>(static provider => provider.GetRequiredService<Admission>());
        services.AddTransient<IConfigurationValidator>(static provider => provider.GetRequiredService<Admission>());
        SiloWorker.Add<VersionWatch>(services);
    }

    /// <returns>False if the silo is refused, or stops first.</returns>
    public async Task<bool> WaitAsync(CancellationToken stop)
    {
        await Admitted.WaitAsync(stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return Admitted.IsCompletedSuccessfully;
    }

    public void ValidateConfiguration() => Require(gate.Gate.RefusalOfFiles);

    public void Join(SiloLifecycle lifecycle)
    {
        lifecycle.On(SiloSteps.Original, async cancellation => Require(await identity.CheckBeforeFoundersAsync(cancellation)));
        lifecycle.On(SiloSteps.Identity, JoinEarlyAsync);
        lifecycle.On(SiloSteps.IdentityClaim, ClaimAsync);
        lifecycle.On(SiloSteps.Checks, JoinAsActiveAsync);
        lifecycle.On(SiloSteps.EndWork, _ => _stop.CancelAsync());

        // A start that is cancelled before its last stage skips the first steps of the stop.
        lifecycle.On(SiloSteps.EndRuntime, _ => _stop.CancelAsync());
    }

    public void Dispose()
    {
        _admitted.TrySetCanceled();
        _stop.Dispose();
    }

    private void Require(string? refusal)
    {
        if (refusal is not null)
        {
            // The usual advice to move the files away would lose a recovery.
            throw LateRefusal.AtStart(refusal != IdentityJudge.NoFounding && RecoveryFiles.FindArchive(log) is { } archive
                ? $"its recovery '{archive}' was never restored, and its other files do not fit this cluster. {FirstRestore.Remedy}"
                : refusal);
        }
    }

    private async Task JoinEarlyAsync(CancellationToken cancellation)
    {
        if (gate.IsBoundToCluster)
        {
            Require(await JoinAsync(earlier.FindListeningAsync, gate.Gate.JoinAsync, cancellation));
        }
    }

    private async Task ClaimAsync(CancellationToken cancellation) =>
        Require(gate.IsBoundToCluster ? await RetryAsync(() => identity.ClaimAsync(cancellation), cancellation) : null);

    private Task JoinAsActiveAsync(CancellationToken cancellation)
    {
        CancellationToken stop = _stop.Token;
        return late.CheckAsync(Task.Run(() => AdmitAsync(stop), CancellationToken.None), cancellation);
    }

    /// <summary>The early join admits no silo: the version can still rise without it, until surveys can see it.</summary>
    private async Task<string?> AdmitAsync(CancellationToken stop)
    {
        string? refusal = await JoinAsync(earlier.FindActiveAsync, gate.Gate.AdmitAsync, stop)
            ?? await RetryAsync(() => identity.RecordAsync(stop), stop);
        _ = refusal is null ? _admitted.TrySetResult() : _admitted.TrySetCanceled(CancellationToken.None);
        return refusal;
    }

    /// <param name="findEarlier">Finds a running silo whose program has no gate. Only a cluster without a mark can have one.</param>
    private Task<string?> JoinAsync(
        Func<CancellationToken, Task<string?>> findEarlier, Func<CancellationToken, Task<string?>> join, CancellationToken cancellation)
    {
        // Another new silo creates the mark before it listens, so the mark is read last.
        return RetryAsync(
            async () => await IsUnmarkedAsync() && await findEarlier(cancellation) is { } silo && await IsUnmarkedAsync()
                ? EarlierSilos.Explain(silo)
                : await identity.CheckAsync(cancellation) ?? await join(cancellation),
            cancellation);

        async Task<bool> IsUnmarkedAsync() => (await gate.ReadAsync(cancellation)).Mark is null;
    }

    private async Task<string?> RetryAsync(Func<Task<string?>> step, CancellationToken cancellation)
    {
        while (true)
        {
            try
            {
                return await step();
            }
            catch (IOException failure)
            {
                _progress.Waits($"until it can join its cluster: {failure.Message}");
                await Task.Delay(RetryAfter, gate.Time, cancellation);
            }
        }
    }
}

/// <summary>Raises the version of the cluster when it is due, and expels silos whose programs have no gate.</summary>
internal sealed class VersionWatch(
    SiloGate gate, Admission admission, EarlierSilos earlier, IOptions<RaftGrainsOptions> options, [Clock] TimeProvider time)
    : SiloWorker(time)
{
    protected override async Task RunAsync(CancellationToken stop)
    {
        if (await admission.WaitAsync(stop))
        {
            await Task.WhenAll(gate.Gate.KeepAsync(options.Value.UpgradeAfter, stop), earlier.ExpelAsync(stop));
        }
    }
}
