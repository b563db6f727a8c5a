using RaftOrleans.Storage;

namespace RaftOrleans.Library.Search;

/// <summary>The place and the disk of one number of a <see cref="KeptGroup"/>. A <see cref="KeptActivation"/> runs its node.</summary>
internal sealed class KeptNode(KeptCluster cluster, KeptGroup group, GroupHistory history, int number)
{
    /// <summary>Ends with the silo's process, or when the node leaves the silo.</summary>
    public KeptActivation? Activation { get; private set; }

    /// <summary>The shared <see cref="DiskNote"/> of its disk.</summary>
    public DocumentVersion Note { get; set; }

    /// <summary>The silo where it is placed; null if its number is vacant.</summary>
    public KeptSilo? Home { get; private set; }

    public GroupHistory History { get; private set; } = history;

    public SimulatedNode Server => History.Group.Node(NodeId.Of(number));

    public bool IsConfigured => Activation?.Life.Member is not null;

    /// <summary>Only faults and checks know this. The node must find it out.</summary>
    public bool IsDiskLost { get; private set; }

    public bool MayHaveForgotten { get; private set; }

    /// <summary>Whether its member has ever met damage, or missed its disk.</summary>
    public bool HasMetDamage { get; set; }

    /// <summary>Follows the stored record. On another silo it has an empty disk.</summary>
    public void Place(KeptSilo? home, GroupHistory latest, NodeId member)
    {
        if (home != Home)
        {
            End();
            SetDiskAside();
            Home = home;
            Become(latest, member.Incarnation);
        }
    }

    /// <summary>Makes the process follow the state of the silo.</summary>
    public void Apply()
    {
        if (Activation is { Host.IsDead: true })
        {
            End();
        }

        if (!IsConfigured)
        {
            return;
        }

        (Home!.IsFrozen ? (Action)Server.Pause : Server.Resume)();
        if (Home.IsDiskStalled != Server.DiskStall > TimeSpan.Zero)
        {
            (Home.IsDiskStalled ? () => Server.StallDisk(TimeSpan.MaxValue) : (Action)(() => Server.HealDisk()))();
        }
    }

    /// <param name="older">Null if the disk is lost.</param>
    public void Restore(PersistentState? older)
    {
        IsDiskLost |= older is null;
        if (older is not null)
        {
            Server.Wipe(keepsName: true);
            Server.Load(older);
            History.HasHadOlderCopy = MayHaveForgotten = true;
        }
    }

    /// <summary>Its lost disk is back, as it has left it.</summary>
    public void RegainDisk() => IsDiskLost = false;

    /// <summary>Its node opens a disk where a lost one was. That is harmless only if that had no promises.</summary>
    public void CreateDisk()
    {
        cluster.Run.Require(
            Server.Durable is { HardState.Term: 0, LastIndex: 0 },
            RepairChecks.OwnDisk,
            () => $"{Server.Id} of group '{group.Name}' has lost its disk, and starts on an empty one");
        IsDiskLost = false;
    }

    /// <summary>Activates its grain, as any call does.</summary>
    /// <exception cref="LabException">Its silo runs no grains.</exception>
    public KeptActivation Activate()
    {
        if (Activation is null)
        {
            Activation = Home is { HasJoined: true }
                ? new KeptActivation(group, this, Home.Process)
                : throw new LabException(LabFailure.Unavailable, $"the silo of node {number} of group '{group.Name}' has not joined");
            Activation.Life.Configure();
        }

        return Activation;
    }

    public Task RequestAsync(LeaderRequest request)
    {
        TaskCompletionSource answered = new(TaskCreationOptions.RunContinuationsAsynchronously);
        Server.Call(request.GetType().Name, request.Ask, _ => answered.TrySetResult());
        return answered.Task;
    }

    /// <summary>Gives it the disk of a member.</summary>
    /// <exception cref="LabException">A later member has overwritten that disk.</exception>
    public void Become(NodeMember member)
    {
        if (group.FindHistory(member.Identity) is not { } current || member.Id.Incarnation < Server.Id.Incarnation)
        {
            throw new LabException(LabFailure.Unavailable, $"the disk of {member.Id} belongs to a later member");
        }

        if (member.Id.Incarnation > Server.Id.Incarnation)
        {
            SetDiskAside();
        }

        Become(current, member.Id.Incarnation);
    }

    public void End()
    {
        Activation?.Life.Stop();
        Activation = null;
    }

    private void SetDiskAside()
    {
        if (Home is not null && !IsDiskLost && Server.Durable is { LastIndex: > 0 } or { Snapshot: not null })
        {
            group.SetAside(new FormerMember(Server.Id, Home.Name), Server.Durable, (EngineDisk?)Server.Stored);
        }

        Server.GiveUpStores();
    }

    private void Become(GroupHistory current, int incarnation)
    {
        History = current;
        while (Server.Id.Incarnation < incarnation)
        {
            History.Group.Wipe(Server.Id);
            (IsDiskLost, MayHaveForgotten, HasMetDamage) = (false, false, false);
        }
    }
}
