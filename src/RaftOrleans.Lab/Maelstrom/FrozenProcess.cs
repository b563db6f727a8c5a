using System.Runtime.Versioning;
using System.Text;

namespace RaftOrleans.Lab;

/// <summary>Keeps a process and its descendants frozen. The node behind a start script, <c>dotnet run</c> or <c>go run</c> is a descendant.</summary>
/// <remarks>
/// A shell sends the signals, because it outlives this process: when its input ends, it lets the frozen processes continue. They then find
/// their own input closed and end, too, instead of staying frozen for ever.
/// </remarks>
[UnsupportedOSPlatform("browser")]
internal sealed class FrozenProcess : IDisposable
{
    /// <summary>Stops the process of each line and prints the status. An empty line or the end of the input continues them all.</summary>
    private const string Script = """all=; while read -r id && [ -n "$id" ]; do all="$id $all"; kill -STOP $id; echo $?; done; kill -CONT $all""";

    private readonly ChildProgram _shell = ChildProgram.Start(["sh", "-c", Script]);

    private FrozenProcess()
    {
    }

    /// <summary>Whether this system can do it.</summary>
    public static bool IsSupported => !OperatingSystem.IsWindows();

    /// <summary>Freezes a process and its descendants. Returns null, and leaves them running, unless it can freeze them all.</summary>
    public static FrozenProcess? TryFreeze(int root)
    {
        FrozenProcess frozen = new();
        if (frozen.TryStopTree(root))
        {
            return frozen;
        }

        frozen.Continue();
        frozen.Dispose();
        return null;
    }

    /// <summary>Lets the processes continue.</summary>
    public void Continue() => Ask("");

    /// <summary>Ends the shell, and leaves the processes as they are.</summary>
    public void Dispose() => _shell.Dispose();

    /// <summary>A process may start another until it is stopped, so this looks again until it finds no new one.</summary>
    private bool TryStopTree(int root)
    {
        Dictionary<int, bool> isStopped = [];
        while (true)
        {
            List<int> tree = ProcessTree.Of(root);
            if (tree.TrueForAll(isStopped.ContainsKey))
            {
                return tree.Count > 0 && tree.TrueForAll(id => isStopped[id]);
            }

            foreach (int id in tree.Where(id => !isStopped.ContainsKey(id)))
            {
                isStopped[id] = Ask($"{id}") == "0";
            }
        }
    }

    /// <summary>Sends the shell a line. Returns its answer, or null when it has ended.</summary>
    private string? Ask(string line)
    {
        try
        {
            _shell.Write(Encoding.ASCII.GetBytes(line + "\n"));
            return _shell.ReadLine() is { } answer ? Encoding.ASCII.GetString(answer.Span) : null;
        }
        catch (IOException)
        {
            // An interrupt at a terminal ends the shell, too, and then the run.
            return null;
        }
    }
}
