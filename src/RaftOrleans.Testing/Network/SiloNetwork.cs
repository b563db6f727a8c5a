using System.Collections.Concurrent;

namespace RaftOrleans.Testing;

/// <summary>One run of a silo or client, as the network sees it.</summary>
/// <param name="Ended">Resets all its connections, as the operating system does when a process ends.</param>
internal sealed record NetworkEnd(int Silo, CancellationToken Ended)
{
    /// <summary>A client, or a port that no silo has. No cut affects it.</summary>
    public static readonly NetworkEnd Outside = new(-1, CancellationToken.None);
}

/// <summary>The cuts between silos. A cut holds bytes back until it is healed, as TCP does. Thread-safe.</summary>
/// <remarks>The end that opens a connection applies the cuts of both directions, because only it knows both silos.</remarks>
internal sealed class SiloNetwork
{
    private readonly ConcurrentDictionary<int, NetworkEnd> _ports = new();
    private readonly ConcurrentDictionary<(int From, int To), TaskCompletionSource> _cuts = new();

    public IEnumerable<(int From, int To)> Cuts => _cuts.Keys.Order();

    public void Listen(NetworkEnd end, int[] ports) => Array.ForEach(ports, port => _ports[port] = end);

    public NetworkEnd At(int port) => _ports.GetValueOrDefault(port, NetworkEnd.Outside);

    public bool AreLinked(int one, int other) => !_cuts.ContainsKey((one, other)) && !_cuts.ContainsKey((other, one));

    public void Cut(int from, int to) =>
        _cuts.TryAdd((from, to), new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));

    public void Heal()
    {
        foreach ((int, int) link in _cuts.Keys)
        {
            _cuts.TryRemove(link, out TaskCompletionSource? healed);
            healed?.SetResult();
        }
    }

    /// <summary>Completes when bytes may travel in one direction.</summary>
    /// <exception cref="IOException">One of the two processes has ended.</exception>
    public async ValueTask PassAsync(NetworkEnd from, NetworkEnd to, CancellationToken cancellation)
    {
        while (!from.Ended.IsCancellationRequested && !to.Ended.IsCancellationRequested)
        {
            if (!_cuts.TryGetValue((from.Silo, to.Silo), out TaskCompletionSource? healed))
            {
                return;
            }

            using CancellationTokenSource end = CancellationTokenSource.CreateLinkedTokenSource(from.Ended, to.Ended, cancellation);
            await healed.Task.WaitAsync(end.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            cancellation.ThrowIfCancellationRequested();
        }

        throw new IOException("the connection was reset, because a silo has ended");
    }
}
