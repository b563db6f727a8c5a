using System.Diagnostics;
using System.Text.RegularExpressions;

namespace RaftOrleans.SideBySide;

/// <summary>The processes of one system, and their directory.</summary>
internal class ProcessSet(Workspace workspace, string name) : IDisposable
{
    private readonly List<Child> _children = [];
    private readonly List<Child> _members = [];

    /// <summary>The name on the command line.</summary>
    public string Name => name;

    /// <summary>The processes of the system itself, in the order of their start. A client that only generates load is not among them.</summary>
    public IReadOnlyList<Child> Members => _members;

    public Workspace Workspace => workspace;

    public string Home { get; } = workspace.CreateDirectory(name);

    protected IReadOnlyList<Child> Children => _children;

    /// <summary>The processor time of the system's processes and their descendants.</summary>
    public double ProcessorSeconds(bool withClient)
    {
        ThrowIfAnyExited();
        int[] ids = [.. (withClient ? _children : _members).Select(static child => child.Process.Id)];
        return ProcessStat.Family(ProcessStat.ReadAll(), ids).Sum(static process => process.ProcessorSeconds);
    }

    /// <summary>The threads of the system's processes, of its client, and of their descendants.</summary>
    public int[] FindThreads()
    {
        int[] ids = [.. _children.Select(static child => child.Process.Id)];
        return [.. ProcessStat.Family(ProcessStat.ReadAll(), ids).SelectMany(static process => process.FindThreads())];
    }

    public void Dispose()
    {
        Stop();
        workspace.DeleteDirectory(Home);
    }

    public int[] NextPorts(int count) => [.. Enumerable.Range(0, count).Select(_ => workspace.Ports.Next())];

    public void StartServer(string label, string[] command, Signal stop = Signal.Kill) =>
        Add(workspace.Start($"{name}-{label}", Home, command, stop), isMember: true);

    /// <summary>Kills a member, and starts its command again. It takes no more orders.</summary>
    public async Task RestartMemberAsync(int member)
    {
        Child killed = _members[member];
        killed.Stop();
        await killed.Exited;
        _children[_children.IndexOf(killed)] = _members[member] = workspace.Start($"{name}-restarted{member}", Home, killed.Command);
    }

    /// <summary>Runs a program to its end, and returns its output.</summary>
    public async Task<string> RunAsync(string label, string[] command)
    {
        Child child = workspace.Start($"{name}-{label}", Home, command, isRead: true);
        string output = await child.Process.StandardOutput.ReadToEndAsync();
        await child.Exited;
        return child.Process.ExitCode == 0 ? output : throw child.Failure($"has exited with code {child.Process.ExitCode}");
    }

    public async Task<string> GetVersionAsync(string program) =>
        Regex.Match(await RunAsync("version", [program, "--version"]), @"\d+(?:\.\d+)+").Value;

    /// <summary>Polls a condition. An exception means that a server is not ready yet.</summary>
    public async Task UntilAsync(string what, Func<Task<bool>> condition)
    {
        string reason = "";
        for (Stopwatch waited = Stopwatch.StartNew(); waited.Elapsed < Worker.Timeout; await Task.Delay(200))
        {
            ThrowIfAnyExited();
            try
            {
                if (await condition())
                {
                    return;
                }
            }
            catch (Exception error)
            {
                reason = error.Message;
            }
        }

        throw new BenchmarkException($"{name} has no {what} after {Worker.Timeout.TotalSeconds} s. {reason}");
    }

    protected Child Add(Child child, bool isMember)
    {
        _children.Add(child);
        if (isMember)
        {
            _members.Add(child);
        }

        return child;
    }

    /// <summary>Stops all processes, so that others can start on their directories.</summary>
    protected async Task ForgetAllAsync()
    {
        Stop();
        await Task.WhenAll(_children.Select(static child => child.Exited));
        _children.Clear();
        _members.Clear();
    }

    private void ThrowIfAnyExited()
    {
        if (_children.Find(static child => child.Process.HasExited) is { } exited)
        {
            throw exited.Failure($"has exited with code {exited.Process.ExitCode}");
        }
    }

    protected void Stop() => Enumerable.Reverse(_children).ToList().ForEach(static child => child.Stop());
}
