namespace RaftOrleans.Library;

/// <summary>What a silo can give the groups of a restore, in bytes.</summary>
/// <param name="Memory">For their states, once the present ones have stopped.</param>
/// <param name="Spare">The memory for a trial, while the present ones run.</param>
/// <param name="Disk">For their snapshots, beside the present files.</param>
/// <param name="Nodes">How many nodes of each group it has.</param>
internal sealed record SiloRoom(long Memory, long Spare, long Disk, int[] Nodes)
{
    public bool TakesNodes { get; init; } = true;

    /// <summary>For each group, whether an engine would keep it on the disk. An earlier program sends none.</summary>
    public bool[] OnDisk { get; init; } = [];

    public bool KeepsOnDisk(int group) => group < OnDisk.Length && OnDisk[group];
}

/// <summary>What one node needs for a state, in bytes.</summary>
internal sealed record StateWeight(long Memory, long Disk)
{
    public static readonly StateWeight None = new(0, 0);
}

/// <summary>Decides whether the states of a restore fit into the silos.</summary>
/// <param name="nodes">How many nodes each group has. Those that no silo has yet are spread evenly.</param>
/// <param name="uploads">The bytes of all images of each group. An engine holds them in scratch stores while it builds the group.</param>
internal sealed class RestoreRoom(IReadOnlyList<(string Name, SiloRoom Room)> silos, int[] nodes, long[] uploads)
{
    /// <summary>The memory of the silo that can best load an image on trial.</summary>
    public long Spare => silos.Max(static silo => silo.Room.Spare);

    /// <summary>The silo that can best load a group on trial. One that needs no memory for it goes first.</summary>
    /// <param name="copies">2 for the image and its content; 1 if the trial watches the content itself.</param>
    /// <returns>Null if none has the room.</returns>
    public string? FindTrialSilo(int group, long imageBytes, int copies = 2) =>
        silos.FirstOrDefault(silo => silo.Room.KeepsOnDisk(group) && silo.Room.Disk >= InStore(uploads[group])).Name
        ?? silos.FirstOrDefault(silo => !silo.Room.KeepsOnDisk(group) && silo.Room.Spare == Spare && Spare >= copies * imageBytes).Name;

    /// <returns>What a silo lacks, with the remedy; null if all have room.</returns>
    public string? FindLack(StateWeight[] states)
    {
        int hosts = silos.Count(static silo => silo.Room.TakesNodes);
        double[] unplaced = [.. nodes.Select((count, group) => (double)Math.Max(0, count - silos.Sum(silo => silo.Room.Nodes[group])) / Math.Max(1, hosts))];
        foreach ((string name, SiloRoom room) in silos)
        {
            // The groups are built one at a time, and any silo with a node may have the seed.
            long scratch = uploads.Where((_, group) => room.KeepsOnDisk(group) && states[group] != StateWeight.None && NodesOf(group) > 0).DefaultIfEmpty().Max();
            long memory = Sum(group => room.KeepsOnDisk(group) ? 0 : states[group].Memory);
            long disk = Sum(group => room.KeepsOnDisk(group) ? InStore(states[group].Disk) : states[group].Disk) + InStore(scratch);
            if (memory > Math.Max(0, room.Memory))
            {
                return $"silo '{name}' would need {Text(memory)} of memory or more for its states, and has room for {Text(room.Memory)};"
                    + " give the silos more memory, keep grain states on disk with Raft:Engine,"
                    + " or raise the quotas if you know that the memory suffices";
            }

            if (disk > Math.Max(0, room.Disk))
            {
                return $"silo '{name}' would need {Text(disk)} of its disk or more, and has {Text(room.Disk)} free;"
                    + " make room for the backup beside the present data, which stays until the restore has ended";
            }

            double NodesOf(int group) => room.Nodes[group] + (room.TakesNodes ? unplaced[group] : 0);

            long Sum(Func<int, long> bytes) => (long)Enumerable.Range(0, states.Length).Sum(group => bytes(group) * NodesOf(group));
        }

        return null;
    }

    private static long InStore(long bytes) => (long)(bytes * DiskRoom.NewStore);

    private static string Text(long bytes) => FormattableString.Invariant($"{Math.Max(0, bytes) / (double)(1 << 20):0.#} MiB");
}
