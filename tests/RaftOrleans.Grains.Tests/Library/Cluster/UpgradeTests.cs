using RaftOrleans.Lab;

namespace RaftOrleans.Grains.Tests.Cluster;

/// <summary>Real silos whose programs claim different ranges of versions.</summary>
[Tier(Tier.Gate)]
public sealed class UpgradeTests
{
    private static readonly VersionRange Old = new(9, 9), New = new(9, 10), Later = new(11, 11);

    [Fact]
    public async Task The_old_program_can_come_back_until_the_version_has_risen()
    {
        await using KeptApplication application = new() { Versions = Old };
        await application.StartAsync(0, 1, 2);
        await application.UntilHealthyAsync();
        await application.WriteAsync(application[0]);
        await RestartAsync(application, New, 0, 1, 2);
        await RestartAsync(application, Old, 2);

        LabException early = await Assert.ThrowsAsync<LabException>(() => application.CommandAsync(static cluster => cluster.FinishUpgradeAsync()));
        Assert.StartsWith("the cluster stays at version 9: ", early.Message, StringComparison.Ordinal);
        await application.UntilAsync(static report => report is { ActiveVersion: 9, Upgrade: "version 10 waits: silo 'silo-2' has the old program" }, "it says why");

        await RestartAsync(application, New, 2);
        await application.UntilAsync(async () => await TryFinishAsync(application.Cluster) == 10, "the version rises");
        await application.StopAsync(2);
        Assert.Contains("it is too old", await RefusalAsync(application, Old, 2), StringComparison.Ordinal);
        Assert.Contains("it is too old: the cluster has version 10", await RefusalAsync(application, Old, 3), StringComparison.Ordinal);
        Assert.Contains("it is too new: this program supports 11", await RefusalAsync(application, Later, 4), StringComparison.Ordinal);

        await RestartAsync(application, New, 2);
        await application.WriteAsync(application[2]);
    }

    [Fact]
    public async Task A_cluster_below_the_lowest_version_of_a_program_rises_to_it_after_a_stop_of_all_silos()
    {
        await using KeptApplication application = new() { Versions = Old };
        await application.StartAsync(0, 1, 2);
        await application.UntilHealthyAsync();
        await application.WriteAsync(application[0]);
        await application.StopAsync();

        application.Versions = new VersionRange(10, 11);
        await application.StartAsync(0, 1, 2);

        await application.UntilHealthyAsync();
        Assert.Equal(10, (await application.Cluster.GetReportAsync()).ActiveVersion);
        await application.WriteAsync(application[2]);
    }

    [Fact]
    [Tier(Tier.Long)]
    public async Task A_silo_with_the_default_time_raises_the_version_for_all_after_that_time()
    {
        TimeSpan after = new RaftSiloOptions().UpgradeAfter;
        await using KeptApplication application = new(("Raft:UpgradeAfter", "00:00:00")) { Versions = Old };
        await application.StartAsync(0, 1, 2);
        await application.UntilHealthyAsync();
        await application.WriteAsync(application[0]);
        await RestartAsync(application, New, 0, 1);
        await application.StopAsync(2);
        long upgraded = application.Time.GetTimestamp();
        await application.StartAsync(2, [("Raft:UpgradeAfter", "")]);
        await application.UntilHealthyAsync();

        await application.Time.SkipUntilAsync(after / 3, async () => (await application.Cluster.GetReportAsync()).ActiveVersion == 10, "the version rises");

        Assert.InRange(application.Time.GetElapsedTime(upgraded), after, TimeSpan.MaxValue);
        await application.WriteAsync(application[0]);
    }

    private static async Task RestartAsync(KeptApplication application, VersionRange program, params int[] silos)
    {
        application.Versions = program;
        foreach (int silo in silos)
        {
            await application.StopAsync(silo);
            await application.StartAsync(silo);
            await application.UntilHealthyAsync();
        }
    }

    private static async Task<string> RefusalAsync(KeptApplication application, VersionRange program, int silo)
    {
        application.Versions = program;
        return (await Assert.ThrowsAsync<OrleansConfigurationException>(() => application.StartAsync(silo))).Message;
    }

    /// <summary>A silo of a busy machine may miss a survey.</summary>
    private static async Task<int> TryFinishAsync(IRaftCluster cluster)
    {
        try
        {
            return await cluster.FinishUpgradeAsync();
        }
        catch (LabException)
        {
            return 0;
        }
    }
}
