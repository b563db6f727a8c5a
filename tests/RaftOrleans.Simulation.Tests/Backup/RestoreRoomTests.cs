using System.Text.Json;

namespace RaftOrleans.Simulation.Tests.Backup;

public sealed class RestoreRoomTests
{
    private const long MiB = 1 << 20;

    private static readonly SiloRoom Empty = new(Memory: 100 * MiB, Spare: 50 * MiB, Disk: 200 * MiB, Nodes: [0, 0]);

    [Theory]
    [InlineData(3, 50, 100, null)]
    [InlineData(3, 51, 1, "silo 'silo-0' would need 102 MiB of memory or more for its states, and has room for 100 MiB")]
    [InlineData(3, 1, 101, "silo 'silo-0' would need 202 MiB of its disk or more, and has 200 MiB free")]
    [InlineData(6, 100, 200, null)]
    [InlineData(1, 17, 1, "silo 'silo-0' would need 102 MiB of memory")]
    public void The_nodes_of_missing_groups_are_spread_evenly(int silos, long memory, long disk, string? lack)
    {
        RestoreRoom room = new([.. Enumerable.Range(0, silos).Select(static silo => ($"silo-{silo}", Empty))], nodes: [3, 3], uploads: [MiB, MiB]);
        StateWeight each = new(memory * MiB, disk * MiB);

        Assert.Equal(lack, room.FindLack([each, each])?[..(lack?.Length ?? 0)]);
    }

    [Fact]
    public void A_silo_answers_only_for_the_nodes_that_it_has_or_may_get()
    {
        SiloRoom full = Empty with { Memory = -MiB, Spare = 80 * MiB, TakesNodes = false };
        RestoreRoom room = new([("a", Empty with { Nodes = [1, 0] }), ("b", Empty with { Nodes = [0, 1] }), ("c", full)], nodes: [1, 1], uploads: [MiB, MiB]);

        Assert.Null(room.FindLack([new(100 * MiB, 0), new(100 * MiB, 0)]));
        Assert.StartsWith("silo 'b'", room.FindLack([StateWeight.None, new(101 * MiB, 0)]), StringComparison.Ordinal);
        Assert.Equal(("c", null), (room.FindTrialSilo(0, 40 * MiB), room.FindTrialSilo(0, 41 * MiB)));
    }

    [Theory]
    [InlineData(1_000, 1_000, null)]
    [InlineData(1_001, 1_001, "silo 'engine' would need 3603.6 MiB of its disk")]
    [InlineData(600, 2_400, "silo 'engine' would need 4320 MiB of its disk")] // spread anew from many groups
    public void An_engine_needs_no_memory_but_a_scratch_store_for_one_group(long state, long upload, string? lack)
    {
        SiloRoom engine = Empty with { Disk = 3_600 * MiB, Nodes = [1, 1], OnDisk = [true, true] };
        RestoreRoom room = new([("engine", engine)], nodes: [1, 1], uploads: [upload * MiB, upload * MiB]);
        StateWeight each = new(state * MiB, state * MiB);

        Assert.Equal(lack, room.FindLack([each, each])?[..(lack?.Length ?? 0)]);
    }

    [Fact]
    public void With_mixed_engines_the_trial_uses_the_disk_and_the_silo_without_an_engine_limits_the_restore()
    {
        // A silo of the previous version does not know the property.
        SiloRoom earlier = JsonSerializer.Deserialize<SiloRoom>($$"""{"Memory":{{100 * MiB}},"Spare":{{90 * MiB}},"Disk":{{500 * MiB}},"Nodes":[1,1]}""")!;
        RestoreRoom room = new([("earlier", earlier), ("engine", Empty with { Nodes = [1, 1], OnDisk = [true, true] })], nodes: [2, 2], uploads: [150 * MiB, 170 * MiB]);

        Assert.Equal(("engine", null), (room.FindTrialSilo(0, 150 * MiB), room.FindTrialSilo(1, 170 * MiB)));
        Assert.StartsWith("silo 'earlier' would need 150 MiB of memory", room.FindLack([new(150 * MiB, 150 * MiB), StateWeight.None]), StringComparison.Ordinal);
    }
}
