using RaftOrleans.Lab;

namespace RaftOrleans.Simulation.Tests;

public sealed class VersionGateTests
{
    private static readonly VersionRange Old = new(1, 1), New = new(1, 2), Later = new(2, 3);

    private readonly Shared _cluster = new();

    [Fact]
    public async Task A_silent_silo_holds_the_version_back()
    {
        await StartAsync("a", Old);
        VersionGate gate = await StartAsync("a", New);
        _cluster.Silos["b"] = null;

        LabException refusal = await Assert.ThrowsAsync<LabException>(() => gate.FinishAsync(default));

        Assert.Equal("the cluster stays at version 1: silo 'b' does not answer; start it, or remove it", refusal.Message);
    }

    [Fact]
    public async Task A_silo_that_goes_back_after_it_has_answered_the_survey_stops_the_rise()
    {
        await StartAsync("a", Old);
        VersionGate gate = await StartAsync("a", New);
        await StartAsync("b", New);
        _cluster.AfterSurvey.Enqueue(() => StartAsync("b", Old));

        LabException refusal = await Assert.ThrowsAsync<LabException>(() => gate.FinishAsync(default));

        Assert.Equal(("the cluster stays at version 1: silo 'b' has the old program", 1), (refusal.Message, _cluster.Mark!.Version));
    }

    [Fact]
    public async Task The_version_rises_by_itself_the_stated_time_after_the_last_old_program_has_gone()
    {
        await StartAsync("b", Old);
        VersionGate gate = await StartAsync("a", New);
        _cluster.AfterSurvey.Enqueue(() => StartAsync("b", New));
        _cluster.AfterSurvey.Enqueue(static () => Task.CompletedTask);
        _cluster.AfterSurvey.Enqueue(async () =>
        {
            await StartAsync("b", Old);
            await StartAsync("b", New);
        });
        _cluster.AfterSurvey.Enqueue(() => StartAsync("c", New));

        await gate.KeepAsync(TimeSpan.FromHours(1), default);

        // No survey sees the old program return after the third look, but the fourth finds it in the mark. The start of a new program changes nothing.
        Assert.Equal((2, TimeSpan.FromSeconds(3_640)), (gate.Active, _cluster.Time.GetElapsedTime(0)));
        Assert.StartsWith("it is too old: its files have version 2", new VersionGate(Old, _cluster.Stored, _cluster).RefusalOfFiles, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Files_of_a_higher_version_than_the_cluster_has_are_refused()
    {
        await StartAsync("a", Old);

        string? refusal = await new VersionGate(New, new ClusterMark(Guid.Empty, 2), _cluster).JoinAsync(default);

        Assert.StartsWith("its files have version 2, and the cluster has version 1", refusal, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Files_that_lag_behind_the_cluster_do_not_refuse_the_next_program()
    {
        await StartAsync("a", New);
        VersionGate gate = new(Later, _cluster.Mark! with { Version = 1 }, _cluster);

        Assert.Equal((null, null, 2), (gate.RefusalOfFiles, await gate.JoinAsync(default), gate.Active));
    }

    [Theory]
    [InlineData(ClusterVersions.Conventions - 1, true)]
    [InlineData(ClusterVersions.Conventions, false)]
    public async Task A_version_below_the_program_rises_to_its_minimum_when_the_silo_is_admitted(int version, bool skipsConventions)
    {
        await StartAsync("a", new VersionRange(1, version));
        VersionGate gate = new(VersionRange.Current, _cluster.Stored, _cluster);
        _cluster.Silos["a"] = VersionRange.Current;

        Assert.Equal((null, 0, version), (await gate.JoinAsync(default), gate.Active, _cluster.Mark!.Version));
        Assert.Null(await gate.AdmitAsync(default));

        Assert.Equal((VersionRange.Current.Min, skipsConventions), (gate.Active, gate.HasSkippedConventions));
        Assert.Equal(_cluster.Mark, _cluster.Stored);
    }

    [Fact]
    public async Task An_older_silo_that_starts_during_the_survey_keeps_the_version_and_the_new_program_out()
    {
        await StartAsync("a", Old);
        _cluster.Silos["a"] = Later;
        _cluster.AfterSurvey.Enqueue(() => StartAsync("b", Old));

        string? refusal = await new VersionGate(Later, stored: null, _cluster).AdmitAsync(default);

        Assert.StartsWith("it is too new: this program supports 2 to 3, and silo 'b' runs one for 1", refusal, StringComparison.Ordinal);
        Assert.Equal(1, _cluster.Mark!.Version);
    }

    [Fact]
    public async Task A_new_program_waits_for_an_active_silo_that_does_not_answer()
    {
        await StartAsync("a", Old);
        (_cluster.Silos["a"], _cluster.Silos["b"]) = (Later, null);

        await Assert.ThrowsAsync<IOException>(() => new VersionGate(Later, stored: null, _cluster).AdmitAsync(default));

        Assert.Equal(1, _cluster.Mark!.Version);
    }

    [Fact]
    public async Task Files_that_found_a_cluster_keep_the_history_of_their_version()
    {
        VersionGate gate = new(VersionRange.Current, new ClusterMark(Guid.Empty, 1).RaisedTo(ClusterVersions.Marks), _cluster);

        Assert.Equal((null, true), (await gate.AdmitAsync(default), gate.HasSkippedConventions));
    }

    private async Task<VersionGate> StartAsync(string silo, VersionRange program)
    {
        VersionGate gate = new(program, stored: null, _cluster);
        Assert.Null(await gate.JoinAsync(default));
        _cluster.Silos[silo] = program;
        return gate;
    }

    /// <summary>The shared mark and the survey of a cluster, on a clock whose pauses pass at once.</summary>
    private sealed class Shared : IGateProcess
    {
        private long _revision;

        /// <summary>The program of each silo; null for a silent one.</summary>
        public Dictionary<string, VersionRange?> Silos { get; } = [];

        public Queue<Func<Task>> AfterSurvey { get; } = [];

        public ClusterMark? Mark { get; private set; }

        public ClusterMark? Stored { get; private set; }

        public TimeProvider Time { get; } = new HastyTime();

        public Guid NewIdentity() => Guid.NewGuid();

        public Task<(ClusterMark? Mark, long Revision)> ReadAsync(CancellationToken cancellationToken) => Task.FromResult((Mark, _revision));

        public Task<bool> TryWriteAsync(ClusterMark mark, long revision, CancellationToken cancellationToken)
        {
            bool isCurrent = revision == _revision;
            (Mark, _revision) = isCurrent ? (mark, _revision + 1) : (Mark, _revision);
            return Task.FromResult(isCurrent);
        }

        public Task StoreAsync(ClusterMark mark) => Task.FromResult(Stored = mark);

        public async Task<ClusterView> SurveyAsync(CancellationToken cancellationToken)
        {
            IEnumerable<SiloReport> reports = from silo in Silos where silo.Value is not null select new SiloReport(new SiloTraits(silo.Key) { Versions = silo.Value! }, []);
            ClusterView view = new([], [.. Silos.Keys], reports, KeeperReport.None);
            await (AfterSurvey.TryDequeue(out Func<Task>? change) ? change() : Task.CompletedTask);
            return view;
        }
    }
}
