namespace RaftOrleans.Core;

/// <summary>An open session as its client sees it. It numbers the commands of any number of callers. Its client's lock guards it.</summary>
internal sealed class SharedSession(long number)
{
    private readonly Queue<PendingCall> _outstanding = new();
    private long _last;

    public long Number => number;

    /// <summary>Whether the group can keep the answer to one more command.</summary>
    public bool HasRoom => _outstanding.Count < ClientSession.MaxKeyedAnswers;

    /// <summary>Numbers a command. The header also tells the group which answers it may forget, and which late commands it must not apply.</summary>
    public CommandHeader Add(PendingCall call)
    {
        _outstanding.Enqueue(call);
        _last++;
        return new CommandHeader(number, _last, _last - _outstanding.Count + 1);
    }

    /// <summary>Forgets the oldest commands as far as their callers no longer wait.</summary>
    public void Trim()
    {
        while (_outstanding.TryPeek(out PendingCall? oldest) && (oldest.IsDone || oldest.Session != this))
        {
            _outstanding.Dequeue();
        }
    }
}
