using RaftOrleans.Consensus;

namespace RaftOrleans.Storage.Tests;

public sealed class OpenStoreTests
{
    [Fact]
    public void A_store_whose_damage_another_reader_has_met_fails_at_intact_keys_too()
    {
        using SimulatedEngine engine = new(new DeterministicRandom(1), StorageDuties.Standard);
        using IStateStore files = engine.Create();
        files.Write(static batch => batch.Put("a"u8, "1"u8));
        engine.Damage(files.Name);
        OpenStore store = new(files);
        Assert.Null(store.Use(static own => own.View().Find("b"u8)));

        Assert.Throws<StorageDamagedException>(() => store.Use(static own => own.View().Find("a"u8)));

        Assert.Throws<StorageDamagedException>(() => store.Use(static own => own.View().Find("b"u8)));
    }
}
