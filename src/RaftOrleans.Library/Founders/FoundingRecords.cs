using System.Text.Json.Serialization;

namespace RaftOrleans.Library;

/// <summary>What a founder says of itself.</summary>
/// <param name="Log">The identity of its log.</param>
/// <param name="Logs">The logs of all founders at the founding, by number; null where it knows of none.</param>
/// <param name="IsLost">Whether its disk is lost and a majority has not agreed yet to its return.</param>
/// <param name="Members">The founders in its settings.</param>
internal sealed record FounderIdentity(int Number, Guid Log, IReadOnlyList<Guid>? Logs, bool IsLost, IReadOnlyList<string> Members)
{
    /// <summary>See <see cref="IFounderProcess.HasDamagedLog"/>.</summary>
    public bool HasDamagedLog { get; init; }

    /// <summary>See <see cref="IFounderProcess.ForbidsFounding"/>.</summary>
    public bool ForbidsFounding { get; init; }
}

/// <summary>What a founder has on its disk about the founding.</summary>
/// <param name="Incarnation">As which member of its number it takes part.</param>
/// <param name="Logs">The logs of all founders at the founding, by number.</param>
internal sealed record FoundingRecord(int Number, int Incarnation, IReadOnlyList<Guid> Logs)
{
    /// <summary>The only incarnation that it may replace; null for any earlier one.</summary>
    public int? Replaces { get; init; }

    /// <summary>Where it listened when it claimed its seat; null for a first member.</summary>
    public string? Address { get; init; }

    [JsonIgnore]
    public NodeId Id => new(Number, Incarnation);

    /// <summary>What its messages have in common with those of no other group: a founder may have got the files of another cluster.</summary>
    public long Group => BitConverter.ToInt64(Logs[0].ToByteArray());

    /// <summary>Its last known address. The table has an entry of it only once it is a member.</summary>
    public string? AddressIn(SeatTable table) => table.Find(Number) is { } seat && seat.Incarnation == Incarnation ? seat.Address : Address;
}

/// <summary>The latest claim of a seat. The group stores it. The silo that has made it may never become a member.</summary>
internal sealed record FounderPlace(int Incarnation, Guid Log)
{
    private const int MaxOpenClaims = 16;

    /// <summary>Where the member is, and the silos that have claimed its seat since.</summary>
    public IReadOnlyList<Seat> Claims { get; init; } = [];

    /// <summary>The place after the next claim.</summary>
    /// <param name="member">The present member; none if the seat is new.</param>
    public FounderPlace Next(int number, NodeId member, Guid log, string address, string? silo) => new(Incarnation + 1, log)
    {
        Claims =
        [
            .. Claims.Where(claim => claim.Incarnation == member.Incarnation),
            .. Claims.Where(claim => claim.Incarnation > member.Incarnation).TakeLast(MaxOpenClaims),
            new Seat(number, Incarnation + 1, address, silo),
        ],
    };
}
