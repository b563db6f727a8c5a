using RaftOrleans.Consensus;

namespace RaftOrleans.Simulation.Tests;

public sealed class DiskQuotaTests
{
    private const long MiB = 1 << 20, GiB = 1 << 30, Total = 101 * GiB;

    [Fact]
    public void States_get_two_fifths_of_the_disk_and_can_then_be_refilled_beside_their_stores()
    {
        Assert.Equal(40 * GiB, new DiskRoom(Total, Total, 0).BudgetFor(0));

        DiskRoom full = Disk(own: (52 * GiB) + (512 * MiB));
        Assert.Equal(40 * GiB, full.BudgetFor(40 * GiB));
        Assert.Null(RefillRoom.FindLackOnDisk(40 * GiB, full, []));
    }

    [Theory]
    [InlineData(5)] // states that compress
    [InlineData(26)]
    [InlineData(50)] // during a large compaction
    public void A_compaction_does_not_move_the_quota(long own) => Assert.Null(Decide(Disk(own * GiB), used: 20 * GiB, quota: 40 * GiB));

    [Fact]
    public void The_quota_falls_while_another_program_fills_the_disk_and_rises_after_it()
    {
        Assert.Equal(20 * GiB, Decide(Disk(own: 13 * GiB, foreign: 50 * GiB), used: 10 * GiB, quota: 40 * GiB));
        Assert.Equal(40 * GiB, Decide(Disk(own: 13 * GiB), used: 10 * GiB, quota: 20 * GiB));
    }

    [Theory]
    [InlineData(0, 0)]
    [InlineData(10, 13)]
    [InlineData(10, 90)] // earlier disks, or views that keep old files
    public void No_state_grows_when_only_the_reserve_is_free(long used, long own) =>
        Assert.InRange(Decide(new DiskRoom(512 * MiB, Total, own * GiB), used * GiB, quota: null)!.Value, 0, Math.Max(used * GiB, QuotaPolicy.MinBytes));

    [Theory]
    [InlineData(true, true, 64 << 10, true)]
    [InlineData(true, false, 64 << 10, false)]
    [InlineData(true, true, 20 * GiB, false)] // it holds nobody up
    [InlineData(false, true, 64 << 10, false)] // a silo with less memory must be able to return
    public void Another_silo_raises_a_quota_only_on_a_disk_and_while_its_setter_is_away(bool isOfDisk, bool isAway, long quota, bool isRaised)
    {
        LocalGroup group = new([NodeId.Of(1)], IsTyped: false, new StateUse(10 * GiB, new LoggedQuota(quota, 3)), null)
        {
            Members = Membership.Of(NodeId.Of(1), NodeId.Of(2), NodeId.Of(3)),
            IsSetterAway = isAway,
        };

        Assert.Equal(isRaised ? new LoggedQuota(40 * GiB, 1) : null, new QuotaPolicy(40 * GiB, 10 * GiB) { IsOfDisk = isOfDisk }.Decide(group));
    }

    [Fact]
    public void Health_and_an_import_name_the_disk()
    {
        QuotaPolicy policy = QuotaPolicy.OfDisk(Disk(own: 40 * GiB), 37 * GiB);

        Assert.Equal("its states are near their default quota: they take 37888 of the 40960 MiB that its disk has room for", policy.Warning);
        Assert.Equal("the default quota of silo 'a', which follows its disk", Assert.Single(policy.LimitsOf("a", [])).Reason);
        Assert.Null(QuotaPolicy.OfDisk(Disk(own: 40 * GiB), 35 * GiB).Warning);
    }

    [Fact]
    public void Refills_that_do_not_fit_together_take_turns()
    {
        DiskRoom disk = new((12 * GiB) + (512 * MiB), Total, 0);
        Assert.Null(RefillRoom.FindLackOnDisk(6 * GiB, disk, [new Refill(2 * GiB, 6 * GiB)]));
        Assert.Contains("has room for 5120 MiB", RefillRoom.FindLackOnDisk(6 * GiB, disk, [new Refill(GiB, 6 * GiB)]), StringComparison.Ordinal);

        Assert.Null(RefillRoom.FindLackInMemory(300 * MiB, 768 * MiB, others: 168 * MiB, []));
        Assert.Contains("in the 468 MiB of memory", RefillRoom.FindLackInMemory(300 * MiB, 768 * MiB, others: 300 * MiB, []), StringComparison.Ordinal);
        Assert.NotNull(RefillRoom.FindLackInMemory(300 * MiB, 768 * MiB, others: 0, [new Refill(0, 300 * MiB)]));
    }

    private static DiskRoom Disk(long own, long foreign = 0) => new(Total - own - foreign, Total, own);

    private static long? Decide(DiskRoom disk, long used, long? quota) => QuotaPolicy.OfDisk(disk, used)
        .Decide(new LocalGroup([NodeId.Of(1)], IsTyped: false, new StateUse(used, quota is null ? null : new LoggedQuota(quota.Value, 1)), null))?.Bytes;
}
