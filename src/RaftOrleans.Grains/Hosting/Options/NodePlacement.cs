namespace RaftOrleans.Grains;

public enum NodePlacement
{
    /// <summary><see cref="Home"/> where the disks of nodes are in files, because no other silo can read them; otherwise <see cref="Spread"/>.</summary>
    Automatic,

    /// <summary>
    /// Each node belongs to one silo, and is down with it, as storage on the silo itself requires. New members replace the nodes that have lost
    /// their disks, whose silo stays away, or that are spread unevenly.
    /// </summary>
    Home,

    /// <summary>The nodes of a group are on different silos as far as there are enough, and are reborn on another one when theirs is lost.</summary>
    Spread,
}
