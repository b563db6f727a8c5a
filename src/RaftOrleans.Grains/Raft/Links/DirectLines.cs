using System.Diagnostics.CodeAnalysis;

namespace RaftOrleans.Grains;

/// <summary>One connection of a <see cref="DirectDialer"/>, from the attempt to open it until its end. Thread-safe.</summary>
[SuppressMessage("Design", "CA1001", Justification = "A source without a timer holds nothing to release.")]
internal sealed class DirectLine
{
    private readonly CancellationTokenSource _closing = new();
    private volatile LineState _state;
    private int _silentBeats;

    public LineState State
    {
        get => _state;
        set => _state = value;
    }

    public int SilentBeats => Volatile.Read(ref _silentBeats);

    public CancellationToken Closed => _closing.Token;

    public void Heard()
    {
        Volatile.Write(ref _silentBeats, 0);
        _state = LineState.Answered;
    }

    public void Beat() => Interlocked.Increment(ref _silentBeats);

    public void Close() => _closing.CancelAsync().Ignore();
}

internal enum LineState
{
    Connecting,

    /// <summary>The other machine has accepted it. It does that for a stalled process too.</summary>
    Connected,

    /// <summary>The other process has sent something on it.</summary>
    Answered,
    Ended,
}

/// <summary>Decides, beat by beat, when to open and close the connections from one silo. It has no clock. For one thread.</summary>
/// <remarks>
/// A silent connection may be dead while a new one would work, and TCP needs minutes to notice that. So another one is opened beside it.
/// The silent one stays until then, because it shows that the other process has not ended.
/// </remarks>
internal sealed class DirectLines
{
    /// <summary>After so many silent beats, another connection is opened.</summary>
    public const int RedialBeats = 10;

    /// <summary>After so many, a connection that is not needed as evidence is closed.</summary>
    public const int MaxSilentBeats = 50;

    /// <summary>A stalled process takes an attempt that was given up for a silo that has ended. So attempts stay, and get rarer.</summary>
    public const int MaxUnanswered = 5;

    private readonly List<DirectLine> _lines = [];
    private long _sinceDial = int.MaxValue;
    private DirectLine? _inUse;

    /// <summary>The open connection that a new one has replaced in the last beat, and that new one; null if there is none.</summary>
    public (DirectLine Silent, DirectLine Fresh)? Replaced { get; private set; }

    /// <param name="isPresent">Whether the silo is heard, if only through Orleans.</param>
    /// <param name="slowdown">See <see cref="SiloLoad"/>.</param>
    /// <returns>A connection to open now, or null.</returns>
    public DirectLine? Beat(bool isPresent, int slowdown)
    {
        _lines.RemoveAll(static line => line.State == LineState.Ended || line.Closed.IsCancellationRequested);
        _lines.ForEach(static line => line.Beat());
        DirectLine? heard = _lines.Where(static line => line.State == LineState.Answered).MinBy(static line => line.SilentBeats);
        bool isReplaced = heard != _inUse && heard is not null && _inUse is { State: LineState.Answered, SilentBeats: >= RedialBeats };
        Replaced = isReplaced ? (_inUse!, heard!) : null;
        _inUse = heard;

        List<DirectLine> unanswered = _lines.FindAll(static line => line.State == LineState.Connected);
        foreach (DirectLine line in _lines.Where(line => IsUseless(line) || (unanswered.Count > MaxUnanswered && line == unanswered[0])))
        {
            line.Close();
        }

        // Each connection without an answer doubles the pause before the next one.
        int pause = RedialBeats * slowdown;
        int dialPause = pause << Math.Min(unanswered.Count, MaxUnanswered);
        bool isHeardLately = heard is not null && heard.SilentBeats < pause;
        _sinceDial++;
        if (_sinceDial < dialPause || isHeardLately)
        {
            return null;
        }

        _sinceDial = 0;
        _lines.Add(new DirectLine());
        return _lines[^1];

        bool IsUseless(DirectLine line) => line.SilentBeats >= MaxSilentBeats * slowdown
            && (isPresent || line.State == LineState.Connecting || (line.State == LineState.Answered && line != heard));
    }

    public void Close() => _lines.ForEach(static line => line.Close());
}
