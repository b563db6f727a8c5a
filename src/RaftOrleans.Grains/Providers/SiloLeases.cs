using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace RaftOrleans.Grains;

/// <summary>
/// The leases of silos on the activations that they have registered. A silo that cannot renew its lease, because it is cut off from the
/// majority, ends these activations. Others replace them only when the lease is certainly over.
/// </summary>
/// <remarks>
/// A lease is a document that its silo writes again and again. It is over when another silo has seen the same version for the whole time of
/// a lease. Its owner reckons from the start of the last successful write, and only with <see cref="UsedShare"/> of that time; the rest covers
/// clocks of different speed and the calls that grains still finish. So no clocks are compared, only times that each silo measures itself.
/// When a lost silo is cleaned up, its lease is removed, and a silo never gets a second one: Orleans gives it a new address with each start.
/// A silo that starts removes the leases of its own past: it listens on the same port, so the process before has ended.
/// </remarks>
internal sealed partial class SiloLeases : ILifecycleParticipant<ISiloLifecycle>, IDisposable
{
    private const double UsedShare = 0.8;

    /// <summary>The share after which nothing is answered any more.</summary>
    private const double LastCallShare = 0.9;
    private const int RenewalsPerLease = 5;
    private const string Prefix = "silo/";

    /// <summary>Comes after all names with the prefix.</summary>
    private const string EndOfNames = "silo0";

    private readonly TimeSpan _time;
    private readonly SiloAddress _silo;
    private readonly IClusterMembershipService _cluster;
    private readonly IGrainContextAccessor _contexts;
    private readonly TimeProvider _clock;
    private readonly ILogger _logger;

    /// <summary>What this silo has registered, and whether the lease that covered it is over.</summary>
    private readonly ConcurrentDictionary<IGrainContext, bool> _activations = new();
    private readonly ConcurrentDictionary<SiloAddress, (long Renewal, long Since)> _seen = new();
    private readonly CancellationTokenSource _stop = new();
    private readonly Lock _lock = new();
    private readonly ITimer _end;
    private TaskCompletionSource _held = NewSource();
    private long _renewedAt;
    private long _version;
    private Task _work = Task.CompletedTask;

