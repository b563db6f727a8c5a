using RaftOrleans.Grains.Tests.Cluster;
using RaftOrleans.Lab;
using Xunit.Abstractions;

namespace RaftOrleans.Grains.Tests.Backup;

/// <summary>One of three silos restarts with a damaged file. <c>RAFT_LONG_TESTS=1</c> tries every case instead of a sample.</summary>
[Tier(Tier.Long)]
public sealed class DamagedCopyTests(ITestOutputHelper output)
{
    private const int Victim = 2;

    [Theory]
    [InlineData("Memory", "*.log log.end *.snapshot")]
    [InlineData("RocksDb", "*.sst MANIFEST-* CURRENT *.log log.end *.snapshot")]
    public async Task The_cluster_heals_by_itself_and_serves_no_wrong_value(string engine, string kinds)
    {
        await using KeptApplication application = new(("Raft:Engine", engine), ("Raft:VerifyInterval", "1s"));
        await application.StartAsync(0, 1, 2);
        await application.UntilHealthyAsync();
        (string data, Random random) = (application.DataOf(Victim), new Random(LongTests.Seed));
        IEnumerable<(string, Harm)> cases = kinds.Split(' ').SelectMany(static kind => Enum.GetValues<Harm>().Select(harm => (kind, harm)));
        foreach ((string kind, Harm harm) in cases.Where(static (_, number) => number % LongTests.Count(30, 1) == 0))
        {
            string older = application.PathOf($"older-{random.Next()}");
            await SaveAndStopAsync(application);
            if (harm == Harm.OlderCopy)
            {
                WrittenDirectory.Copy(data, older);
                await application.StartAsync(Victim);
                await SaveAndStopAsync(application);
            }

            output.WriteLine(new FileHarm(data, older, random).Apply(kind, harm));
            await application.StartAsync(Victim);

            await application.WriteAsync(application[Victim]);
            await application.UntilAsync(() => IsSound(data), "the files are sound, and nothing is set aside");
            await application.UntilHealthyAsync();
            await application.WriteAsync(application[Victim]);
        }
    }

    [Fact]
    [Tier(Tier.Gate)]
    public async Task A_damaged_log_stays_while_it_has_the_last_copy_of_a_group_and_for_good_if_it_is_of_another_cluster()
    {
        await using KeptApplication application = new();
        await application.StartAsync(0, 1, 2);
        await application.UntilHealthyAsync();
        IRaftGroups groups = application[0].Get<IRaftGroups>();
        await groups.CreateGroupAsync(new GroupSpecification { Name = "single", Nodes = 1 });
        int FindHome() => Array.FindIndex([0, 1, 2], silo => application[silo].Get<SiloNodes>().FindAny("single") is { IsLeader: true });
        await application.UntilAsync(() => FindHome() >= 0, "it has a leader");
        int home = FindHome();
        string own = Path.Combine(application.DataOf(home), "damaged"), foreign = $"{own}-1";

        // An orderly stop would move the group away.
        application.Kill([home]);
        await application.ProcessOf(home)!.Ended;
        WriteAheadLog.Open(foreign).Dispose();
        FileHarm.Flip(Path.Combine(application.DataOf(home), "00000001.log"), share: 0);

        await application.StartAsync(home);
        await application.UntilAsync(static report => report is { Troubles: [{ Name: "single" }], Repairs: [] }, "the others are repaired");
        await application.UntilAsync(() => application[home].Get<DamagedLogWatch>().IsWaiting, "the log is compared");
        Assert.True(Directory.Exists(own));

        await application[home].Get<IRaftGroups>().DeleteGroupAsync("single");
        await application.UntilAsync(() => !Directory.Exists(own), "its own log is deleted");
        Assert.True(File.Exists(Path.Combine(foreign, "00000001.log")));
        await application.UntilAsync(
            () => application[home].Get<DiskWatch>().Leftovers.Contains("'damaged-1'", StringComparison.Ordinal), "it is counted");
    }

    private static bool IsSound(string data)
    {
        LogInspection files = LogInspection.Of(data);
        files.Stores?.Dispose();
        return files.Complaints.Count == 0 && DamagedLog.AllIn(data).Length == 0;
    }

    /// <summary>Leaves the latest states in the snapshots of the victim, and no store that its nodes do not use.</summary>
    private static async Task SaveAndStopAsync(KeptApplication application)
    {
        await application.WriteAsync(application[0]);
        WriteAheadLog log = application[Victim].Get<WriteAheadLog>();
        await application.UntilHealthyAsync();
        foreach (NodeServer node in application[Victim].Get<SiloNodes>().All.Where(static node => FileDisks.IsOfStorage(node.Group)))
        {
            long applied = node.Core!.LastApplied;
            await node.Grain.TakeSnapshot();
            await application.UntilAsync(
                async () => await log.AskAsync(files => files.Find(node.Key)!.Head.Snapshot is not null)
                    && node.Core?.Snapshot?.Last.Index >= applied,
                "the snapshot is saved");
        }

        for (int sweep = 0; sweep <= StateStores.IdleSweeps; sweep++)
        {
            await log.SweepStoresAsync();
        }

        await application.StopAsync(Victim);
    }
}
