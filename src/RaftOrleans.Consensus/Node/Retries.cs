namespace RaftOrleans.Consensus;

/// <summary>
/// What a leader has sent to one follower in vain. A follower whose disk is full accepts data, fails to write it, restarts and asks for it
/// again. So after each such loss the leader pauses longer, and then tries a single entry.
/// </summary>
internal struct Retries
{
    /// <summary>Bytes that a leader sends without progress before it stops repeating them.</summary>
    public const long FreeBytes = 1 << 20;

    /// <summary>The most that a probe carries. More might not arrive before the next heartbeat repeats it.</summary>
    public const long MaxProbeBytes = 64 << 10;

    // The longest pause, in heartbeats, grows with what an attempt costs: a whole snapshot is tried less often than an entry.
    private const int BytesPerHeartbeat = 16 << 10;
    private const int MaxPauseAfterLittle = 32;
    private const int MaxPause = 1_200;
    private const int PauseGrowth = 4;

    private long _bytesAtLastLoss;
    private int _nextPause;
    private int _pause;

    /// <summary>Bytes of commands and snapshots that were sent since the follower's log last grew.</summary>
    public long Bytes { get; private set; }

    /// <summary>Whether the follower has lost data and has stored nothing since.</summary>
    public readonly bool IsOnTrial => _nextPause > 0;

    public readonly bool IsPausing => _pause > 0;

    public void Sent(long bytes) => Bytes += bytes;

    /// <summary>Notes that the follower answers and lacks what it was sent. The first loss may be the network's, so it causes no pause.</summary>
    public void Lost(SafetyRules rules)
    {
        if (!rules.MaySendAgain(0, Bytes) && Bytes > _bytesAtLastLoss)
        {
            _pause = (int)Math.Min(_nextPause, Math.Clamp((Bytes - _bytesAtLastLoss) / BytesPerHeartbeat, MaxPauseAfterLittle, MaxPause));
            _nextPause = Math.Clamp(_nextPause * PauseGrowth, PauseGrowth, MaxPause);
            _bytesAtLastLoss = Bytes;
        }
    }

    public void Heartbeat() => _pause = Math.Max(0, _pause - 1);
}
