using System.Globalization;
using System.Text.Json.Serialization;

namespace RaftOrleans.Grains;

/// <summary>A <see cref="MembershipEntry"/> as it is stored, with the version of the list in which it was changed last.</summary>
internal sealed record MemberRecord(
    string Address,
    string Name,
    SiloStatus Status,
    string Host,
    int GatewayPort,
    string? Role,
    int UpdateZone,
    int FaultZone,
    DateTime Started,
    DateTime Alive,
    IReadOnlyList<Suspicion> Suspicions,
    int ChangedIn)
{
    private const int StoredFields = 11;

    /// <summary>The version that a change of the record has to name.</summary>
    public string Tag => ChangedIn.ToString(CultureInfo.InvariantCulture);

    /// <summary>Whether a class has no fields beyond those that <see cref="Of"/> stores.</summary>
    public static bool Covers(Type entry) => entry.GetProperties().Count(static property => property.CanWrite) <= StoredFields;

    public static MemberRecord Of(MembershipEntry entry, int version) => new(
        entry.SiloAddress.ToParsableString(),
        entry.SiloName,
        entry.Status,
        entry.HostName,
        entry.ProxyPort,
        entry.RoleName,
        entry.UpdateZone,
        entry.FaultZone,
        entry.StartTime,
        entry.IAmAliveTime,
        [.. (entry.SuspectTimes ?? []).Select(suspect => new Suspicion(suspect.Item1.ToParsableString(), suspect.Item2))],
        version);

    /// <param name="alive">When it said last that it lives.</param>
    public MembershipEntry ToEntry(DateTime alive) => new()
    {
        SiloAddress = SiloAddress.FromParsableString(Address),
        SiloName = Name,
        Status = Status,
        HostName = Host,
        ProxyPort = GatewayPort,
        RoleName = Role,
        UpdateZone = UpdateZone,
        FaultZone = FaultZone,
        StartTime = Started,
        IAmAliveTime = alive > Alive ? alive : Alive,
        SuspectTimes = [.. Suspicions.Select(suspicion => Tuple.Create(SiloAddress.FromParsableString(suspicion.By), suspicion.At))],
    };
}

/// <summary>The members of a cluster as they are stored.</summary>
internal sealed class MemberList
{
    /// <summary>Grows with every change of a member. It is written as text, which keeps out <see cref="EarlierSilos"/>: they read only a number.</summary>
    [JsonNumberHandling(JsonNumberHandling.WriteAsString | JsonNumberHandling.AllowReadingFromString)]
    public int Version { get; set; }

    /// <summary>All that were ever members and were not forgotten yet.</summary>
    public List<MemberRecord> Members { get; set; } = [];

    /// <summary>The version that a change of the list has to name.</summary>
    public TableVersion TableVersion => new(Version, Version.ToString(CultureInfo.InvariantCulture));

    public MemberRecord? Find(SiloAddress silo) => Members.Find(member => member.Address == silo.ToParsableString());
}

/// <summary>A silo's report that another one did not answer.</summary>
/// <param name="By">The silo that reports it.</param>
internal sealed record Suspicion(string By, DateTime At);
