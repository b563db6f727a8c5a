using System.Diagnostics;
using System.Text.RegularExpressions;

namespace RaftOrleans.SideBySide;

/// <summary>Where callers run: in a worker, and for a client also against one of the servers.</summary>
internal sealed record Place(Worker Worker, int Member);

/// <summary>A system that is measured: its processes and their directory.</summary>
internal abstract class Contender(Workspace workspace, string name) : IDisposable
{
    public const int Three = 3;

    private readonly List<Child> _children = [];
    private readonly List<Child> _members = [];

    /// <summary>The name on the command line.</summary>
    public string Name => name;

    /// <summary>The name in tables, with the version once the system has started.</summary>
    public abstract string Title { get; }

    public List<Place> Places { get; } = [];

    public List<Worker> Workers { get; } = [];

    /// <summary>The processes of the system itself, in the order of their start. A client that only generates load is not among them.</summary>
    public IReadOnlyList<Child> Members => _members;

    protected Workspace Workspace => workspace;

    protected string Home { get; } = workspace.CreateDirectory(name);

    /// <summary>Starts the system, or prints why it is skipped.</summary>
    public async Task<bool> TryStartAsync()
    {
        try
        {
            await StartAsync();
            await Console.Error.WriteLineAsync($"{Title} runs: {string.Join(", ", _children)}");
            return true;
        }
        catch (BenchmarkException error) when (!workspace.Interruption.IsCancellationRequested)
        {
            Console.WriteLine($"\nSkipped {name}: {error.Message}");
            workspace.HasFailures |= error is not NotInstalledException;
            Stop();
            return false;
        }
    }

    /// <summary>The processor time of the system's processes and their descendants.</summary>
    public double ProcessorSeconds(bool withClient)
    {
        ThrowIfAnyExited();
        int[] ids = [.. (withClient ? _children : _members).Select(static child => child.Process.Id)];
        return ProcessStat.Family(ProcessStat.ReadAll(), ids).Sum(static process => process.ProcessorSeconds);
    }

    public async Task<long> CountCompiledMethodsAsync() =>
        (await Task.WhenAll(Workers.Select(static worker => worker.AskAsync<long>(Question.CompiledMethods)))).Sum();

    public Task<GroupState[]> GetGroupsAsync() => Workers[0].AskAsync<GroupState[]>(Question.Groups);

    /// <summary>Waits until each group has a leader.</summary>
    public async Task<GroupState[]> UntilLedAsync()
    {
        GroupState[] groups = [];
        await UntilAsync("leader", async () => (groups = await GetGroupsAsync()).Length > 0 && groups.All(static group => group.Leader >= 0));
        return groups;
    }

    public void Dispose()
    {
        Stop();
        workspace.DeleteDirectory(Home);
    }

    /// <summary>Completes when the system takes calls.</summary>
    protected abstract Task StartAsync();

    protected int[] NextPorts(int count) => [.. Enumerable.Range(0, count).Select(_ => workspace.Ports.Next())];

    protected void StartServer(string label, string[] command, Signal stop = Signal.Kill) =>
        Add(workspace.Start($"{name}-{label}", Home, command, stop), isMember: true);

    protected Worker StartWorker(string label, Role role, string[] settings)
    {
        string[] command = [.. Workspace.Self, WorkerProgram.Verb, $"{role}", .. settings];
        Workers.Add(new Worker(Add(workspace.Start($"{name}-{label}", Home, command, isRead: true), isMember: role is not Role.EtcdClient)));
        return Workers[^1];
    }

    /// <summary>Starts three silos, each a place for callers, and waits until they have joined their cluster.</summary>
    protected Task StartSilosAsync(Role role, Func<int, string[]> settings)
    {
        for (int silo = 0; silo < Three; silo++)
        {
            Places.Add(new Place(StartWorker($"{SiloTarget.NamePrefix}{silo}", role, settings(silo)), silo));
        }

        return CountCompiledMethodsAsync();
    }

    /// <summary>Runs a program to its end, and returns its output.</summary>
    protected async Task<string> RunAsync(string label, string[] command)
    {
        Child child = workspace.Start($"{name}-{label}", Home, command, isRead: true);
        string output = await child.Process.StandardOutput.ReadToEndAsync();
        await child.Exited;
        return child.Process.ExitCode == 0 ? output : throw child.Failure($"has exited with code {child.Process.ExitCode}");
    }

    protected async Task<string> GetVersionAsync(string program) =>
        Regex.Match(await RunAsync("version", [program, "--version"]), @"\d+(?:\.\d+)+").Value;

    /// <summary>Polls a condition. An exception means that a server is not ready yet.</summary>
    protected async Task UntilAsync(string what, Func<Task<bool>> condition)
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

    private Child Add(Child child, bool isMember)
    {
        _children.Add(child);
        if (isMember)
        {
            _members.Add(child);
        }

        return child;
    }

    private void ThrowIfAnyExited()
    {
        if (_children.Find(static child => child.Process.HasExited) is { } exited)
        {
            throw exited.Failure($"has exited with code {exited.Process.ExitCode}");
        }
    }

    private void Stop() => Enumerable.Reverse(_children).ToList().ForEach(static child => child.Stop());
}
