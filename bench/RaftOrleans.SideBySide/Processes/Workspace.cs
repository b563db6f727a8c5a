using System.Diagnostics;

namespace RaftOrleans.SideBySide;

/// <summary>A failure that the user can understand without a stack trace.</summary>
internal class BenchmarkException(string message) : Exception(message);

internal sealed class NotInstalledException(string program, string package)
    : BenchmarkException($"{program} is not on the PATH. Debian has it in the package {package}.");

/// <summary>The directory, the ports and the processes of one run. Its <see cref="Janitor"/> removes all of them.</summary>
internal sealed class Workspace : IDisposable
{
    private readonly Lock _gate = new();
    private readonly string _root;
    private readonly string _logs;
    private readonly Process _janitor;
    private bool _isClosed;

    public Workspace(DirectoryInfo parent, DirectoryInfo? logs, int firstPort, CancellationToken interruption)
    {
        Interruption = interruption;
        logs?.Create();
        _root = Path.Combine((parent.ResolveLinkTarget(returnFinalTarget: true) ?? parent).FullName, $"raft-bench-{Guid.NewGuid():N}");
        _logs = logs?.FullName ?? _root;
        Ports = new LoopbackPorts(firstPort);
        Machine = new Machine(_root);
        _janitor = Process.Start(new ProcessStartInfo(Self[0], [.. Self[1..], Janitor.Verb, _root])
        {
            UseShellExecute = false,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        })!;
        if (_janitor.StandardOutput.ReadLine() is null)
        {
            throw new BenchmarkException($"The benchmark cannot create a directory in {parent.FullName}. Choose another with --directory.");
        }
    }

    /// <summary>The command that starts this program.</summary>
    public static string[] Self { get; } = Path.GetFileName(Environment.ProcessPath) == "dotnet"
        ? [Environment.ProcessPath!, typeof(Workspace).Assembly.Location]
        : [Environment.ProcessPath!];

    public LoopbackPorts Ports { get; }

    public Machine Machine { get; }

    /// <summary>Is canceled by Ctrl+C, which also makes the processes exit.</summary>
    public CancellationToken Interruption { get; }

    /// <summary>Whether the run ends with exit code 1, as after a system that is installed has failed to start.</summary>
    public bool HasFailures { get; set; }

    /// <summary>Looks for a program on the PATH, and then in other directories.</summary>
    public static string Find(string program, string package, IEnumerable<string>? elsewhere = null) =>
        (Environment.GetEnvironmentVariable("PATH") ?? "").Split(':', StringSplitOptions.RemoveEmptyEntries).Concat(elsewhere ?? [])
            .Select(directory => Path.GetFullPath(Path.Combine(directory, program)))
            .FirstOrDefault(File.Exists)
        ?? throw new NotInstalledException(program, package);

    public string CreateDirectory(string name) => Directory.CreateDirectory(Path.Combine(_root, name)).FullName;

    public void DeleteDirectory(string path)
    {
        lock (_gate)
        {
            try
            {
                // After the close, the janitor deletes the same files.
                if (!_isClosed)
                {
                    Directory.Delete(path, recursive: true);
                }
            }
            catch (IOException)
            {
                // Silos still run after a failure, which this must not hide. The janitor stops them first.
            }
        }
    }

    /// <summary>Starts a process whose standard error goes to a log. So does its standard output, unless the caller reads it.</summary>
    public Child Start(string name, string directory, string[] command, Signal stop = Signal.Kill, bool isRead = false)
    {
        // The shell only opens the log. A pipe instead would make this process work during the measurement.
        string log = Path.Combine(_logs, $"{name}.log");
        ProcessStartInfo start = new("/bin/sh", ["-c", $"exec \"$@\" 2>\"$0\" {(isRead ? "" : ">&2")}", log, .. command])
        {
            WorkingDirectory = directory,
            UseShellExecute = false,
            RedirectStandardInput = true,
            RedirectStandardOutput = isRead,
        };
        lock (_gate)
        {
            ObjectDisposedException.ThrowIf(_isClosed, this);
            Process process = Process.Start(start)!;
            _janitor.StandardInput.WriteLine($"{process.Id} {stop}");
            return new Child(name, process, log, stop, ForgetAfterExitAsync(process)) { Command = command };
        }
    }

    public void Dispose()
    {
        lock (_gate)
        {
            _isClosed = true;
            _janitor.StandardInput.Close();
        }

        _janitor.WaitForExit();
        _janitor.Dispose();
    }

    /// <summary>Another process may get the ID, and the janitor must not stop that one.</summary>
    private async Task ForgetAfterExitAsync(Process process)
    {
        await process.WaitForExitAsync();
        lock (_gate)
        {
            if (!_isClosed)
            {
                _janitor.StandardInput.WriteLine(process.Id);
            }
        }
    }
}
