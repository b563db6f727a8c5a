namespace RaftOrleans.Lab;

/// <summary>A lab that has sums of its groups without asking each of them.</summary>
public interface IGroupCensus
{
    /// <summary>How many groups there are.</summary>
    Task<int> CountGroupsAsync(CancellationToken cancellation = default);

    /// <summary>The leaders on each silo that answers. In a partition, two nodes of a group may believe that they lead.</summary>
    Task<IReadOnlyList<LeaderCount>> CountLeadersAsync(CancellationToken cancellation = default);
}

/// <summary>The leaders on one silo.</summary>
/// <param name="Silo">The silo; null in a world without silos.</param>
/// <param name="Leaders">How many of its nodes lead.</param>
/// <param name="Asleep">How many of these lead a group that sleeps.</param>
public sealed record LeaderCount(string? Silo, int Leaders, int Asleep);
