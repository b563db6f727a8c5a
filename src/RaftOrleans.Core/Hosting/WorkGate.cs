namespace RaftOrleans.Core;

/// <summary>Keeps some kinds of background work from beginning, as a busy thread pool may. The node continues, and overtakes it.</summary>
internal sealed class WorkGate
{
    private readonly List<(WorkKinds Kind, Action Begin)> _waiting = [];
    private WorkKinds _held;

    public static WorkKinds KindOf(SnapshotWork work) => work switch
    {
        SnapshotToTake => WorkKinds.Take,
        SnapshotToSend or PageToSend => WorkKinds.Send,
        SnapshotToInstall or PiecesToStore => WorkKinds.Install,
        StateToHash => WorkKinds.Compare,
        StandbyWork standby => standby.Job is { } job ? KindOf(job) : WorkKinds.Apply,
        _ => throw new ArgumentException($"{work.GetType().Name} has no kind", nameof(work)),
    };

    public static WorkKinds KindOf(StateLoan loan) => loan is WholeStateLoan whole ? KindOf(whole.Job) : WorkKinds.Apply;

    /// <summary>Begins work now, or when its kind is released.</summary>
    /// <param name="work">Passed to <paramref name="begin"/>, so that work which is not held makes no closure.</param>
    public void Pass<T>(WorkKinds kind, T work, Action<T> begin)
    {
        if ((_held & kind) == WorkKinds.None)
        {
            begin(work);
        }
        else
        {
            Keep(kind, work, begin);
        }
    }

    /// <summary>Holds these kinds from now on, and begins the waiting work of all others, the oldest first.</summary>
    public void Hold(WorkKinds kinds)
    {
        _held = kinds;
        while (_waiting.FindIndex(work => (kinds & work.Kind) == WorkKinds.None) is >= 0 and int place)
        {
            Action begin = _waiting[place].Begin;
            _waiting.RemoveAt(place);
            begin();
        }
    }

    /// <summary>The waiting work ends with its process.</summary>
    public void Clear() => _waiting.Clear();

    private void Keep<T>(WorkKinds kind, T work, Action<T> begin) => _waiting.Add((kind, () => begin(work)));
}
