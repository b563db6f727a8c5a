using RaftOrleans.Consensus;
using RaftOrleans.Verification;

namespace RaftOrleans.Simulation.Tests;

/// <summary>Each write must continue a disk with term 2 and the entries 1 to 3.</summary>
public sealed class WriteOrderTests
{
    private static readonly Membership Alone = Membership.Of(NodeId.Of(1));
    private static readonly StorageWrite Nothing = new(1, null, 0, []);

    private static readonly Dictionary<string, StorageWrite[]> Wrong = new()
    {
        ["its log is cut up to entry 2 before the snapshot of these entries is stored"] = [CutTo(2), Nothing with { Snapshot = UpTo(2) }],
        ["it replaces that by an older snapshot, up to entry 1"] =
            [Nothing with { Snapshot = UpTo(2) }, Nothing with { Snapshot = UpTo(1) }],
        ["it lets the log begin after entry 1"] = [CutTo(2) with { Snapshot = UpTo(2) }, CutTo(1)],
        ["it removes the entries from 2 on"] = [CutTo(2) with { Snapshot = UpTo(2) }, Nothing with { TruncateFrom = 2 }],
        ["it appends entry 5"] = [Append(5, term: 2)],
        ["it appends entry 4@3 before its term is stored"] = [Append(4, term: 3), InTerm(3)],
        ["it stores the earlier term 1"] = [InTerm(1)],
    };

    public static TheoryData<string> Conflicts => [.. Wrong.Keys];

    [Theory]
    [MemberData(nameof(Conflicts))]
    public void A_write_out_of_order_is_named(string conflict) =>
        Assert.Equal([$"{conflict} (rule 'write order')"], Check(Wrong[conflict]));

    [Fact]
    public void The_same_writes_pass_in_their_order() => Assert.Empty(Check(
        Nothing with { Snapshot = UpTo(2) },
        CutTo(2),
        InTerm(3),
        Append(4, term: 3),
        Append(4, term: 3) with { TruncateFrom = 4 },
        Nothing with { Snapshot = UpTo(9), LogStart = new LogStart(new LogPosition(9, 1), IsReset: true) },
        Append(10, term: 3)));

    [Fact]
    public void The_search_checks_what_the_host_gives_to_the_disk()
    {
        SearchObserver observer = new()
        {
            AtBegin = static group => group.Stepped += static (_, output) =>
                output.Write = output.Write is { Snapshot: not null } write ? write with { Snapshot = null } : output.Write,
        };
        SearchPlan plan = SearchPlan.Draw(1) with { Faults = FaultKinds.None, HasStuckDisk = false };
        plan = plan with { Options = plan.Options with { SnapshotEntries = 3, SnapshotTrailing = 0 } };

        Violation violation = SearchRun.Execute(plan, null, observer).Violations[0];

        Assert.EndsWith("is stored (rule 'write order')", violation.Conflict, StringComparison.Ordinal);
    }

    private static List<string> Check(params StorageWrite[] writes)
    {
        List<string> conflicts = [];
        PersistentState disk = new(new HardState(2, NodeId.None), [Entry(1, 1), Entry(2, 1), Entry(3, 2)]);
        WriteOrderChecks checks = new(NodeId.Of(1), disk, new GroupAudit(Alone, (_, conflict) => conflicts.Add(conflict)));
        Array.ForEach(writes, checks.Check);
        return conflicts;
    }

    private static LogEntry Entry(long index, long term) => new(index, term, default, EntryKind.NoOp, default);

    private static StorageWrite Append(long index, long term) => Nothing with { Entries = [new[] { Entry(index, term) }] };

    private static StorageWrite InTerm(long term) => Nothing with { HardState = new HardState(term, NodeId.None) };

    private static StorageWrite CutTo(long index) => Nothing with { LogStart = new LogStart(new LogPosition(index, 1), IsReset: false) };

    private static Snapshot UpTo(long index) => Snapshot.Of(new LogPosition(index, 1), Alone, 0, new KeyValueStore().Freeze());
}
