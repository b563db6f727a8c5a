using RaftOrleans.Consensus;

namespace RaftOrleans.Simulation.Tests;

public sealed class QuotaPolicyTests
{
    private const long MiB = 1 << 20;

    [Theory]
    [InlineData(false, 1, 700)]
    [InlineData(false, 3, 300)]
    [InlineData(true, 1, 220)]
    public void By_default_a_group_may_grow_into_what_the_others_leave(bool isTyped, int copies, long quota) => Assert.Equal(
        new LoggedQuota(quota * MiB, 1),
        new QuotaPolicy(1_000 * MiB, 400 * MiB).Decide(new LocalGroup([.. Enumerable.Range(1, copies).Select(NodeId.Of)], isTyped, new StateUse(100 * MiB, null), null)));

    [Theory]
    [InlineData(768, 259)]
    [InlineData(6_144, 2_649)]
    public void The_budget_follows_the_memory(long memory, long budget) => Assert.Equal(budget, QuotaPolicy.BudgetOf(memory * MiB) / MiB);

    [Fact]
    public void Storages_without_a_setting_share_the_room_of_their_silo()
    {
        LocalGroup group = new([NodeId.Of(1)], IsTyped: false, new StateUse(100 * MiB, null), null);
        QuotaPolicy policy = new(1_000 * MiB, 600 * MiB);

        Assert.Equal((400 * MiB, 80 * MiB), (policy.RoomFor(1), policy.RoomFor(5)));
        Assert.Equal(
            [("set", 200), ("a b b", 700)],
            policy.LimitsOf("one", [("a", group), ("b", group with { Nodes = [NodeId.Of(1), NodeId.Of(2)] }), ("set", group with { Setting = 200 * MiB })])
                .Select(static limit => (string.Join(' ', limit.Groups), (int)(limit.Bytes / MiB))));
    }

    [Fact]
    public void A_silo_that_is_still_loading_states_raises_no_default_quota()
    {
        LocalGroup group = new([NodeId.Of(1)], IsTyped: false, new StateUse(MiB, new LoggedQuota(MiB, 1)), null);
        QuotaPolicy policy = new(1_000 * MiB, MiB);

        Assert.Equal((null, 1_000 * MiB), ((policy with { IsLoading = true }).Decide(group), policy.Decide(group)?.Bytes));
    }

    [Fact]
    public void A_typed_state_gets_its_first_quota_only_after_the_replay_of_its_log()
    {
        LocalGroup group = new([NodeId.Of(1)], IsTyped: true, new StateUse(0, null), MiB);
        QuotaPolicy policy = new(1_000 * MiB, 0);

        Assert.Equal((null, MiB), (policy.Decide(group with { IsReplaying = true }), policy.Decide(group)?.Bytes));
    }

    [Fact]
    public void A_default_quota_costs_no_entry_while_memory_is_ample_or_the_group_sleeps()
    {
        LocalGroup group = new([NodeId.Of(1)], IsTyped: false, new StateUse(MiB, null), null);

        Assert.Null(new QuotaPolicy(1_000 * MiB, 249 * MiB).Decide(group));
        Assert.Null(new QuotaPolicy(1_000 * MiB, 900 * MiB).Decide(group with { IsAsleep = true }));
        Assert.Equal(QuotaPolicy.MinBytes, new QuotaPolicy(1_000 * MiB, 2_000 * MiB).Decide(group)?.Bytes);
    }

    [Theory]
    [InlineData(9, 2, true)] // any silo lowers it
    [InlineData(11, 1, true)] // its setter raises it
    [InlineData(11, 2, false)]
    [InlineData(11, 4, true)] // its setter has left
    [InlineData(10, 1, false)]
    public void The_lowest_setting_prevails(long setting, int setter, bool isWritten)
    {
        LocalGroup group = new([NodeId.Of(1)], IsTyped: false, new StateUse(0, new LoggedQuota(10 * MiB, setter)), setting * MiB)
        {
            Members = Membership.Of(NodeId.Of(1), NodeId.Of(2), NodeId.Of(3)),
        };

        Assert.Equal(isWritten ? new LoggedQuota(setting * MiB, 1) : null, new QuotaPolicy(1_000 * MiB, 0).Decide(group));
    }

    [Fact]
    [Tier(Tier.Gate)]
    public void A_store_keeps_its_quota_in_a_snapshot_and_does_not_list_it()
    {
        DocumentStore first = new();
        first.Apply(1, DocumentQuota.Encode(new LoggedQuota(1_000, 1)));
        first.Apply(2, DocumentCommand.Write("a", 0, new byte[700]));
        DocumentStore second = new();
        second.Use(first.Freeze());

        Assert.Equal(1_000, DocumentAnswer.ReadFull(second.Apply(3, DocumentCommand.Write("b", 0, new byte[200])))?.Quota);
        Assert.True(DocumentAnswer.ReadOutcome(second.Apply(4, DocumentCommand.Write("a", 2, new byte[700]))).IsDone);
        Assert.Equal((1, "a"), (second.Count, Assert.Single(DocumentAnswer.Read(second.Query(DocumentCommand.List())).Documents).Name));
    }
}
