using RaftOrleans.Consensus;

namespace RaftOrleans.Simulation.Tests;

/// <summary>What a store does with its cleared states. The search checks the whole collection.</summary>
public sealed class CollectionTests
{
    private DocumentStore _store = new();
    private long _index;

    private CollectionAnswer Look => CollectionAnswer.Decode(_store.Query(new CollectionRequest(CollectionStep.Look).Encode()));

    [Fact]
    [Tier(Tier.Gate)]
    public void A_collection_removes_only_cleared_states_from_before_its_announcement_and_continues_after_a_snapshot()
    {
        Apply(DocumentQuota.Encode(new LoggedQuota(2 << 20, 0)));
        string[] kept = ["#digest", "exact-names", "s/late", "s/live"];
        Array.ForEach([kept[0], kept[1], .. Enumerable.Range(0, 20_000).Select(static i => $"s/{i}")], name => Write(name, 0, bytes: 0));
        Write("s/live", 0, bytes: 1);
        Collect();
        Write("s/late", 0, bytes: 0);
        Reload();
        Assert.True(Look is { IsDue: true, IsUrgent: true, Collection: { Horizon: 0, Next: > 0 } });

        Assert.Equal(3, Collect());

        Assert.Equal(kept, DocumentAnswer.Read(_store.Query(DocumentCommand.List())).Documents.Select(static document => document.Name));
        Assert.True(Look is { IsDue: false, IsUrgent: false });
        Assert.Equal((4, 2 << 20), (_store.Count, ((IHasQuota)_store).Use.Quota?.Bytes));
    }

    [Fact]
    public void The_horizon_fences_in_place_of_a_collected_state_also_after_a_snapshot()
    {
        long live = Write("s/a", 0, bytes: 1).Version;
        long cleared = Write("s/a", live, bytes: 0).Version;
        Collect();
        Collect();
        Reload();
        long horizon = Look.Collection.Horizon;

        Assert.Equal((false, false), (Write("s/a", live, 1).IsDone, Write("s/a", 0, 1, unchangedAt: horizon - 1).IsDone));
        Assert.InRange(Write("s/a", cleared, 1, unchangedAt: horizon).Version, horizon + 1, long.MaxValue);
        Assert.False(Write("s/a", cleared, 1, unchangedAt: horizon).IsDone);
    }

    [Fact]
    public void Of_two_clients_that_have_seen_the_same_announcement_only_one_advances()
    {
        Collect();
        ReadOnlyMemory<byte> advance = new CollectionRequest(CollectionStep.Advance, Next: Look.Collection.Next).Encode();

        CollectionAnswer first = CollectionAnswer.Decode(Apply(advance));
        CollectionAnswer second = CollectionAnswer.Decode(Apply(advance));

        Assert.Equal((first.Collection, null), (second.Collection, second.Rest));
    }

    private ReadOnlyMemory<byte> Apply(ReadOnlyMemory<byte> command) => _store.Apply(++_index, command);

    private DocumentOutcome Write(string name, long expected, int bytes, long? unchangedAt = null) =>
        DocumentAnswer.ReadOutcome(Apply(DocumentCommand.WriteAbove(0, name, expected, new byte[bytes], unchangedAt)));

    /// <returns>The number of pages.</returns>
    private int Collect()
    {
        int pages = 0;
        for (CollectionRequest request = new(CollectionStep.Advance, Next: Look.Collection.Next); CollectionAnswer.Decode(Apply(request.Encode())).Rest is { } rest; pages++)
        {
            request = new CollectionRequest(CollectionStep.Sweep, rest);
        }

        return pages;
    }

    private void Reload()
    {
        using MemoryStream snapshot = new();
        _store.WriteSnapshot(snapshot);
        snapshot.Position = 0;
        (_store = new DocumentStore()).ReadSnapshot(snapshot);
    }
}
