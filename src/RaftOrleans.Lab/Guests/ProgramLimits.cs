namespace RaftOrleans.Lab;

/// <summary>The limits of real time for a user's program, which all runs of one command share.</summary>
/// <param name="maxLag">How much longer than its virtual time a run may wait for the program.</param>
/// <param name="cancellation">Ends all runs at their next input.</param>
internal sealed class ProgramLimits(TimeSpan maxLag, CancellationToken cancellation)
{
    public static readonly TimeSpan DefaultMaxLag = TimeSpan.FromSeconds(60);

    private volatile bool _hasAnswered;
    private volatile bool _isSilent;

    public TimeSpan MaxLag => maxLag;

    public CancellationToken Cancellation => cancellation;

    /// <summary>Whether a wait for the program has timed out, and none of its processes has ever answered.</summary>
    public bool IsSilent => _isSilent && !_hasAnswered;

    public void NoteAnswer() => _hasAnswered = true;

    public void NoteTimeout() => _isSilent = true;
}

/// <summary>The real time for which one run has waited for its programs.</summary>
internal sealed class ProgramTime(ProgramLimits limits)
{
    public const string SilenceHint = "if it speaks Maelstrom's protocol, run it with `raft maelstrom`";

    private TimeSpan _waited;
    private string? _refusal;

    public ProgramLimits Limits => limits;

    /// <summary>Whether real time has ended the run, so that a repetition would end elsewhere.</summary>
    public bool IsOver => _refusal is not null || limits.IsSilent;

    public void Add(TimeSpan wait) => _waited += wait;

    /// <summary>Why the program gets no further input in this run, to follow its name; or null.</summary>
    /// <param name="now">The virtual time of the run.</param>
    public string? Refusal(TimeSpan now) => _refusal ??= this switch
    {
        _ when limits.Cancellation.IsCancellationRequested => "was interrupted",
        _ when limits.IsSilent => $"has never answered; {SilenceHint}",
        _ when _waited - now > limits.MaxLag => FormattableString.Invariant(
            $"is too slow: it needed {_waited.TotalSeconds:0.#} s for {now.TotalSeconds:0.###} s of the run; --node-lag allows more"),
        _ => null,
    };
}
