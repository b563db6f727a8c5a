using System.Collections.Concurrent;
using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Text.Json;
using System.Threading.Channels;

namespace RaftOrleans.Silo.Tests;

/// <summary>The host as a process of its own, in a directory of its own. It is ended by its id when the test is over.</summary>
internal sealed partial class SiloProcess : IAsyncDisposable
{
    private readonly Process _process;
    private readonly string _directory;


    private readonly ConcurrentQueue<string> _output = new();
    private readonly ConcurrentQueue<string> _errors = new();
    private readonly Channel<string> _lines = Channel.CreateUnbounded<string>();
    private readonly TaskCompletionSource<string> _ready = new(TaskCreationOptions.RunContinuationsAsynchronously);

    private SiloProcess(Process process, string directory)
    {
        _process = process;
        _directory = directory;
        Client = new HttpClient { Timeout = Deadline };
    }

    /// <summary>Longest wait for anything: a process on a busy machine may take seconds to start.</summary>
    public static TimeSpan Deadline { get; } = TimeSpan.FromSeconds(60);

    /// <summary>Lets a silo take free ports; means nothing in the simulated world.</summary>
    public static string FreeOrleansPorts => "--Orleans:Endpoints:SiloPort=0 --Orleans:Endpoints:GatewayPort=0";

    public HttpClient Client { get; }

    public string Output => string.Join('\n', _output);

    public string Errors => string.Join('\n', _errors);

    /// <summary>Asserts that it has reported no problem. Orleans' warnings about a busy machine say nothing about the host.</summary>
    public void AssertNoErrors() => Assert.True(
        _errors.All(static line => line.Contains("LocalSiloHealthMonitor", StringComparison.Ordinal) || line.Contains("Watchdog", StringComparison.Ordinal)),
        Errors);

    /// <summary>Starts the host.</summary>
    /// <param name="arguments">The command line. Ports are free ones unless it says otherwise.</param>
    /// <param name="file">The text of silo.json, or null for the defaults.</param>
    /// <param name="environment">Further environment variables.</param>
    public static SiloProcess Start(string arguments = "", string? file = "{}", params (string Name, string Value)[] environment) =>
        Start([], "RaftOrleans.Silo.dll", "silo.json", arguments, file, environment);

    /// <summary>Starts a silo that an application has made with the library.</summary>
    /// <param name="arguments">The command line.</param>
    /// <param name="file">The text of appsettings.json.</param>
    public static SiloProcess StartLibrary(string arguments, string file) =>
        Start([], "RaftOrleans.LibrarySilo.dll", "appsettings.json", arguments, file, []);

    /// <summary>Starts an application with registers in grains and in a group.</summary>
    /// <param name="within">The command that starts it on its host.</param>
    /// <param name="arguments">The command line.</param>
    public static SiloProcess StartRegisters(IReadOnlyList<string> within, string arguments) =>
        Start(within, "RaftOrleans.RegisterSilo.dll", "appsettings.json", arguments, null, []);

    /// <summary>Starts the console. It reads what <see cref="TypeAsync"/> sends.</summary>
    public static SiloProcess StartConsole(string arguments) =>
        Start([], Path.Combine(RepositoryTop.OutputOf("RaftOrleans.Client"), "raft.dll"), "", arguments, null, []);

    /// <summary>Starts a program as a container does, with all settings in the environment.</summary>
    public static SiloProcess StartContainer(IReadOnlyList<string> within, string program, IReadOnlyDictionary<string, string> environment) =>
        Start(within, program, "", "", null, [.. environment.Select(static variable => (variable.Key, variable.Value))]);

