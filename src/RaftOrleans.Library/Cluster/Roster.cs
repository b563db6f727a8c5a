using System.Collections.Immutable;

namespace RaftOrleans.Library;

/// <summary>What the cluster stores about its silos.</summary>
internal sealed record Roster
{
    public bool IsInMaintenance { get; init; }

    /// <summary>The silos that an operator has drained or removed.</summary>
    public ImmutableDictionary<string, SiloMark> Marks { get; init; } = ImmutableDictionary<string, SiloMark>.Empty;

    /// <summary>The silo of each member of the founding group, by its name such as <c>n2.1</c>. Founders know each other only by address.</summary>
    public ImmutableDictionary<string, string> Seats { get; init; } = ImmutableDictionary<string, string>.Empty;

    public Roster With(string silo, SiloMark mark) => this with { Marks = mark == SiloMark.None ? Marks.Remove(silo) : Marks.SetItem(silo, mark) };

    /// <summary>Notes where the seats are, and forgets the removed silos that are empty and have stopped.</summary>
    /// <returns>The same object if nothing has changed.</returns>
    public Roster After(ClusterView cluster)
    {
        ImmutableDictionary<string, string> seats = cluster.Find(ClusterView.Founders) is { IsSettled: true } founders
            ? founders.Members.Where(static member => member.Silo is not null).ToImmutableDictionary(static member => member.Id.ToString(), static member => member.Silo!)
            : Seats;
        string[] gone = [.. Marks.Keys.Where(silo => Marks[silo] == SiloMark.Removed && !cluster.IsActive(silo) && cluster.MayGo(silo))];
        return gone.Length == 0 && seats.Count == Seats.Count && seats.All(Seats.Contains) ? this : this with { Seats = seats, Marks = Marks.RemoveRange(gone) };
    }
}
