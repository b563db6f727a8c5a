using System.Collections.Concurrent;
using System.Runtime.Versioning;

namespace RaftOrleans.Lab;

/// <summary>Programs of the user for several runs at once. Each run has processes of its own, which the next one uses again.</summary>
/// <param name="command">The program and its arguments.</param>
[UnsupportedOSPlatform("browser")]
public sealed class NodePool(IReadOnlyList<string> command) : IDisposable
{
    private readonly ConcurrentStack<NodePrograms> _idle = [];
    private readonly ConcurrentQueue<NodePrograms> _all = [];

    /// <summary>The command as a line.</summary>
    public string Name { get; } = string.Join(' ', command);

    internal ProgramLimits Limits { get; init; } = new(ProgramLimits.DefaultMaxLag, CancellationToken.None);

    /// <summary>Finds out whether the program can be started at all.</summary>
    /// <exception cref="LabException">It cannot; the message says why.</exception>
    public void Check()
    {
        using ChildProgram child = ChildProgram.Start(command);
    }

    /// <summary>Makes a run with programs that no other run uses.</summary>
    /// <param name="isNew">Whether it needs new processes, which remember nothing of other runs.</param>
    public T Use<T>(Func<NodePrograms, T> run, bool isNew = false)
    {
        ArgumentNullException.ThrowIfNull(run);
        Limits.Cancellation.ThrowIfCancellationRequested();
        if (!_idle.TryPop(out NodePrograms? programs))
        {
            programs = new NodePrograms(command);
            _all.Enqueue(programs);
        }

        if (isNew)
        {
            programs.Restart();
        }

        programs.BeginRun(Limits);
        try
        {
            T result = run(programs);

            // An interrupted run has lost its nodes, so its result says nothing about them.
            Limits.Cancellation.ThrowIfCancellationRequested();
            return result;
        }
        finally
        {
            _idle.Push(programs);
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        foreach (NodePrograms programs in _all)
        {
            programs.Dispose();
        }
    }
}