    /// <param name="time">How long a lease lasts without a renewal.</param>
    public SiloLeases(GroupDocuments group, TimeSpan time, IServiceProvider services)
    {
        Group = group;
        _time = time;
        _silo = services.GetRequiredService<ILocalSiloDetails>().SiloAddress;
        _cluster = services.GetRequiredService<IClusterMembershipService>();
        _contexts = services.GetRequiredService<IGrainContextAccessor>();
        _clock = services.GetRequiredService<TimeProvider>();
        _logger = new GuardedLogger(services.GetRequiredService<ILogger<SiloLeases>>());
        _end = _clock.CreateTimer(_ => EndIfOver(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    /// <summary>The group that holds the leases and the directory.</summary>
    public GroupDocuments Group { get; }

    private IEnumerable<SiloAddress> LivingSilos =>
        _cluster.CurrentSnapshot.Members.Values.Where(static silo => silo.Status == SiloStatus.Active).Select(static silo => silo.SiloAddress);

    /// <summary>Whether this silo comes first among the active ones.</summary>
    public bool IsFirstSilo => _silo.Equals(LivingSilos.Min());

    /// <summary>A silo has its lease from before its first grain is activated until its last one has ended.</summary>
    public void Participate(ISiloLifecycle lifecycle) =>
        lifecycle.Subscribe(nameof(SiloLeases), ServiceLifecycleStage.ApplicationServices, StartAsync, StopAsync);

    public void Dispose()
    {
        _end.Dispose();
        _stop.Dispose();
    }

    /// <summary>Waits until this silo has its lease. The activation that calls will end with the lease.</summary>
    public Task HoldAsync(GrainAddress address, CancellationToken cancellation)
    {
        if (_contexts.GrainContext is { } activation && activation.GrainId == address.GrainId)
        {
            _activations[activation] = false;
            ForgetAfterwardsAsync(activation).Ignore();
        }

        lock (_lock)
        {
            return _held.Task.WaitAsync(cancellation);
        }
    }

    /// <summary>Whether an activation is in the directory, so that it may only answer under the lease.</summary>
    public bool Holds(IGrainContext activation) => _activations.ContainsKey(activation);

    /// <summary>Whether an activation may answer: the lease that it was registered under is not over.</summary>
    public bool Covers(IGrainContext activation)
    {
        if (_clock.GetElapsedTime(Volatile.Read(ref _renewedAt)) >= _time * LastCallShare)
        {
            EndIfOver();
        }

        return _activations.TryGetValue(activation, out bool isOver) && !isOver;
    }

    private static TaskCompletionSource NewSource() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    private static string NameOf(SiloAddress silo) => Prefix + silo.ToParsableString();

    private static SiloAddress SiloOf(Document lease) => SiloAddress.FromParsableString(lease.Name[Prefix.Length..]);

    private Task StartAsync(CancellationToken cancellation)
    {
        _work = Task.WhenAll(RenewAsync(), WatchAsync());
        return Task.CompletedTask;
    }

    private async Task StopAsync(CancellationToken cancellation)
    {
        await _stop.CancelAsync();
        await _work;
        _end.Change(Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        if (LivingSilos.Any(other => !other.Equals(_silo)))
        {
            await TryAsync(GiveBackAsync);
        }
    }

    /// <summary>Spares the others the wait for the end of the lease.</summary>
    private Task GiveBackAsync(CancellationToken cancellation) =>
        Group.DeleteAsync(NameOf(_silo), DocumentCommand.AnyVersion, cancellation);

    private async Task RenewAsync()
    {
        bool isPastOver = false;
        while (!_stop.IsCancellationRequested)
        {
            isPastOver = isPastOver || await TryAsync(EndPastAsync);
            long start = _clock.GetTimestamp();
            bool isTaken = false;
            if (await TryAsync(async stop => isTaken = !await WriteAsync(stop)))
            {
                if (isTaken)
                {
                    // Calls get as much time to finish as at the end of a lease.
                    End();
                    await TryAsync(stop => Task.WhenAll(_activations.Keys.Select(static activation => activation.Deactivated)).WaitAsync(stop));
                    await TryUntilAsync(GiveBackAsync, _stop.Token);
                    return;
                }

                Renew(start);
            }

            // A write that waited in vain for a lost leader is repeated at once.
            await PauseAsync(RestOf(_time / RenewalsPerLease, start));
        }
    }

    /// <summary>In whole milliseconds, as timers count.</summary>
    private TimeSpan RestOf(TimeSpan time, long since) =>
        TimeSpan.FromMilliseconds(Math.Max(0, Math.Ceiling((time - _clock.GetElapsedTime(since)).TotalMilliseconds)));

    private async Task PauseAsync(TimeSpan time) => await Task.Delay(time, _clock, _stop.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    /// <summary>Removes the leases of earlier processes of this silo.</summary>
    internal async Task EndPastAsync(CancellationToken cancellation)
    {
        await foreach (Document lease in Group.ListAsync(Prefix, EndOfNames, cancellation))
        {
            SiloAddress silo = SiloOf(lease);
            if (silo.Endpoint.Equals(_silo.Endpoint) && silo.Generation < _silo.Generation)
            {
                await Group.DeleteAsync(lease.Name, DocumentCommand.AnyVersion, cancellation);
            }
        }
    }

    /// <returns>False if another silo has revoked the lease or taken it away.</returns>
    private async Task<bool> WriteAsync(CancellationToken cancellation)
    {
        while (true)
        {
            DocumentOutcome written = await Group.PutAsync(NameOf(_silo), _version, default, cancellation);
            if (written.IsDone)
            {
                _version = written.Version;
                return true;
            }

            if (await Group.ReadAsync(NameOf(_silo), cancellation) is not { Version: > 0, Bytes.IsEmpty: true } found)
            {
                return false;
            }

            // An earlier write of this silo was applied, and its answer was lost.
            _version = found.Version;
        }
    }

    private void Renew(long start)
    {
        // A silo that was frozen can renew its lease before its timer runs, and others may have replaced its activations.
        EndIfOver();
        lock (_lock)
        {
            _renewedAt = start;
            _held.TrySetResult();
        }

        EndIfOver();
    }

    /// <summary>Ends the activations if this silo may use its lease no more; otherwise sets the timer for that.</summary>
    private void EndIfOver()
    {
        lock (_lock)
        {
            if (!_held.Task.IsCompleted)
            {
                return;
            }

            // The timer may elapse a little too early.
            if (RestOf(_time * UsedShare, _renewedAt) is { Ticks: > 0 } rest)
            {
                _end.Change(rest, Timeout.InfiniteTimeSpan);
                return;
            }
        }

        End();
    }

    private void End()
    {
        lock (_lock)
        {
            // Grains may wait for the next one already.
            _held = _held.Task.IsCompleted ? NewSource() : _held;

            // What still runs in these activations must not answer under the next one.
            foreach (IGrainContext activation in _activations.Keys)
            {
                _activations.TryUpdate(activation, true, false);
            }
        }

        LogOver(_activations.Count);
        foreach (IGrainContext activation in _activations.Keys)
        {
            // With this code, Orleans does not try to remove the entry of the activation.
            activation.Deactivate(new DeactivationReason(
                DeactivationReasonCode.DirectoryFailure, "the silo has lost its lease in the grain directory, so others may activate the grain"));
        }
    }

    /// <summary>Does something that may take as long as there is between two renewals.</summary>
    private async Task<bool> TryAsync(Func<CancellationToken, Task> work)
    {
        using CancellationTokenSource end = new(_time / RenewalsPerLease, _clock);
        return await TryUntilAsync(work, end.Token);
    }

    private static async Task<bool> TryUntilAsync(Func<CancellationToken, Task> work, CancellationToken cancellation)
    {
        try
        {
            await work(cancellation);
            return true;
        }
        catch (Exception)
        {
            // Whatever the reason is, a silo that stopped renewing could never activate a grain again.
            return false;
        }
    }

    private async Task ForgetAfterwardsAsync(IGrainContext activation)
    {
        await activation.Deactivated.ConfigureAwait(false);
        _activations.TryRemove(activation, out _);
    }

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "This silo has not reached the majority of the grain directory for too long; it ends the {Count} activations that it has registered there")]
    private partial void LogOver(int count);
}
