namespace RaftOrleans.Library;

/// <summary>
/// Decides after which commands the nodes check their state. A check writes the whole state, so a large or busy group cannot afford one for each
/// command. The sender decides, and says so in the command, because every node must check after the same ones.
/// </summary>
internal sealed class CheckBudget(TimeProvider time)
{
    /// <summary>Up to this size of the state, commands are checked as far as the budget goes. A check then takes some milliseconds.</summary>
    public const int MaxBytes = 1 << 20;

    /// <summary>Up to this size, the first command of each type that a process sends is checked.</summary>
    public const int MaxBytesOfFirst = 16 << 20;

    /// <summary>The budget grows with time and with commands, by what takes a few percent of either.</summary>
    private const int BytesPerSecond = 2 << 20;
    private const int BytesPerCommand = 64;
    private const int MaxSavedBytes = 64 << 20;

    private static readonly TimeSpan SizeValidFor = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private readonly HashSet<string> _sent = [];
    private double _saved = MaxSavedBytes;
    private long _savedAt = time.GetTimestamp();
    private long _size;
    private long _sentSinceSize;
    private long? _sizeAskedAt;
    private bool _wasChecked;

    /// <summary>Whether the caller is to ask the group for the size of its state, and report it.</summary>
    public bool TakeTurnToAsk()
    {
        lock (_lock)
        {
            bool isDue = _sizeAskedAt is not { } asked || time.GetElapsedTime(asked) >= SizeValidFor;
            _sizeAskedAt = isDue ? time.GetTimestamp() : _sizeAskedAt;
            return isDue;
        }
    }

    public void ReportSize(long bytes)
    {
        lock (_lock)
        {
            (_size, _sentSinceSize) = (bytes, 0);
        }
    }

    /// <summary>Decides for a command, and pays for its check.</summary>
    public bool TrySpend(string command, int commandBytes)
    {
        lock (_lock)
        {
            long now = time.GetTimestamp();
            _saved = Math.Min(MaxSavedBytes, _saved + BytesPerCommand + (time.GetElapsedTime(_savedAt, now).TotalSeconds * BytesPerSecond));
            _savedAt = now;

            // The state may have grown by all that was sent since it was measured.
            long size = _size + _sentSinceSize;
            _sentSinceSize += commandBytes;

            // After an unchecked command the nodes also write the state before this one, to be able to take it back.
            long cost = _wasChecked ? size : 2 * size;
            _wasChecked = (_sent.Add(command) && size <= MaxBytesOfFirst) || (size <= MaxBytes && cost <= _saved);
            _saved -= _wasChecked ? cost : 0;
            return _wasChecked;
        }
    }
}
