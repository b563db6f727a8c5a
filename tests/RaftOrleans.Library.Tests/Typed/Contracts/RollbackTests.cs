using RaftOrleans.Consensus;

namespace RaftOrleans.Library.Tests.Typed.Contracts;

/// <summary>A feature binds later builds until the group is rolled back, which is possible while no data needs the feature.</summary>
[Tier(Tier.Gate)]
public sealed class RollbackTests
{
    private const string Gone = "Shelf.Refunds was stored as 'refunds' and is gone";
    private const string Refunds = "public int Refunds; public int Apply(Refund refund, long index) => ++Refunds;";
    private const string Names = "public SortedSet<string> Names { get; } =";

    private static readonly Build[] Builds = Build.Compile(
    [
        Source(),
        Source("public int Tip;", $"{Refunds} {Names} [];"),
        Source("public int Tip;", $"{Refunds} {Names} [];", sample: "new Refund()"),
        Source("public string Note;"),
        Source("public string Note; public int Tip;", $"{Refunds} {Names} [];", sample: "new Refund()"),
        Source("public string Tip;"),
        Source(state: $"{Names} new(StringComparer.OrdinalIgnoreCase);"),
    ]);

    private static readonly Build First = Builds[0], Feature = Builds[1], UsedFeature = Builds[2], Hotfix = Builds[3], Merged = Builds[4];
    private static readonly Build Retyped = Builds[5], Reordered = Builds[6];

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_hotfix_follows_a_rollback_and_the_feature_returns_after_it(bool hasSnapshot)
    {
        StoredGroup group = After(Feature, hasSnapshot).Deploy(First).Send();

        Assert.Equal("4", group.Deploy(Hotfix).Send().Shown);
        Assert.Equal("4", group.Deploy(Merged).Send().Shown);
        Assert.Equal([First.Contract.Fingerprint, Hotfix.Contract.Fingerprint], group.Words.Agreed!.Contract!.Earlier!);
    }

