using System.Diagnostics;
using Microsoft.Extensions.Hosting;

namespace RaftOrleans.Testing;

/// <summary>The options of <see cref="RaftTestSilos"/> and of a <see cref="RaftTestCluster"/>.</summary>
public sealed class RaftTestOptions
{
    /// <summary>Changes the options of every registered group, such as <c>raft => raft with { PreVote = false }</c>.</summary>
    /// <remarks>It includes the groups of providers, and takes precedence over code and configuration.</remarks>
    public Func<RaftOptions, RaftOptions>? Raft { get; init; }

    /// <summary>The clock of grains, their timers and their reminders, such as a <c>FakeTimeProvider</c>. Default: real time.</summary>
    public TimeProvider? Time { get; init; }

    /// <summary>Whether Raft's elections, heartbeats, leases and timeouts follow <see cref="Time"/> too. Default: false.</summary>
    /// <remarks>Raft's time also passes while the cluster starts, stops, splits or heals silos, because those need elections.</remarks>
    public bool TimeDrivesRaft { get; init; }

    /// <summary>The real time that the start and each later wait may take; 1 ms to 1 day, default 3 min.</summary>
    /// <remarks>A halt at a breakpoint does not count.</remarks>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromMinutes(3);

    /// <summary>The application's startup code, which runs at each start of a silo. It may set configuration and add logging.</summary>
    public Action<IHostApplicationBuilder>? ConfigureHost { get; init; }

    /// <summary>The set-up that differs between silos. It gets the number of the silo, from 0, and follows that of all silos.</summary>
    public Action<ISiloBuilder, int>? ConfigureSilo { get; init; }

    /// <summary>Gets the logs of all silos line by line, such as xunit's <c>output.WriteLine</c>. Their log levels apply.</summary>
    public Action<string>? Output { get; init; }

    /// <summary>The application's set-up of each Orleans client.</summary>
    public Action<IClientBuilder>? ConfigureClient { get; init; }

    /// <summary>Measures the cluster's <see cref="Timeout"/>, so that a test of that timeout can choose when it elapses.</summary>
    internal TimeProvider TimeoutClock { get; init; } = RunningClock.OfProcess;

    /// <summary>Whether Raft's time leaves out the halts of the process. That is safe, because all silos halt together.</summary>
    internal Func<bool> IsDebugged { get; init; } = static () => Debugger.IsAttached;
}
