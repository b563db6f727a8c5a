using System.Text;
using RaftOrleans.Consensus;
using RaftOrleans.Lab;

namespace RaftOrleans.Simulation.Tests;

public sealed class RestoredStateTests
{
    private static readonly DateTimeOffset Saved = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

    [Fact]
    public void Each_restore_continues_above_all_earlier_ones_also_from_an_older_backup()
    {
        const long saved = 1_000, writes = 500_000;
        long first = RestoreFloor.At(Saved.AddHours(1), Saved).Above(saved);
        long second = RestoreFloor.At(Saved.AddHours(3), Saved.AddHours(2)).Above(first + writes);
        long older = RestoreFloor.At(Saved.AddHours(3).AddSeconds(1), Saved).Above(saved);

        Assert.True(first > Saved.AddDays(29).ToUnixTimeMilliseconds() * 1_000 && second > first + writes && older > second + writes);
        Assert.True(RestoreFloor.At(Saved.AddYears(-1), Saved).Above(second) > second);
    }

    [Fact]
    public void A_restore_with_a_clock_at_1970_continues_above_the_tokens_of_the_weeks_after_its_backup() =>
        Assert.True(RestoreFloor.At(DateTimeOffset.UnixEpoch, Saved).Above(1_000) > Saved.AddDays(29).ToUnixTimeMilliseconds() * 1_000);

    [Fact]
    public void A_storage_that_is_spread_anew_still_knows_which_states_came_before_its_mark()
    {
        RestoredState state = new(
            new StateOrder(1, "s-1", StateMachineRegistry.Documents, RestoreFloor.At(Saved, Saved), new StorageSpread("s-", 1)), static _ =>
                new DocumentStore(), BackupRules.Correct);
        state.Add(ImageOf(StorageSpread.CountName, "a/earlier", StorageSpread.MarkName, "a/later"));
        state.Add(ImageOf("b/earlier"));
        Snapshot snapshot = state.ToSnapshot(Membership.Of(NodeId.Of(1)));

        IStateMachine store = GroupImage.Of(new PersistentState(default, snapshot, snapshot.Last, [])).Replay(new DocumentStore()).Machine;
        Dictionary<string, Document> documents =
            DocumentAnswer.Read(store.Query(DocumentCommand.List("", ""))).Documents.ToDictionary(static document => document.Name);
        long mark = documents[StorageSpread.MarkName].Version;
        Assert.Equal(["a/earlier", "b/earlier", "groups"], documents.Values.Where(document => document.Version < mark).Select(static document => document.Name));
        Assert.InRange(documents["a/later"].Version, mark + 1, snapshot.Last.Index);
        Assert.Equal("1", Encoding.UTF8.GetString(documents[StorageSpread.CountName].Content.Span));
    }

    [Fact]
    public void A_disk_from_before_a_restore_loses_to_one_from_after_it_whatever_their_terms()
    {
        LogPosition restored = new(5_000_000, 1);
        SurvivingCopy before = new(NodeId.Of(1), "away", new PersistentState(default, [new LogEntry(1, 90, default, EntryKind.NoOp, default)]));
        SurvivingCopy after = new(new NodeId(2, 1), "there", new PersistentState(default, new Snapshot(restored, Membership.None, 0, new byte[1]), restored, []));

        Assert.Same(after, SurvivingCopies.Choose([before, after], BackupRules.Correct));
    }

    [Fact]
    public void An_order_that_arrives_after_a_later_restore_is_refused()
    {
        RestoreOrder order = new(new GroupSpecification { Name = "a" }, Guid.Empty, Run: Guid.NewGuid(), Replaces: 7);
        RestoreMark mark = new(order.Backup, order.Run, Identity: 8, [new(1, 1)], Seed: new(1, 1));

        Assert.True(order.IsNewFor(new GroupStanding("", 7, null)));
        Assert.False(order.IsNewFor(new GroupStanding("", 8, mark)));
        Assert.Throws<LabException>(() => order.IsNewFor(new GroupStanding("", 9, mark with { Run = Guid.NewGuid() })));
    }

    private static GroupImage ImageOf(params string[] documents) => GroupImage.Of(new PersistentState(
        default, [.. documents.Select(static (name, place) =>
            new LogEntry(place + 1, 1, default, EntryKind.Command, DocumentCommand.Write(name, 0, "2"u8.ToArray())))]));
}
