using System.Collections.Concurrent;
using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Threading.Channels;

namespace RaftOrleans.SystemTests;

/// <summary>A process that a test has started, with what it prints. Disposing kills it and its children.</summary>
internal sealed partial class TestProcess : IAsyncDisposable
{
    /// <summary>What precedes the address of a server: in the host, and in any application of ASP.NET Core.</summary>
    private static readonly string[] ReadyLines = ["ready ", "Now listening on: "];

    private readonly Process _process;
    private readonly string? _ownDirectory;
    private readonly ConcurrentQueue<string> _output = new();
    private readonly ConcurrentQueue<string> _errors = new();
    private readonly Channel<string> _lines = Channel.CreateUnbounded<string>();
    private readonly TaskCompletionSource<string> _ready = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Starts a process.</summary>
    /// <param name="command">The program and its arguments.</param>
    /// <param name="directory">Where it starts; null for a new directory, which is deleted with it.</param>
    /// <param name="file">A file that it finds there.</param>
    /// <param name="environment">Further environment variables.</param>
    public TestProcess(
        IReadOnlyList<string> command, string? directory = null, (string Name, string Text)? file = null, params (string Name, string Value)[] environment)
    {
        directory ??= _ownDirectory = Directory.CreateTempSubdirectory("process-").FullName;
        if (file is var (fileName, text))
        {
            File.WriteAllText(Path.Combine(directory, fileName), text);
        }

        command = IsInterruptIgnored() ? ["env", "--default-signal=INT", .. command] : command;
        ProcessStartInfo start = new(command[0], command.Skip(1))
        {
            WorkingDirectory = directory,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            UseShellExecute = false,
        };

        // The machine's own settings must not decide what a test sees.
        foreach (string name in start.Environment.Keys.Where(name => name.StartsWith("RAFT_", StringComparison.OrdinalIgnoreCase)).ToList())
        {
            start.Environment.Remove(name);
        }

        foreach ((string name, string value) in environment)
        {
            start.Environment[name] = value;
        }

        _process = new Process { StartInfo = start };
        _process.OutputDataReceived += (_, line) => ReadOutput(line.Data);
        _process.ErrorDataReceived += (_, line) => ReadError(line.Data);
        _process.Start();
        Starts.Current?.CountProcess();
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();
    }

    /// <summary>Longest wait for anything: a process on a busy machine may take seconds to start.</summary>
    public static TimeSpan Deadline { get; } = TimeSpan.FromSeconds(60);

    /// <summary>Calls the server, once it is ready.</summary>
    public HttpClient Client { get; } = new() { Timeout = Deadline };

    public int Id => _process.Id;

    public bool HasExited => _process.HasExited;

    public string Output => string.Join('\n', _output);

    public string Errors => string.Join('\n', _errors);

    /// <summary>Standard output, then standard error.</summary>
    public string Printed => string.Join('\n', _output.Concat(_errors));

    /// <summary>Runs a program to its end.</summary>
    public static async Task<(int ExitCode, string Printed)> RunAsync(IReadOnlyList<string> command, string? directory = null)
    {
        await using TestProcess process = new(command, directory);
        return (await process.ExitAsync($"the end of {command[0]}", Deadline * 5), process.Printed);
    }

    /// <summary>Runs a program that must succeed.</summary>
    /// <returns>What it printed.</returns>
    public static async Task<string> SucceedAsync(IReadOnlyList<string> command, string? directory = null)
    {
        (int exitCode, string printed) = await RunAsync(command, directory);
        Assert.True(exitCode == 0, $"{string.Join(' ', command)} ended with {exitCode}\n{printed}");
        return printed;
    }

    /// <summary>Waits until the server prints its address, and returns that.</summary>
    public async Task<string> ReadyAsync()
    {
        // Several hosts start at once on few cores, and Orleans may take more than a minute to find out which silos are gone.
        Task<int> exit = ExitAsync("the ready line", Deadline * 3);
        if (await Task.WhenAny(_ready.Task, exit) == exit)
        {
            throw new InvalidOperationException($"the process ended with {await exit} instead of getting ready\n{Printed}");
        }

        string address = await _ready.Task;
        Client.BaseAddress ??= new Uri(address);
        return address;
    }

