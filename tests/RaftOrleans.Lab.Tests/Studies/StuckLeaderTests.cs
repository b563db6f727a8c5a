using RaftOrleans.Lab.Tests.Scenarios;

namespace RaftOrleans.Lab.Tests.Studies;

/// <summary>A leader that stays in office and cannot commit is not told as missing.</summary>
[Tier(Tier.Gate)]
public sealed class StuckLeaderTests
{
    private const string Load = "workload: { rate: 20 }";

    private static string AllStore => $"group: {{ nodes: 5, variant: {SizedQuorums.Load(3, 5)} }}";

    public static TheoryData<string, string> Stuck => new()
    {
        { $"{AllStore}, {Load}", "crash: follower, wait: 1s" },
        { $"{AllStore}, {Load}", "isolate: follower, wait: 1s" },
        { AllStore, "crash: follower, wait: 1s" },
        { $"group: {{ preset: paper }}, {Load}", "crash: followers, wait: 1s" },
        { Load, "crash: followers, wait: 20ms" },
    };

    [Theory]
    [MemberData(nameof(Stuck))]
    public void A_run_and_a_study_say_that_the_leader_cannot_commit(string head, string steps)
    {
        StudySummary study = Measured.Study(Measured.File(head, $"measure, {steps}"), runs: 1);

        RunMeasures run = study.Rows[0].Measures!;
        string told = string.Join('\n', [.. MeasureSentences.Of(run, 1, isByTime: false), .. new StudyNotes(study).All()]);
        Assert.Equal((StudyRow.Held, false, true), (study.Rows[0].Result, run.NoLeader, run.LeaderCannotCommit));
        Assert.Null(StudySummary.ValueOf(RunMeasure.Election, study.Rows[0]));
        Assert.Contains("the leader reached too few nodes to commit", told, StringComparison.Ordinal);
        Assert.Contains("ended with a leader that reached too few nodes", told, StringComparison.Ordinal);
        Assert.DoesNotMatch("no leader|ended without a leader|no end", told);
    }

    [Fact]
    public void The_time_in_which_it_cannot_commit_is_an_outage_and_no_election()
    {
        RunMeasures run = Measured.Once(
            $"{AllStore}, {Load}", "measure, crash: follower, wait: 2s, crash: leader, when: { leader: any }, wait: 100ms");

        Assert.InRange(run.ElectionMs!.Value, 100, 1_000);
        Assert.InRange(run.OutageMs!.Value, 2_200, 3_100);
    }

    [Fact]
    public void It_commits_again_when_the_missing_voter_is_removed()
    {
        RunMeasures run = Measured.Once(
            $"group: {{ nodes: 2 }}, {Load}", "measure, { crash: follower, as: F }, members: { remove: F }, wait: 1s");

        Assert.Equal((false, false), (run.LeaderCannotCommit, run.EndsInOutage));
        Assert.InRange(run.OutageMs!.Value, 0, 100);
    }

    [Fact]
    public void The_election_after_a_cut_that_has_not_ended_still_counts_as_the_longest()
    {
        StudySummary study = Measured.Study(Measured.File(Load, "measure, isolate: leader, wait: 20ms"), runs: 1);

        Assert.Equal(double.PositiveInfinity, StudySummary.ValueOf(RunMeasure.Election, study.Rows[0]));
        Assert.DoesNotMatch("had no leader|ended without a leader", string.Join('\n', new StudyNotes(study).All()));
    }
}
