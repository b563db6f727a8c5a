namespace RaftOrleans.Simulation.Tests.Cluster;

public sealed class FirstRestoreTests
{
    [Fact]
    public void A_backup_is_not_restored_if_the_last_silo_brings_a_recovery_while_the_claim_is_read()
    {
        World world = new(seed: 1);
        new DrivenWorld(world).Run(async () =>
        {
            Host host = new(new SimulatedProcess(world, number: 1).Time);

            await new FirstRestore(host, BackupRules.Correct).RunAsync(CancellationToken.None);

            Assert.False(host.HasRestored);
        });
    }

    /// <summary>The first reading still shows this silo's claim. Meanwhile the last silo takes it, joins, and restores its recovery.</summary>
    private sealed class Host(TimeProvider time) : IFirstRestoreHost
    {
        public string Name => "backup";

        public TimeProvider Time => time;

        public bool HasArchive => true;

        public bool HasRecovery => false;

        public bool HasEnoughSilos { get; private set; }

        public bool HasRestored { get; private set; }

        public bool IsActive(string silo) => true;

        public Task<(RestoreClaim? Claim, long Revision)> ReadAsync(CancellationToken cancellationToken)
        {
            RestoreClaim claim = HasEnoughSilos ? new("recovery", IsOver: true, IsRecovery: true) : new(Name, IsOver: false, IsRecovery: false);
            HasEnoughSilos = true;
            return Task.FromResult<(RestoreClaim?, long)>((claim, 1));
        }

        public Task WriteAsync(RestoreClaim claim, long revision, CancellationToken cancellationToken) => Task.CompletedTask;

        public Task<bool> IsOfThisClusterAsync(CancellationToken cancellationToken) => Task.FromResult(false);

        public Task RestoreAsync(CancellationToken cancellationToken) => Task.FromResult(HasRestored = true);

        public void WaitsFor(string silo) => Assert.Fail($"waits for {silo}");

        public void Retries(string reason) => Assert.Fail(reason);

        public void IsRefused(string reason) => Assert.Fail(reason);
    }
}
