using RaftOrleans.Consensus;
using RaftOrleans.Lab;

namespace RaftOrleans.Simulation.Tests;

public sealed class BackupJobTests : IDisposable
{
    private readonly MemoryStream _file = new();
    private readonly ProgressLines _reports = [];

    public void Dispose() => _file.Dispose();

    [Fact]
    public async Task After_ten_holds_that_were_too_short_the_limit_doubles_up_to_a_second()
    {
        ScriptedCluster cluster = new() { NeedsHold = TimeSpan.FromMilliseconds(900), Leaderless = 5 };

        BackupInfo saved = await SaveAsync(cluster, isFile: true);

        Assert.Equal([.. Enumerable.Repeat(80d, 10), 160, 320, 640, 1_000], cluster.Holds.Select(static hold => hold.TotalMilliseconds));
        Assert.Equal(TimeSpan.FromSeconds(1), saved.MaxPause);
    }

    [Fact]
    public async Task A_backup_gives_up_after_a_minute_of_failures()
    {
        ScriptedCluster cluster = new() { Leaderless = int.MaxValue };

        LabException failure = await Assert.ThrowsAsync<LabException>(() => SaveAsync(cluster, isFile: true));

        Assert.Equal("no leader", failure.Message);
        Assert.InRange(cluster.Time.GetElapsedTime(0).TotalSeconds, 60, 62);
    }

