using System.Diagnostics.CodeAnalysis;

namespace RaftOrleans.Storage;

/// <summary>
/// Lets the thread of a log or of a connection do the short work that it has caused, instead of waking a thread of the pool. Waking one costs
/// more than a node's turn, and it then spins for further work.
/// </summary>
/// <remarks>The work must not block, and must not be code of an application.</remarks>
internal static class FollowUps
{
    /// <summary>The pool gets what is left after so many, so that the thread returns to its own work.</summary>
    private const int MaxInARow = 16;

    [ThreadStatic]
    private static Queue<IThreadPoolWorkItem>? _waiting;

    [ThreadStatic]
    private static bool _isGathering;

    /// <summary>Keeps the work that this thread queues, and does it when the result is disposed.</summary>
    /// <remarks>Scopes do not nest.</remarks>
    public static Scope Gather()
    {
        _isGathering = true;
        return default;
    }

    /// <summary>Queues work for this thread if it gathers, and otherwise for the pool. The work never runs in this call.</summary>
    public static void Queue(IThreadPoolWorkItem work, bool preferLocal)
    {
        if (_isGathering)
        {
            (_waiting ??= []).Enqueue(work);
        }
        else
        {
            ThreadPool.UnsafeQueueUserWorkItem(work, preferLocal);
        }
    }

    private static void Run()
    {
        for (int done = 0; _waiting is { Count: > 0 }; done++)
        {
            if (done < MaxInARow)
            {
                _waiting.Dequeue().Execute();
            }
            else
            {
                ThreadPool.UnsafeQueueUserWorkItem(_waiting.Dequeue(), preferLocal: false);
            }
        }

        _isGathering = false;
    }

    internal readonly ref struct Scope
    {
        [SuppressMessage("Performance", "CA1822", Justification = "The using statement needs an instance method.")]
        public void Dispose() => Run();
    }
}
