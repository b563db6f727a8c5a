using System.Diagnostics;

namespace RaftOrleans.Simulation;

/// <summary>
/// The breaks of a long computation, and its early end. In a browser it shares the only thread with the page, which would stand still
/// otherwise. Elsewhere it has a thread of its own, and takes none.
/// </summary>
internal sealed class Breaks
{
    /// <summary>How often the clock is read: an event takes about a microsecond, and 50 in a browser.</summary>
    private const int StepsPerLook = 64;

    /// <summary>How long a page may wait.</summary>
    private static readonly TimeSpan Longest = TimeSpan.FromMilliseconds(12);

    private readonly TimeSpan _longest;
    private readonly bool _isShared;
    private readonly CancellationToken _cancellation;
    private long _since = Stopwatch.GetTimestamp();
    private int _steps;
    private Action? _check;

    private Breaks(bool isShared, TimeSpan? longest, CancellationToken cancellation) =>
        (_isShared, _longest, _cancellation) = (isShared, longest ?? Longest, cancellation);

    public static Breaks None { get; } = new(isShared: false, null, CancellationToken.None);

    /// <summary>New breaks for a computation that begins now.</summary>
    /// <param name="cancellation">Ends the computation at its next step.</param>
    public static Breaks ForThisProgram(CancellationToken cancellation = default) =>
        OperatingSystem.IsBrowser() ? OnSharedThread(cancellation: cancellation) : OnOwnThread(cancellation);

    /// <summary>For computations that share their thread with nothing else, and so take no breaks.</summary>
    /// <param name="cancellation">Ends them at their next step.</param>
    public static Breaks OnOwnThread(CancellationToken cancellation) => new(isShared: false, null, cancellation);

    /// <summary>New breaks for a computation that begins now, beside a page.</summary>
    /// <param name="longest">How long the page may wait; null for as long as users do not notice.</param>
    /// <param name="cancellation">Ends the computation at its next step.</param>
    public static Breaks OnSharedThread(TimeSpan? longest = null, CancellationToken cancellation = default) => new(isShared: true, longest, cancellation);

    /// <summary>The same breaks with a check before each step, which ends the computation by throwing.</summary>
    public Breaks Checking(Action check) => new(_isShared, _longest, _cancellation) { _check = check };

    /// <summary>Counts a step of the computation.</summary>
    /// <returns>Whether it should take a break now.</returns>
    /// <exception cref="OperationCanceledException">The computation is no longer wanted.</exception>
    public bool IsDue()
    {
        _cancellation.ThrowIfCancellationRequested();
        _check?.Invoke();
        return _isShared && ++_steps % StepsPerLook == 0 && Stopwatch.GetElapsedTime(_since) > _longest;
    }

    /// <summary>Lets the page do its work.</summary>
    public async ValueTask TakeAsync()
    {
        await Task.Delay(1);
        _since = Stopwatch.GetTimestamp();
    }

    /// <summary>Does something at once that takes no breaks.</summary>
    public T Finish<T>(Func<Breaks, ValueTask<T>> action)
    {
        ValueTask<T> done = action(this);
        return done.IsCompleted ? done.GetAwaiter().GetResult() : throw new InvalidOperationException("a computation without breaks has waited");
    }

    /// <inheritdoc cref="Finish{T}"/>
    public void Finish(Func<Breaks, ValueTask> action) => Finish(async breaks =>
    {
        await action(breaks);
        return true;
    });
}
