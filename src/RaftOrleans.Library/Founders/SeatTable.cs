using System.Text.Json.Serialization;

namespace RaftOrleans.Library;

/// <summary>Where the member with one number of the founding group is.</summary>
/// <param name="Incarnation">A member that the group has committed. Earlier incarnations of the number never return.</param>
/// <param name="Silo">The name of the holder; null until it has confirmed the entry.</param>
/// <param name="Stamp">The holder raises it when its address changes.</param>
internal sealed record Seat(int Number, int Incarnation, string Address, string? Silo = null, int Stamp = 0);

/// <summary>The seats of all founders. It is empty until a seat moves, and replaces the positions in the settings from then on.</summary>
/// <param name="Logs">The logs of all founders at the founding. They identify the cluster.</param>
/// <param name="Seats">Ordered by number.</param>
internal sealed record SeatTable(IReadOnlyList<Guid> Logs, IReadOnlyList<Seat> Seats)
{
    public static readonly SeatTable Empty = new([], []);

    [JsonIgnore]
    public bool IsEmpty => Seats.Count == 0;

    /// <summary>The name of the silo that a member is on; null if the table does not list that member.</summary>
    public string? SiloOf(NodeId member) => Find(member.Number) is { } seat && seat.Incarnation == member.Incarnation ? seat.Silo : null;

    public Seat? Find(int number) => Seats.FirstOrDefault(seat => seat.Number == number);

    /// <summary>Takes the newest entry of each seat. The result does not depend on the order in which tables arrive.</summary>
    /// <returns>This instance if the other table has nothing new, or belongs to another cluster.</returns>
    public SeatTable Merge(SeatTable other)
    {
        if (other.IsEmpty || (!IsEmpty && Logs[0] != other.Logs[0]))
        {
            return this;
        }

        Seat[] merged = [.. Seats.Concat(other.Seats).GroupBy(static seat => seat.Number).OrderBy(static same => same.Key).Select(Newest)];
        return merged.SequenceEqual(Seats) ? this : new SeatTable(other.Logs, merged);
    }

    private static Seat Newest(IEnumerable<Seat> entries) => entries
        .OrderBy(static seat => (seat.Incarnation, seat.Stamp))
        .ThenBy(static seat => seat.Silo, StringComparer.Ordinal)
        .ThenBy(static seat => seat.Address, StringComparer.Ordinal)
        .Last();
}
