namespace RaftOrleans.RocksDb;

/// <summary>Keeps native objects alive while calls use them, and frees them once.</summary>
/// <param name="owner">Names the objects in messages.</param>
/// <param name="free">Runs after <see cref="Close"/>, when the last call has ended.</param>
internal sealed class CallGate(string owner, Action free)
{
    /// <summary>The thread of each running call. It is also the lock.</summary>
    private readonly List<int> _callers = [];
    private bool _isClosing;
    private bool _isFreed;

    /// <exception cref="IOException">The gate is closed.</exception>
    public Call Enter() => TryEnter(out Call call) ? call : throw new IOException($"{owner} is closed");

    public bool TryEnter(out Call call)
    {
        call = new Call(this);
        lock (_callers)
        {
            if (!_isClosing)
            {
                _callers.Add(Environment.CurrentManagedThreadId);
            }

            return !_isClosing;
        }
    }

    /// <summary>Refuses new calls, and waits until the objects are freed. Within a call it cannot wait, and the end of the last call frees them.</summary>
    /// <param name="hurry">Makes running calls end sooner. The objects are still alive then.</param>
    public void Close(Action? hurry = null)
    {
        if (TryEnter(out Call last))
        {
            using (last)
            {
                lock (_callers)
                {
                    _isClosing = true;
                }

                hurry?.Invoke();
            }
        }

        lock (_callers)
        {
            while (!_isFreed && !_callers.Contains(Environment.CurrentManagedThreadId))
            {
                Monitor.Wait(_callers);
            }
        }
    }

    private void Leave()
    {
        lock (_callers)
        {
            _callers.Remove(Environment.CurrentManagedThreadId);
            if (!_isClosing || _callers.Count > 0)
            {
                return;
            }
        }

        // Outside the lock, so that a slow close does not stall the finalizer thread.
        free();
        lock (_callers)
        {
            _isFreed = true;
            Monitor.PulseAll(_callers);
        }
    }

    public readonly ref struct Call(CallGate gate)
    {
        public void Dispose() => gate.Leave();
    }
}
