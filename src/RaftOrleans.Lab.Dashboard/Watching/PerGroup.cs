using System.Collections.Concurrent;

namespace RaftOrleans.Lab.Dashboard;

/// <summary>One object per group that was ever shown. Addresses can name groups that never existed, so idle objects are dropped.</summary>
/// <param name="limit">Number of objects from which on idle ones are dropped.</param>
public abstract class PerGroup<T>(Func<string, T> make, Func<T, bool> isRunning, int limit)
{
    private readonly ConcurrentDictionary<string, T> _all = new(StringComparer.Ordinal);

    protected IEnumerable<T> All => _all.Values;

    /// <summary>The object of a group, which need not exist.</summary>
    public T Of(string group)
    {
        if (_all.Count >= limit)
        {
            foreach ((string name, _) in _all.Where(one => !isRunning(one.Value)))
            {
                _all.TryRemove(name, out _);
            }
        }

        return _all.GetOrAdd(group, make);
    }
}

public sealed class GroupWatches(ILab lab, TimeProvider time)
    : PerGroup<GroupWatch>(group => new GroupWatch(lab, group, time), static watch => watch.IsRunning, limit: 1000);

public sealed class GroupActivities(ILab lab, TimeProvider time)
    : PerGroup<GroupActivity>(group => new GroupActivity(lab, group, time), static activity => activity.IsRunning, limit: 200)
{
    /// <summary>Ends the load of all groups, when the user leaves their world.</summary>
    public void StopLoads()
    {
        foreach (GroupActivity activity in All)
        {
            activity.Clients.StopLoad();
        }
    }
}

/// <summary>Removes something once, when this is disposed.</summary>
internal sealed class Registration(Action remove) : IDisposable
{
    private Action? _remove = remove;

    public void Dispose() => Interlocked.Exchange(ref _remove, null)?.Invoke();
}
