namespace RaftOrleans.Grains;

/// <summary>Orleans' membership as the leases of a grain directory need it. A silo's name is its address, which has a new generation with each start.</summary>
internal sealed class OrleansSiloList(SiloAddress self, IClusterMembershipService cluster, SiloLinks links) : ISiloList
{
    public string Self { get; } = self.ToParsableString();

    public bool HasOthers => Active.Any(silo => !silo.Equals(self));

    private IEnumerable<SiloAddress> Active =>
        cluster.CurrentSnapshot.Members.Values.Where(static silo => silo.Status == SiloStatus.Active).Select(static silo => silo.SiloAddress);

    public SiloLife LifeOf(string silo) => cluster.CurrentSnapshot.GetSiloStatus(SiloAddress.FromParsableString(silo)) switch
    {
        SiloStatus.None => SiloLife.Unknown,
        SiloStatus.Dead => SiloLife.Dead,
        _ => SiloLife.Living,
    };

    public bool IsSilent(string silo) => links.Find(SiloAddress.FromParsableString(silo)) is { IsPresent: false };

    public bool IsFirst(string? without) => self.Equals(Active.Where(silo => silo.ToParsableString() != without).Min());

    public bool IsPredecessor(string silo) =>
        SiloAddress.FromParsableString(silo) is var other && other.Endpoint.Equals(self.Endpoint) && other.Generation < self.Generation;
}
