using RaftOrleans.Lab;

namespace RaftOrleans.Client.Tests;

/// <summary>A cluster that gives prepared reports in order, and then repeats the last one. A <see cref="LabException"/> among them is thrown.</summary>
internal sealed class ScriptedCluster : IRaftCluster
{
    private Queue<object> _reports = [];

    public List<string> Commands { get; } = [];

    /// <summary>The failures of the next commands.</summary>
    public Queue<LabException> Refusals { get; } = [];

    public Action OnReport { get; set; } = static () => { };

    public void Script(params object[] reports)
    {
        (_reports, OnReport) = (new Queue<object>(reports), static () => { });
        Commands.Clear();
        Refusals.Clear();
    }

    public Task<ClusterReport> GetReportAsync(CancellationToken cancellationToken = default)
    {
        OnReport();
        object next = _reports.Count > 1 ? _reports.Dequeue() : _reports.Peek();
        return next is LabException failure ? Task.FromException<ClusterReport>(failure) : Task.FromResult((ClusterReport)next);
    }

    public Task DrainAsync(string silo, CancellationToken cancellationToken = default) => Take($"drain {silo}");

    public Task RemoveAsync(string silo, CancellationToken cancellationToken = default) => Take($"remove {silo}");

    public Task ResumeAsync(string silo, CancellationToken cancellationToken = default) => Take($"resume {silo}");

    public Task SetMaintenanceAsync(bool isOn, CancellationToken cancellationToken = default) => Take($"maintenance {isOn}");

    public async Task<int> FinishUpgradeAsync(CancellationToken cancellationToken = default)
    {
        await Take("finish");
        return 2;
    }

    private Task Take(string command)
    {
        Commands.Add(command);
        return Refusals.TryDequeue(out LabException? refusal) ? Task.FromException(refusal) : Task.CompletedTask;
    }
}

/// <summary>One host for all tests of a class, with a cluster that each test scripts anew.</summary>
public sealed class ScriptedClusterHost : IAsyncLifetime
{
    private SimulatedHost _host = null!;

    internal ScriptedCluster Cluster { get; } = new();

    internal RunOptions Options => _host.Options with { Time = new HurriedClock() };

    public async Task InitializeAsync() => _host = await SimulatedHost.StartAsync(nodes: 1, cluster: Cluster);

    public async Task DisposeAsync() => await _host.DisposeAsync();

    internal Task<Raft> RaftAsync(string line) => Raft.RunAsync(Options, [.. LineTokenizer.Split(line)]);
}

/// <summary>A clock on which pauses of up to a second pass at once, and nothing else takes time. Timeouts never expire.</summary>
internal sealed class HurriedClock : TimeProvider
{
    private long _ticks;

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    public override long GetTimestamp() => Interlocked.Read(ref _ticks);

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        bool isPause = dueTime >= TimeSpan.Zero && dueTime <= TimeSpan.FromSeconds(1);
        Interlocked.Add(ref _ticks, isPause ? dueTime.Ticks : 0);
        return System.CreateTimer(callback, state, isPause ? TimeSpan.Zero : Timeout.InfiniteTimeSpan, period);
    }
}