    /// <summary>Waits for a line that begins like this.</summary>
    public async Task<string> LineAsync(string beginning, TimeSpan? within = null)
    {
        using CancellationTokenSource deadline = new(within ?? Deadline);
        try
        {
            await foreach (string line in _lines.Reader.ReadAllAsync(deadline.Token))
            {
                if (line.StartsWith(beginning, StringComparison.Ordinal))
                {
                    return line;
                }
            }
        }
        catch (OperationCanceledException exception)
        {
            throw new TimeoutException($"waited {(within ?? Deadline).TotalSeconds} s for '{beginning}'\n{Printed}", exception);
        }

        throw new InvalidOperationException($"the process ended without '{beginning}'\n{Printed}");
    }

    /// <summary>Waits for the end.</summary>
    /// <returns>The exit code.</returns>
    public async Task<int> ExitAsync(string what = "the end of the process", TimeSpan? within = null)
    {
        TimeSpan patience = within ?? Deadline;
        try
        {
            using CancellationTokenSource deadline = new(patience);
            await _process.WaitForExitAsync(deadline.Token);
            return _process.ExitCode;
        }
        catch (OperationCanceledException exception)
        {
            throw new TimeoutException($"waited {patience.TotalSeconds} s for {what}\n{Printed}", exception);
        }
    }

    /// <summary>Waits until something is as wanted.</summary>
    public Task UntilAsync(Func<bool> condition, string what) => UntilAsync(() => Task.FromResult(condition()), what);

    /// <inheritdoc cref="UntilAsync(Func{bool}, string)"/>
    public async Task UntilAsync(Func<Task<bool>> condition, string what)
    {
        long start = Stopwatch.GetTimestamp();
        while (!await condition())
        {
            if (Stopwatch.GetElapsedTime(start) > Deadline)
            {
                Assert.Fail($"waited {Deadline.TotalSeconds} s until {what}\n{Printed}");
            }

            await Task.Delay(20);
        }
    }

    public Task TypeAsync(string text) => _process.StandardInput.WriteAsync(text);

    /// <summary>Sends SIGINT or SIGTERM.</summary>
    public void Signal(PosixSignal signal) => Send(signal == PosixSignal.SIGINT ? 2 : 15);

    /// <summary>Stops all its threads where they are, or lets them continue. The signals have other numbers on macOS.</summary>
    public void Freeze(bool isFrozen) => Send(OperatingSystem.IsMacOS() ? (isFrozen ? 17 : 19) : (isFrozen ? 19 : 18));

    /// <summary>Ends it at once, as a loss of power would.</summary>
    public Task KillAsync()
    {
        _process.Kill();
        return ExitAsync("the end of the killed process");
    }

    public async ValueTask DisposeAsync()
    {
        Client.Dispose();
        if (!_process.HasExited)
        {
            _process.Kill(entireProcessTree: true);
            await ExitAsync("the end of the killed process");
        }

        _process.Dispose();
        if (_ownDirectory is not null)
        {
            Directory.Delete(_ownDirectory, recursive: true);
        }
    }

    /// <summary>
    /// Whether this process ignores Ctrl+C, as one does that a script has started in the background. Its children would inherit that.
    /// </summary>
    private static bool IsInterruptIgnored()
    {
        const string field = "SigIgn:";
        const int interrupt = 2;
        return OperatingSystem.IsLinux()
            && File.ReadLines("/proc/self/status").First(line => line.StartsWith(field, StringComparison.Ordinal)) is var ignored
            && (Convert.ToInt64(ignored[field.Length..].Trim(), 16) & (1L << (interrupt - 1))) != 0;
    }

    [LibraryImport("libc", EntryPoint = "kill", SetLastError = true)]
    private static partial int Kill(int process, int signal);

    private void Send(int signal) => Assert.Equal(0, Kill(_process.Id, signal));

    private void ReadOutput(string? line)
    {
        if (line is null)
        {
            _lines.Writer.TryComplete();
            return;
        }

        _output.Enqueue(line);
        _lines.Writer.TryWrite(line);
        string text = line.TrimStart();
        if (Array.Find(ReadyLines, ready => text.StartsWith(ready, StringComparison.Ordinal)) is { } beginning)
        {
            _ready.TrySetResult(text[beginning.Length..]);
        }
    }

    private void ReadError(string? line)
    {
        if (line is not null)
        {
            _errors.Enqueue(line);
        }
    }
}
