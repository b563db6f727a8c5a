using System.Collections.Concurrent;

namespace RaftOrleans.Simulation;

/// <summary>Keeps one object for each content, and numbers them. Several threads may use it.</summary>
internal sealed class Pool<T>
    where T : class
{
    private const int PartLength = 1 << 14;

    private readonly ConcurrentDictionary<UInt128, T> _byFingerprint = new();
    private readonly T[]?[] _byNumber = new T[1 << 16][];
    private int _count;

    public T this[int number] => _byNumber[number / PartLength]![number % PartLength];

    /// <summary>The object with this fingerprint.</summary>
    /// <param name="create">Creates it with its number. Another thread may be quicker; then the number stays unused.</param>
    public T Get(UInt128 fingerprint, Func<int, T> create)
    {
        if (_byFingerprint.TryGetValue(fingerprint, out T? known))
        {
            return known;
        }

        int number = Interlocked.Increment(ref _count) - 1;
        T created = create(number);
        ref T[]? part = ref _byNumber[number / PartLength];
        if (part is null)
        {
            Interlocked.CompareExchange(ref part, new T[PartLength], null);
        }

        part![number % PartLength] = created;
        return _byFingerprint.GetOrAdd(fingerprint, created);
    }
}
