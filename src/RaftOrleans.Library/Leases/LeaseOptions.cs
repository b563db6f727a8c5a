namespace RaftOrleans.Library;

/// <summary>The settings of one silo's part in a grain directory.</summary>
internal sealed record LeaseOptions
{
    /// <summary>Four batches are in flight, so at most 1,024 registrations are ahead of a renewal at the leader.</summary>
    private const int RegistrationsPerBatch = 256;

    /// <summary>How long a lease lasts while the group answers quickly.</summary>
    public required TimeSpan Length { get; init; }

    /// <summary>The silence after which the cluster may declare a silo dead. A silo that is cut off ends its activations a lease earlier.</summary>
    public TimeSpan LostAfter { get; init; }

    /// <summary>The limits for registrations and lookups.</summary>
    public ClientOptions Client { get; init; } = new();

    /// <summary>Told why a lease has ended, and how many activations with it. It must not throw.</summary>
    public Action<LeaseEnd, int>? Ended { get; init; }

    public LeaseDuties Duties { get; init; } = LeaseDuties.Standard;

    public ClientOptions ForEntries => Client with { MaxCommandsPerBatch = RegistrationsPerBatch };

    /// <summary>No renewal is given up, and the limit for the application's calls does not apply.</summary>
    public ClientOptions ForLeases => Client with { Timeout = ClientOptions.NoTimeout, MaxWaitingCalls = ClientOptions.DefaultMaxWaitingCalls, IsTraced = false };
}

/// <summary>Why a silo has lost its lease.</summary>
internal enum LeaseEnd
{
    /// <summary>Neither a leader nor a majority of the nodes has answered in time.</summary>
    Unanswered,

    /// <summary>The process did not run.</summary>
    Stalled,

    /// <summary>Another silo has doubted the lease, and no renewal was committed in time.</summary>
    Doubted,

    /// <summary>The cluster has declared this silo dead.</summary>
    Revoked,

    /// <summary>The group has lost the latest renewal, and so perhaps entries.</summary>
    Forgotten,
}

/// <summary>What the guarantees require of leases. The search overrides one method at a time to plant a bug; nothing else may.</summary>
internal class LeaseDuties
{
    public static LeaseDuties Standard { get; } = new();

    /// <summary>Whether leases have a client of their own, so that a renewal never queues behind registrations.</summary>
    public virtual bool HasOwnClient() => true;

    /// <summary>Whether a renewal counts however late its answer is.</summary>
    public virtual bool KeepsWaiting() => true;

    /// <summary>Whether the activations of a lost silo are replaced only after its lease.</summary>
    public virtual bool WaitsForLease() => true;

    /// <summary>Whether activations pause, and do not end, while the group that the silo reaches has no leader.</summary>
    public virtual bool PausesForElections() => true;

    /// <summary>Whether a silo asks for a longer lease when the group answers slowly.</summary>
    public virtual bool FollowsLatency() => true;
}