    private static SiloProcess Start(
        IReadOnlyList<string> within, string program, string fileName, string arguments, string? file, (string Name, string Value)[] environment)
    {
        string directory = Directory.CreateTempSubdirectory("silo-test-").FullName;
        if (file is not null)
        {
            File.WriteAllText(Path.Combine(directory, fileName), file);
        }

        string[] command = [.. within, .. IsInterruptIgnored() ? ["env", "--default-signal=INT"] : Array.Empty<string>(), "dotnet"];
        ProcessStartInfo start = new(command[0])
        {
            WorkingDirectory = directory,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            UseShellExecute = false,
        };
        foreach (string argument in (string[])
            [.. command[1..], Path.Combine(AppContext.BaseDirectory, program), .. arguments.Split(' ', StringSplitOptions.RemoveEmptyEntries)])
        {
            start.ArgumentList.Add(argument);
        }

        // The machine's own settings must not decide what a test sees.
        foreach (string name in start.Environment.Keys.Where(name => name.StartsWith("RAFT_", StringComparison.OrdinalIgnoreCase)).ToList())
        {
            start.Environment.Remove(name);
        }

        foreach ((string name, string value) in environment)
        {
            start.Environment[name] = value;
        }

        SiloProcess silo = new(new Process { StartInfo = start }, directory);
        silo.Run();
        return silo;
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

    /// <summary>Starts the host on free ports with the simulated world, which takes a third of the time: for what is the same in both.</summary>
    public static SiloProcess StartSimulated(string arguments = "", string? file = "{}", params (string Name, string Value)[] environment) =>
        StartFree($"--world simulated {arguments}", file, environment);

    /// <summary>Starts the host on free ports.</summary>
    public static SiloProcess StartFree(string arguments = "", string? file = "{}", params (string Name, string Value)[] environment) =>
        Start($"--port 0 --node-ports 0 {FreeOrleansPorts} {arguments}", file, environment);

    /// <summary>Waits for the ready line.</summary>
    /// <returns>The address in it.</returns>
    public async Task<string> ReadyAsync()
    {
        // Several hosts start at once on few cores, and Orleans may take more than a minute to find out which silos are gone.
        Task<int> exit = ExitAsync("the ready line", Deadline * 3);
        if (await Task.WhenAny(_ready.Task, exit) == exit)
        {
            throw new InvalidOperationException($"the host ended with {await exit} instead of getting ready\n{Output}\n{Errors}");
        }

        string address = await _ready.Task;
        Client.BaseAddress ??= new Uri(address);
        return address;
    }

    /// <summary>Waits for a line that begins like this.</summary>
    public async Task<string> LineAsync(string beginning)
    {
        using CancellationTokenSource deadline = new(Deadline);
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
            throw new TimeoutException($"waited {Deadline.TotalSeconds} s for '{beginning}'\n{Output}\n{Errors}", exception);
        }

        throw new InvalidOperationException($"the host ended without '{beginning}'\n{Output}\n{Errors}");
    }

    /// <summary>Waits for the end.</summary>
    /// <returns>The exit code.</returns>
    public async Task<int> ExitAsync(string what = "the end of the host", TimeSpan? within = null)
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
            throw new TimeoutException($"waited {patience.TotalSeconds} s for {what}\n{Output}\n{Errors}", exception);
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
            Assert.True(Stopwatch.GetElapsedTime(start) < Deadline, $"waited {Deadline.TotalSeconds} s until {what}\n{Errors}");
            await Task.Delay(10);
        }
    }

    public Task TypeAsync(string text) => _process.StandardInput.WriteAsync(text);

    /// <summary>Whether the process is over.</summary>
    public bool HasExited => _process.HasExited;

    /// <summary>Sends a signal.</summary>
    public void Signal(PosixSignal signal) => Signal(signal == PosixSignal.SIGINT ? 2 : 15);

    /// <summary>Sends a signal by its number: for some there is no name.</summary>
    public void Signal(int signal) => Assert.Equal(0, Kill(_process.Id, signal));

    /// <summary>Ends it at once, whatever it is doing.</summary>
    public async Task KillAsync()
    {
        _process.Kill();
        await ExitAsync("the end of the killed host");
    }

    /// <summary>Stops all its threads where they are, or lets them go on. Linux only.</summary>
    public void Freeze(bool isFrozen) => Assert.Equal(0, Kill(_process.Id, isFrozen ? 19 : 18));

    public async Task<JsonElement> GetAsync(string path)
    {
        HttpResponseMessage response = await Client.GetAsync(path);
        string text = await response.Content.ReadAsStringAsync();
        Assert.True(response.IsSuccessStatusCode, $"{path}: {text}");
        return JsonElement.Parse(text);
    }

    /// <summary>Waits until the default group has a leader, and returns its name.</summary>
    public async Task<string> LeaderAsync()
    {
        string? leader = null;
        await UntilAsync(async () => (leader = (await GetAsync("/api/status")).GetProperty("leader").GetString()) is not null, "a node leads");
        return leader!;
    }

    public async ValueTask DisposeAsync()
    {
        Client.Dispose();
        if (!_process.HasExited)
        {
            _process.Kill();
            await ExitAsync("the end of the killed host");
        }

        _process.Dispose();
        Directory.Delete(_directory, recursive: true);
    }

    [LibraryImport("libc", EntryPoint = "kill", SetLastError = true)]
    private static partial int Kill(int process, int signal);

    private void Run()
    {
        _process.OutputDataReceived += (_, line) =>
        {
            if (line.Data is null)
            {
                _lines.Writer.TryComplete();
                return;
            }

            _output.Enqueue(line.Data);
            _lines.Writer.TryWrite(line.Data);
            if (line.Data.StartsWith("ready ", StringComparison.Ordinal))
            {
                _ready.TrySetResult(line.Data["ready ".Length..]);
            }
        };
        _process.ErrorDataReceived += (_, line) =>
        {
            if (line.Data is not null)
            {
                _errors.Enqueue(line.Data);
            }
        };
        _process.Start();
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();
    }
}