    [Fact]
    public void Branches_take_turns_by_way_of_their_common_build()
    {
        StoredGroup group = After(Feature).Deploy(First).Deploy(Hotfix).Send();

        Assert.Contains("Put.Note was stored as 'note' and is gone", group.RefusalOfLog(Feature), StringComparison.Ordinal);
        Assert.Equal("3", group.Deploy(First).Deploy(Feature).Shown);
        Assert.Contains(Gone, group.RefusalOfLog(Hotfix), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Without_the_rollback_the_hotfix_is_refused_with_that_remedy(bool hasSnapshot)
    {
        StoredGroup group = After(Feature, hasSnapshot);

        Assert.Matches($"{Gone}.*first roll all silos back to it", group.RefusalOfLog(Hotfix));
        Assert.Equal(group.RefusalOfLog(Hotfix), group.RefusalOfReplay(Hotfix));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_feature_that_was_used_cannot_be_withdrawn(bool hasSnapshot)
    {
        StoredGroup group = After(UsedFeature, hasSnapshot);

        Assert.Contains("not known", group.RefusalOfReplay(First), StringComparison.Ordinal);
        Assert.Contains(Gone, group.RefusalOfLog(Hotfix), StringComparison.Ordinal);
    }

    [Fact]
    public void A_withdrawn_name_keeps_its_type_and_its_comparer_until_a_snapshot_replaces_its_values()
    {
        StoredGroup group = After(Feature).Deploy(First);

        Assert.Contains("was Int32 and is now String", group.RefusalOfLog(Retyped), StringComparison.Ordinal);
        Assert.Contains("had the comparer 'ordinal'", group.RefusalOfLog(Reordered), StringComparison.Ordinal);
        Assert.Equal("2", group.TakeSnapshot().Deploy(Retyped).Shown);
    }

    [Fact]
    public void A_late_repetition_of_the_withdrawn_agreement_has_no_effect()
    {
        PersistentState disk = After(Feature).Deploy(First).Disk;
        LogEntry late = new(disk.LastIndex + 1, term: 1, TimeSpan.Zero, EntryKind.Command, disk.Entries[2].Command);

        Assert.Null(Record.Exception(() => StartHotfix(Membership.Of(NodeId.Of(1)), [.. disk.Entries, late])));
    }

    [Fact]
    public void A_joining_node_neither_saves_nor_shows_its_state_before_it_meets_the_rollback()
    {
        LogEntry[] log = [.. After(Feature).Deploy(First).Disk.Entries];
        RaftNode node = StartHotfix(Membership.None, log[..^1]);

        Receive(node, log[^2], [], commit: log.Length);
        Assert.Equal(log.Length - 1, node.LastApplied);
        Assert.Null(SnapshotOf(node));
        Assert.Throws<NewerVersionException>(() => node.StateMachine.WriteSnapshot(Stream.Null));
        Assert.Contains("still catching up", StateOf(node), StringComparison.Ordinal);

        Receive(node, log[^2], log[^1..], commit: log.Length);
        Assert.NotNull(SnapshotOf(node));
        Assert.Equal("""{"sold":2}""", StateOf(node));
    }

    [Fact]
    public void A_node_with_the_rollback_on_its_disk_shows_its_state_while_it_replays()
    {
        LogEntry[] log = [.. After(Feature).Deploy(First).Disk.Entries];
        RaftNode node = StartHotfix(Membership.None, log);

        Receive(node, log[^2], [], commit: log.Length);

        Assert.Equal((log.Length - 1, """{"sold":2}"""), (node.LastApplied, StateOf(node)));
    }

    [Fact]
    public void A_joining_node_stops_when_it_has_caught_up_without_a_rollback()
    {
        LogEntry[] log = [.. After(Feature).Disk.Entries];
        RaftNode node = StartHotfix(Membership.None, log);

        NewerVersionException stop = Assert.Throws<NewerVersionException>(() => Receive(node, log[^1], [], commit: log.Length));

        Assert.Contains(Gone, stop.Message, StringComparison.Ordinal);
    }

    private static StoredGroup After(Build feature, bool hasSnapshot = false)
    {
        StoredGroup group = new StoredGroup(First).Deploy(feature).Send();
        return hasSnapshot ? group.TakeSnapshot() : group;
    }

    private static RaftNode StartHotfix(Membership founders, LogEntry[] log)
    {
        PersistentState disk = new(new HardState(1, NodeId.None), log);
        return new RaftNode(NodeId.Of(1), founders, new RaftOptions(), disk, Hotfix.Create(ContractRules.Correct), seed: 1, TimeSpan.Zero);
    }

    private static void Receive(RaftNode node, LogEntry previous, LogEntry[] entries, long commit)
    {
        node.Receive(new AppendEntries(NodeId.Of(2), node.Id, 1, NodeId.Of(2), previous.Position, entries, commit, 0), TimeSpan.Zero);
        node.Collect(new NodeOutput());
    }

    private static Snapshot? SnapshotOf(RaftNode node)
    {
        NodeOutput output = new();
        node.TakeSnapshot(TimeSpan.Zero);
        node.Collect(output);
        return output.Write?.Snapshot;
    }

    private static string StateOf(RaftNode node) =>
        System.Text.Encoding.UTF8.GetString(node.StateMachine.Query(MessageBytes.Write(TypedWords.WholeState, "{}"u8)).Span);

    private static string Source(string command = "", string state = "", string sample = "new Put()") => $$"""
        public sealed class Put : ICommand<int> { {{command}} }
        public sealed class Refund : ICommand<int>;
        public sealed class Shelf : IApply<Put, int> {{(state.Contains(Refunds, StringComparison.Ordinal) ? ", IApply<Refund, int>" : "")}}
        {
            {{state}}
            public int Sold;
            public static object Sample() => {{sample}};
            public int Apply(Put put, long index) => ++Sold;
            public override string ToString() => $"{Sold}";
        }
        """;
}
