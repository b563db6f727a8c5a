using RaftOrleans.Consensus;

namespace RaftOrleans.Storage.Tests;

/// <summary>The contract on the engine of the search, and the faults that the search relies on.</summary>
public sealed class SimulatedEngineTests : StateEngineContract
{
    private SimulatedEngine Simulated => field ??= new SimulatedEngine(new DeterministicRandom(1), StorageDuties.Standard);

    [Fact]
    public void Crashes_in_a_flush_keep_every_prefix_of_the_batches()
    {
        SortedSet<string> kept = new(StringComparer.Ordinal);
        for (int round = 0; round < 30; round++)
        {
            using IStateStore store = Engine.Create();
            Write(store, "a=1");
            Write(store, "b=2");
            Simulated.StepsLeft = 0;
            Assert.Throws<IOException>(store.Flush);
            using IStateStore again = Engine.Open(store.Name);
            kept.Add(Content(again.View()));
        }

        Assert.Equal(["", "a=1", "a=1 b=2"], kept);
    }

    [Fact]
    public void A_damaged_key_fails_every_read_that_meets_it()
    {
        using IStateStore store = Engine.Create();
        Write(store, "b=1");
        Simulated.Damage(store.Name);
        Write(store, "a=2 c=3");

        IStoreView view = store.View();
        Assert.Throws<StorageDamagedException>(() => view.Find("b"u8));
        Assert.Throws<StorageDamagedException>(() => Content(view));
        Assert.Equal(("a=2", "c=3"), (Content(view, count: 1), Content(view, "c")));
    }

    private protected override IStateEngine Start() => Simulated;
}
