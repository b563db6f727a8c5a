using System.Collections.Concurrent;

namespace RaftOrleans.Simulation.Tests;

[Tier(Tier.Gate)]
public sealed class ApplicationSearchTests
{
    private static readonly ConcurrentDictionary<string, SwarmReport> FirstReports = new();

    public static TheoryData<string> Workloads => [.. ApplicationCatalog.All.Select(static workload => workload.Name)];

    [Theory]
    [MemberData(nameof(Workloads))]
    public void The_library_keeps_its_guarantees(string name)
    {
        ApplicationWorkload workload = ApplicationCatalog.All.Single(one => one.Name == name);
        SwarmReport first = RunFirstSeeds(workload);
        SwarmSearchOptions others = new() { FirstSeed = first.NextSeed, Runs = workload.Weight * (LongTests.Count(2, 10, 500) - 1) };
        SwarmReport rest = ApplicationSearch.Run(others, workload);

        Assert.Empty(first.Failures.Concat(rest.Failures).Select(static run => $"seed {run.Plan.Seed}: {run.Violations[0]}"));
        Assert.True(first.Committed + rest.Committed > first.Totals.Runs + rest.Totals.Runs);
    }

    [Theory]
    [Tier(Tier.Long)]
    [MemberData(nameof(Workloads))]
    public void It_keeps_them_with_further_seeds(string name)
    {
        ApplicationWorkload workload = ApplicationCatalog.All.Single(one => one.Name == name);
        SwarmSearchOptions options = new() { FirstSeed = LongTests.Seed, Runs = workload.Weight * LongTests.Count(2, 10, 500) };

        SwarmReport report = ApplicationSearch.Run(options, workload);

        Assert.Empty(report.Failures.Select(static run => $"seed {run.Plan.Seed}: {run.Violations[0]}"));
        Assert.True(report.Committed > report.Totals.Runs);
    }

    /// <summary>In these runs a snapshot waits in a narrow link while its group is deleted and created again.</summary>
    [Theory]
    [InlineData(11_670, "directory")]
    [InlineData(24_469, "locks")]
    public void What_waits_in_a_link_does_not_reach_a_new_group(long seed, string workload)
    {
        ApplicationPlan plan = ApplicationCatalog.Draw(seed, ApplicationCatalog.All.Single(one => one.Name == workload));

        Assert.True(plan.Has(ApplicationFaults.NarrowLinks) && plan.Has(ApplicationFaults.Recreation));
        Assert.Empty(ApplicationWorld.Execute(plan, bug: null).Violations);
    }

    [Theory]
    [InlineData(70_237, "documents")] // a write begins in the second in which its group goes down, and is applied after the restore
    [InlineData(361_826, "commands")] // the backup has an entry that a later leader dropped
    public void Versions_and_reasons_stay_true_across_a_restore(long seed, string workload)
    {
        ApplicationPlan plan = ApplicationCatalog.Draw(seed, ApplicationCatalog.All.Single(one => one.Name == workload));

        Assert.True(plan.Has(ApplicationFaults.Restore));
        Assert.Empty(ApplicationWorld.Execute(plan, bug: null).Violations);
    }

    [Theory]
    [InlineData(87, "quotas")] // a follower has more unapplied bytes than it may take, and too few for a loan
    [InlineData(1, "documents")] // the commands in flight exceed the room that a transfer leaves in the log
    [InlineData(74, "backup")] // the disk is full for a moment during the restore of a first start
    public void Nodes_with_stores_make_progress(long seed, string workload)
    {
        ApplicationPlan plan = ApplicationCatalog.Draw(seed, ApplicationCatalog.All.Single(one => one.Name == workload));

        Assert.NotNull(plan.Engines);
        Assert.Empty(ApplicationWorld.Execute(plan, bug: null).Violations);
    }

    /// <summary>In this run a fourth node is started and never becomes a member, so it never hears of a quota.</summary>
    [Fact]
    public void A_node_outside_the_group_need_not_know_its_quota() =>
        Assert.Empty(ApplicationWorld.Execute(ApplicationCatalog.Draw(181_850_695, new QuotaWorkload()), bug: null).Violations);

    /// <summary>In this run the copies are compared before the first contract, and a build with another initializer replays that entry.</summary>
    [Fact]
    public void A_changed_initializer_does_not_make_a_copy_differ() =>
        Assert.Empty(ApplicationWorld.Execute(ApplicationCatalog.Draw(351, new CommandsWorkload()), bug: null).Violations);

    [Theory]
    [MemberData(nameof(Workloads))]
    public void A_seed_gives_the_same_run_again(string name)
    {
        ApplicationWorkload workload = ApplicationCatalog.All.Single(one => one.Name == name);
        SwarmSearchOptions oneCore = new() { Runs = workload.Weight, Cores = 1 };

        Assert.Equal(RunFirstSeeds(workload).EventHash, ApplicationSearch.Run(oneCore, workload).EventHash);
    }

    /// <summary>Two tests need these runs on all cores.</summary>
    private static SwarmReport RunFirstSeeds(ApplicationWorkload workload) =>
        FirstReports.GetOrAdd(workload.Name, _ => ApplicationSearch.Run(new SwarmSearchOptions { Runs = workload.Weight }, workload));
}
