using System.Collections.Immutable;
using System.Text.Json.Serialization;
using RaftOrleans.Storage;

namespace RaftOrleans.Library;

/// <summary>What the control of a group stores: which nodes the group has, where they are, and which change is in progress.</summary>
/// <remarks>The public properties are the stored format. The control grain derives from it to store the injected faults too.</remarks>
internal record GroupRecord
{
    /// <summary>Silos that never return would let the list grow.</summary>
    private const int MaxLeftovers = 2 * GroupSpecification.MaxNodes;

    private const int MaxReplacedLives = 32;

    public GroupSpecification? Group { get; init; }

    /// <summary>A random number that tells the group from an earlier one with its name; 0 if an earlier version has created it.</summary>
    public long Identity { get; init; }

    public int AddedNodes { get; init; }

    /// <summary>How often nodes have lost their disks, by the number of the node; 0 where one is not named.</summary>
    public ImmutableSortedDictionary<int, int> Incarnations { get; init; } = ImmutableSortedDictionary<int, int>.Empty;

    /// <summary>Names of the silos where nodes are at home, by the number of the node; empty where nodes are spread.</summary>
    public ImmutableSortedDictionary<int, string> Homes { get; init; } = ImmutableSortedDictionary<int, string>.Empty;

    /// <summary>Stored by earlier versions in place of <see cref="Replacement"/>: the numbers of the nodes that got another home.</summary>
    public ImmutableSortedSet<int> Moved { get; init; } = [];

    /// <summary>The numbers whose nodes have moved away. The next move uses one of them again, with its next incarnation.</summary>
    public ImmutableSortedSet<int> Vacant { get; init; } = [];

    /// <summary>The replacement in progress, or null.</summary>
    public Replacement? Replacement { get; init; }

    /// <summary>Former members whose disks may still be on their silos.</summary>
    public ImmutableList<FormerMember> Leftovers { get; init; } = [];

    /// <summary>The incarnations that have stopped because their copies differ, and have kept the evidence; by the number of the node.</summary>
    public ImmutableSortedDictionary<int, int> Differing { get; init; } = ImmutableSortedDictionary<int, int>.Empty;

    /// <summary>The latest restore, or null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public RestoreMark? Restore { get; init; }

    /// <summary>The lives that restores have replaced, or null. An earlier program drops this, and their disks are then kept.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long[]? ReplacedLives { get; init; }

    public bool IsDeleting { get; init; }

    /// <summary>What a majority of the members holds, or has replaced on request.</summary>
    internal CopyHistory History =>
        CopyHistory.AllOf(Group is null ? Coverage.UnknownLife : Coverage.LifeOf(Identity)) with { Replaced = ReplacedLives ?? [] };

    internal bool Exists => Group is not null && !IsDeleting;

    internal int HighestNumber => (Group?.Nodes ?? 0) + AddedNodes;

    /// <summary>The numbers that are in use, without their incarnations.</summary>
    internal IEnumerable<NodeId> Nodes => Enumerable.Range(1, HighestNumber).Except(Vacant).Select(NodeId.Of);

    /// <summary>The latest incarnation of a number.</summary>
    public NodeId Current(int number) => new(number, Incarnations.GetValueOrDefault(number));

    /// <summary>The name for the new member of a move.</summary>
    public NodeId Spare() => Vacant.IsEmpty ? NodeId.Of(HighestNumber + 1) : Current(Vacant.Min).NextIncarnation();

    /// <summary>Gives a number to a new member with an empty disk.</summary>
    /// <param name="home">Null to keep the home that the number has, if any.</param>
    public virtual GroupRecord With(NodeId member, string? home = null) => this with
    {
        AddedNodes = AddedNodes + (member.Number > HighestNumber ? 1 : 0),
        Incarnations = Incarnations.SetItem(member.Number, member.Incarnation),
        Homes = home is null ? Homes : Homes.SetItem(member.Number, home),
        Vacant = Vacant.Remove(member.Number),
        Differing = Differing.Remove(member.Number),
    };

    /// <summary>Frees the number of a node that is no member for good.</summary>
    public virtual GroupRecord Without(int number) => WithoutHome(number) with { Vacant = Vacant.Add(number), Differing = Differing.Remove(number) };

    /// <summary>Takes a number off its silo, and notes that a disk stays behind there.</summary>
    public GroupRecord WithoutHome(int number) =>
        Homes.TryGetValue(number, out string? home) ? WithLeftover(Current(number), home) with { Homes = Homes.Remove(number) } : this;

    /// <summary>Notes a disk that stays behind. It stands for those of all earlier incarnations on its silo, too.</summary>
    public GroupRecord WithLeftover(NodeId node, string silo)
    {
        ILookup<bool, FormerMember> known = Leftovers.ToLookup(former => former.Silo == silo && former.Node.Number == node.Number);
        FormerMember latest = known[true].Append(new FormerMember(node, silo)).MaxBy(static former => former.Node.Incarnation)!;
        return silo.Length == 0 ? this : this with { Leftovers = [.. known[false].TakeLast(MaxLeftovers - 1), latest] };
    }

    /// <summary>Stores a replacement together with its new member.</summary>
    public GroupRecord Begin(Replacement replacement) =>
        With(replacement.New, Homes.IsEmpty ? null : replacement.Repair.To) with { Replacement = replacement };

    /// <inheritdoc cref="RepairStep.End"/>
    public GroupRecord End(NodeId retired)
    {
        NodeRepair repair = Replacement!.Repair;
        GroupRecord next = retired.IsMember ? Without(retired.Number) : WithLeftover(repair.Node, repair.From);
        return next with { Replacement = null };
    }

    /// <summary>Notes that a restore replaces the present life.</summary>
    public GroupRecord WithLifeReplaced() =>
        Group is null ? this : this with { ReplacedLives = [.. History.Replaced.TakeLast(MaxReplacedLives - 1), History.Life] };

    /// <inheritdoc cref="RepairStep.EndRestore"/>
    public GroupRecord EndRestore() => Restore is { IsDone: false } mark ? this with { Restore = mark with { IsDone = true } } : this;

    /// <summary>Lets the data from before a restore go, once the group itself is restored.</summary>
    public GroupRecord WithoutEarlier(long identity) =>
        Restore is { IsDone: true, Earlier: not null } mark && mark.Identity == identity ? this with { Restore = mark with { Earlier = null } } : this;

    /// <summary>Earlier versions wiped a node before they changed the membership, and may have been stopped in between.</summary>
    public GroupRecord WithEarlierWipe()
    {
        int number = Moved.Concat(Differing.Where(mark => mark.Value < Current(mark.Key).Incarnation).Select(static mark => mark.Key))
            .FirstOrDefault(number => Current(number).Incarnation > 0 && !Vacant.Contains(number));
        if (number == 0 || Replacement is not null)
        {
            return Moved.IsEmpty ? this : this with { Moved = [] };
        }

        (NodeId wiped, string home) = (Current(number), Homes.GetValueOrDefault(number, ""));
        NodeRepair repair = new(Group!.Name, new NodeId(number, wiped.Incarnation - 1), home, home, RepairReason.DiskLost);
        return Begin(new Replacement(repair, wiped) { Cause = "begun by an earlier version" }) with { Moved = [] };
    }
}

internal sealed record FormerMember(NodeId Node, string Silo);
