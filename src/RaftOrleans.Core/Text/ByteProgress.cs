namespace RaftOrleans.Core;

/// <summary>Reports in words how far a backup, restore or recovery is. A phase with few bytes reports only obstacles.</summary>
internal sealed class ByteProgress(IProgress<string>? lines)
{
    private const long BytesPerReport = 16 << 20;

    private string _verb = "";
    private long _done;
    private long _total;
    private bool _isWaiting;

    /// <param name="total">An estimate; 0 if there is none.</param>
    public static string Text(long done, long total) =>
        total > 0 ? FormattableString.Invariant($"{done >> 20} of {Math.Max(done, total) >> 20} MiB") : FormattableString.Invariant($"{done >> 20} MiB");

    /// <summary>Begins a phase, such as <c>saved</c>.</summary>
    /// <inheritdoc cref="Text"/>
    public void Begin(string verb, long total) => (_verb, _done, _total) = (verb, 0, total);

    public void Add(long bytes)
    {
        if ((_done + bytes) / BytesPerReport > _done / BytesPerReport)
        {
            lines?.Report($"{_verb} {Text(_done + bytes, _total)}");
        }

        _done += bytes;
    }

    /// <summary>Reports why the job cannot go on.</summary>
    public void Wait(string obstacle)
    {
        _isWaiting = true;
        lines?.Report(Diagnostic.Because("still waiting", obstacle));
    }

    /// <summary>Views repeat the latest report, so an obstacle that has gone needs one too.</summary>
    public void EndWait()
    {
        if (Interlocked.Exchange(ref _isWaiting, false))
        {
            lines?.Report("continuing");
        }
    }

    /// <summary>Reports a step that is left to the user.</summary>
    public void Advise(string step) => lines?.Report(step);

    /// <summary>Says what the phase waits for.</summary>
    public void Note(string step)
    {
        if (Math.Max(_done, _total) >= BytesPerReport)
        {
            lines?.Report($"{_verb} {Text(_done, _total)}; {step}");
        }
    }
}