    [Fact]
    public async Task A_backup_reports_a_long_wait_and_its_end_but_no_short_one()
    {
        const int attemptsPerSecond = 4;
        await SaveAsync(new ScriptedCluster { Leaderless = 9 * attemptsPerSecond }, isFile: true);
        Assert.Empty(_reports);

        await SaveAsync(new ScriptedCluster { Leaderless = 11 * attemptsPerSecond }, isFile: true);
        Assert.Collection(_reports.Distinct(), report => Assert.Matches("no leader", report), report => Assert.Equal("continuing", report));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_file_starts_again_if_its_silo_dies(bool beforeReading)
    {
        ScriptedCluster cluster = new() { DiesAt = beforeReading ? -1 : ScriptedCluster.PieceBytes };

        BackupInfo saved = await SaveAsync(cluster, isFile: true);

        using ArchiveReader archive = await ArchiveReader.OpenAsync(_file, CancellationToken.None);
        await archive.VerifyAsync(CancellationToken.None);
        Assert.Equal((2, 2 * ScriptedCluster.PieceBytes), (Assert.Single(saved.Groups).Index, archive.Manifest.Groups[0].Bytes));
    }

    [Fact]
    public async Task A_stream_fails_if_its_silo_dies_and_holds_no_backup()
    {
        await Assert.ThrowsAsync<LabException>(() => SaveAsync(new ScriptedCluster { DiesAt = ScriptedCluster.PieceBytes }, isFile: false));

        Assert.Equal(LabFailure.Invalid, (await Assert.ThrowsAsync<LabException>(() => ArchiveReader.OpenAsync(_file, CancellationToken.None))).Reason);
    }

    [Theory]
    [InlineData(ClusterVersions.Marks, 3)]
    [InlineData(ClusterVersions.WholeStates, 4)]
    public async Task A_backup_has_the_format_of_its_cluster_and_an_older_cluster_refuses_it(int version, int format)
    {
        await SaveAsync(new ScriptedCluster { Version = version }, isFile: true);

        using ArchiveReader archive = await ArchiveReader.OpenAsync(_file, CancellationToken.None);
        BackupSite older = new(Guid.Empty, [], [], [], [StateMachineRegistry.KeyValue], []) { Version = version - 1 };
        LabException refusal = Assert.Throws<LabException>(() => RestorePlan.Of(archive.Manifest, older, []));
        Assert.Equal((format, LabFailure.Unsupported), (archive.Manifest.Format, refusal.Reason));
    }

    [Theory]
    [InlineData(0, LabFailure.Unavailable)]
    [InlineData(ClusterVersions.Conventions, LabFailure.Unsupported)]
    public async Task A_silo_that_has_not_joined_or_has_too_low_a_version_gives_no_backup(int version, LabFailure reason)
    {
        ScriptedCluster cluster = new() { Version = version };

        Assert.Equal(reason, (await Assert.ThrowsAsync<LabException>(() => SaveAsync(cluster, isFile: true))).Reason);
    }

    private Task<BackupInfo> SaveAsync(ScriptedCluster cluster, bool isFile) =>
        new BackupJob(cluster, cluster.Time, CancellationToken.None) { Progress = new(_reports) }
            .SaveAsync(Guid.NewGuid(), _file, isFile ? () => _file.SetLength(0) : null);

    /// <summary>Two silos and one group, which the first silo that lives leads. The index of an image is the number of its cut.</summary>
    private sealed class ScriptedCluster : IBackupCluster, IBackupSilo
    {
        public const int PieceBytes = 100;

        private readonly SortedDictionary<string, string> _silos = new() { ["a"] = "a", ["b"] = "b" };

        public TimeProvider Time { get; } = new HastyTime();

        public List<TimeSpan> Holds { get; } = [];

        public int Version { get; init; } = VersionRange.Current.Max;

        /// <summary>A shorter hold runs out.</summary>
        public TimeSpan NeedsHold { get; init; }

        /// <summary>How many cuts find no leader.</summary>
        public int Leaderless { get; init; }

        /// <summary>The offset of the image at which silo <c>a</c> dies; -1 for right after the cut.</summary>
        public long? DiesAt { get; init; }

        public Task<IReadOnlyList<string>> FindWithdrawnAsync() => Task.FromResult<IReadOnlyList<string>>([]);

        public Task<BackupSite> DescribeAsync() => Task.FromResult(new BackupSite(Guid.NewGuid(), new(_silos), ["g"], [], [], []) { Version = Version });

        public IBackupSilo Silo(string address) => this;

        public Task<CutResult> CutAsync(CutRequest request)
        {
            if (request.Attempt <= Leaderless)
            {
                return Task.FromResult(new CutResult([], "no leader", HasHeld: false));
            }

            Holds.Add(request.Hold);
            CutGroup group = new(new GroupSpecification { Name = "g" }, _silos.Keys.First(), Holds.Count);
            _ = DiesAt < 0 && _silos.Remove("a");
            return Task.FromResult(new CutResult([group], request.Hold < NeedsHold ? "too slow" : null, HasHeld: true));
        }

        public Task<ReadOnlyMemory<byte>> ReadAsync(string group, long offset) => Holds.Count == 1 && offset >= DiesAt
            ? throw Die()
            : Task.FromResult<ReadOnlyMemory<byte>>(new byte[offset < 2 * PieceBytes ? PieceBytes : 0]);

        public Task EndAsync() => Task.CompletedTask;

        public Task KeepAsync() => Task.CompletedTask;

        public Task<GroupStanding?> FindAsync(string group) => throw new NotSupportedException();

        public Task<RestoreMark> BeginAsync(RestoreOrder order) => throw new NotSupportedException();

        public Task<RestoreProgress> FollowAsync(string group, RestoreMark mark) => throw new NotSupportedException();

        public Task ReleaseAsync(string group, RestoreMark mark) => throw new NotSupportedException();

        public Task<StateWeight> WeighAsync(int build) => throw new NotSupportedException();

        public Task ForgetAsync(string[] groups, string[]? grainTypes) => throw new NotSupportedException();

        public Task<SiloRoom> MeasureAsync(string[] groups) => throw new NotSupportedException();

        public Task<EarlierCopy?> OpenEarlierAsync(int search, string group, NodeId member) => throw new NotSupportedException();

        public Task<string[]> PrepareAsync(int attempt, string[] groups) => throw new NotSupportedException();

        public Task HoldAsync(int attempt, TimeSpan time) => throw new NotSupportedException();

        public Task<CutGroup[]> ReleaseAsync(int attempt) => throw new NotSupportedException();

        public Task<bool> IsEmptyAsync(string group, string machine) => throw new NotSupportedException();

        public Task BuildAsync(StateOrder order) => throw new NotSupportedException();

        public Task UploadAsync(int build, ReadOnlyMemory<byte> piece) => throw new NotSupportedException();

        public Task AddAsync(int build) => throw new NotSupportedException();

        public Task SeedAsync(int build, RestoreMark mark) => throw new NotSupportedException();

        private LabException Die()
        {
            _silos.Remove("a");
            return new LabException(LabFailure.Unavailable, "the silo has died");
        }
    }
}
