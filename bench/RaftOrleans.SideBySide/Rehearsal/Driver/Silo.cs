using System.Diagnostics;

namespace RaftOrleans.Rehearsal;

/// <summary>One start of a silo's process.</summary>
internal sealed record Life(Worker Worker, string Journal)
{
    /// <summary>Whether the process has answered, which it does once its host has started.</summary>
    public bool HasStarted { get; set; }

    /// <summary>When the driver began to stop the process.</summary>
    public double? StoppedAt { get; set; }
}

/// <summary>A silo of the application, whose name, settings and data directory outlast its processes.</summary>
internal sealed class Silo(ProcessSet processes, string name, string binaries, string[] settings)
{
    private static readonly TimeSpan StartTimeout = TimeSpan.FromMinutes(10);

    private readonly List<Life> _lives = [];
    private volatile Life? _latest;

    public string Name => name;

    public string Data { get; } = Path.Combine(processes.Home, name);

    /// <summary>The directory with the build of this program that the next start runs.</summary>
    public string Binaries { get; set; } = binaries;

    /// <summary>Replaces the engine of the settings from the next start on.</summary>
    public string? Engine { get; set; }

    /// <summary>Replaces <c>Raft:ProtectPorts</c> from the next start on. An empty text removes it.</summary>
    public string? ProtectPorts { get; set; }

    public IReadOnlyList<Life> Lives => _lives;

    public bool IsUp => _latest is { HasStarted: true, StoppedAt: null };

    private Life Latest => _latest ?? throw new InvalidOperationException($"{name} was never started");

    public async Task StartAsync()
    {
        string label = $"{processes.Name}-{name}-{_lives.Count}";
        string journal = Path.Combine(processes.Home, $"{label}.journal");
        string program = Path.Combine(Binaries, typeof(Silo).Assembly.GetName().Name!);
        string[] command = [program, SiloProgram.Verb, $"--Raft:Name={name}", $"--Raft:Data={Data}", $"--Journal={journal}", .. settings];
        command = Engine is null ? command : [.. command, $"--Raft:Engine={Engine}"];
        command = ProtectPorts is null ? command : [.. command, $"--Raft:ProtectPorts={ProtectPorts}"];
        Life life = new(new Worker(processes.Workspace.Start(label, processes.Home, command, isRead: true)), journal);
        _lives.Add(_latest = life);
        await life.Worker.SendAsync<Verdict>(new Order(Question.Health, [RaftHealthChecks.Ready]), StartTimeout);
        life.HasStarted = true;
    }

    /// <summary>Starts a process that the cluster should refuse, and leaves none running.</summary>
    /// <returns>Its log; null if it has started.</returns>
    public async Task<string?> StartInVainAsync()
    {
        try
        {
            await StartAsync();
            await StopAsync(Signal.Kill);
            return null;
        }
        catch (BenchmarkException)
        {
            // It has made no calls, and has no journal.
            Life refused = _lives[^1];
            refused.StoppedAt = Machine.Seconds;
            refused.Worker.Child.Stop();
            _lives.Remove(refused);
            return await File.ReadAllTextAsync(refused.Worker.Child.Log);
        }
    }

    /// <summary>Sends the signal, and waits for the exit. After SIGTERM, the process must exit by itself and with code 0.</summary>
    public async Task StopAsync(Signal signal)
    {
        ThrowIfExited();
        Child child = Latest.Worker.Child;
        Latest.StoppedAt = Machine.Seconds;
        _ = Libc.Send(child.Process.Id, signal);
        await child.Exited.WaitAsync(Worker.Timeout).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!child.Process.HasExited || (signal is Signal.Terminate && child.Process.ExitCode != 0))
        {
            throw child.Failure("has not stopped cleanly");
        }
    }

    public void ThrowIfExited()
    {
        if (_latest is { StoppedAt: null, Worker.Child: { Process.HasExited: true } child })
        {
            throw child.Failure($"has exited by itself with code {child.Process.ExitCode}");
        }
    }

    /// <summary>The most resident bytes of the process since its start or the last call.</summary>
    public long TakePeakMemory()
    {
        ThrowIfExited();
        Process process = Latest.Worker.Child.Process;
        process.Refresh();
        long peak = process.PeakWorkingSet64;

        // Linux then forgets the peak.
        File.WriteAllText($"/proc/{process.Id}/clear_refs", "5");
        return peak;
    }

    public Task<T> AskAsync<T>(Order order, TimeSpan length = default) => Latest.Worker.SendAsync<T>(order, length);

    public Task<T> AskAsync<T>(Question question, params string[] names) => AskAsync<T>(new Order(question, names));

    public Task TellAsync(Question question, params string[] names) => AskAsync<bool>(question, names);
}
