using System.Collections.Concurrent;

namespace RaftOrleans.Testing;

/// <summary>One run of a silo or client, as the network sees it.</summary>
/// <param name="Process">Null for a client.</param>
internal sealed record NetworkEnd(int Silo, SiloProcess? Process)
{
    /// <summary>A client, or a port that no silo has. No cut affects it.</summary>
    public static readonly NetworkEnd Outside = new(-1, null);

    /// <summary>Resets all its connections, as the operating system does when a process ends.</summary>
    public CancellationToken Ended => Process?.Killed ?? CancellationToken.None;

    /// <summary>Null unless it is paused.</summary>
    public Task? Pause => Process?.Resumed is { IsCompleted: false } pause ? pause : null;
}

/// <summary>The faults between silos. A cut or a pause holds bytes back until it ends, as TCP does. Thread-safe.</summary>
/// <remarks>The end that opens a connection applies the faults of both directions, because only it knows both silos.</remarks>
internal sealed class SiloNetwork
{
    private readonly ConcurrentDictionary<int, NetworkEnd> _ports = new();
    private readonly ConcurrentDictionary<int, NetworkEnd> _silos = new();
    private readonly ConcurrentDictionary<(int From, int To), TaskCompletionSource> _cuts = new();

    /// <summary>The connections up to a number lose their bytes. They are reset once the fault has ended.</summary>
    private readonly ConcurrentDictionary<(int From, int To), (long Last, TaskCompletionSource Ended)> _dropped = new();
    private long _lastConnection;

    public IEnumerable<(int From, int To)> Cuts => _cuts.Keys.Order();

    public bool HasFaults =>
        !_cuts.IsEmpty || _silos.Keys.Any(IsPaused) || _dropped.Values.Any(static drop => !drop.Ended.Task.IsCompleted);

    public void Listen(NetworkEnd end, int[] ports)
    {
        _silos[end.Silo] = end;
        Array.ForEach(ports, port => _ports[port] = end);
    }

    /// <summary>Numbers a new connection.</summary>
    public long Open() => Interlocked.Increment(ref _lastConnection);

    public NetworkEnd At(int port) => _ports.GetValueOrDefault(port, NetworkEnd.Outside);

    public bool AreLinked(int one, int other) => !_cuts.ContainsKey((one, other)) && !_cuts.ContainsKey((other, one))
        && (one == other || (!IsPaused(one) && !IsPaused(other)));

    public void Cut(int from, int to) => _cuts.TryAdd((from, to), NewFault());

    public void DropConnections(int from, int to)
    {
        long last = Open();
        _dropped.AddOrUpdate(
            (from, to), _ => (last, NewFault()), (_, earlier) => (last, earlier.Ended.Task.IsCompleted ? NewFault() : earlier.Ended));
    }

    public void Heal()
    {
        foreach ((int, int) link in _cuts.Keys)
        {
            _cuts.TryRemove(link, out TaskCompletionSource? healed);
            healed?.SetResult();
        }

        _dropped.Values.ToList().ForEach(static fault => fault.Ended.TrySetResult());
    }

    /// <summary>Completes when the bytes of a connection may travel in one direction.</summary>
    /// <exception cref="IOException">One of the two processes has ended, or the connection was dropped.</exception>
    public async ValueTask PassAsync(NetworkEnd from, NetworkEnd to, long connection, CancellationToken cancellation)
    {
        while (!from.Ended.IsCancellationRequested && !to.Ended.IsCancellationRequested)
        {
            (int, int) link = (from.Silo, to.Silo);
            Task? drop = _dropped.TryGetValue(link, out var dropped) && connection <= dropped.Last ? dropped.Ended.Task : null;
            Task? fault = drop ?? _cuts.GetValueOrDefault(link)?.Task ?? from.Pause ?? to.Pause;
            if (fault is null)
            {
                return;
            }

            if (drop is { IsCompleted: true })
            {
                break;
            }

            using CancellationTokenSource end = CancellationTokenSource.CreateLinkedTokenSource(from.Ended, to.Ended, cancellation);
            await fault.WaitAsync(end.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            cancellation.ThrowIfCancellationRequested();
        }

        throw new IOException("the connection was reset by a fault of the test");
    }

    private static TaskCompletionSource NewFault() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    private bool IsPaused(int silo) => _silos.GetValueOrDefault(silo)?.Pause is not null;
}
