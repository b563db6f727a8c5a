namespace RaftOrleans;

/// <summary>What a founder says of itself.</summary>
/// <param name="Log">The identity of its log.</param>
/// <param name="Logs">The logs of all founders at the founding, by number; null where it knows of none.</param>
/// <param name="IsLost">Whether its disk is lost and a majority has not agreed yet to its return.</param>
/// <param name="Members">The founders in its settings.</param>
internal sealed record FounderIdentity(int Number, Guid Log, IReadOnlyList<Guid>? Logs, bool IsLost, IReadOnlyList<string> Members);

/// <summary>What a founder has on its disk about the founding.</summary>
/// <param name="Incarnation">As which member of its number it takes part.</param>
/// <param name="Logs">The logs of all founders at the founding, by number.</param>
internal sealed record FoundingRecord(int Number, int Incarnation, IReadOnlyList<Guid> Logs)
{
    /// <summary>What its messages have in common with those of no other group: a founder may have got the files of another cluster.</summary>
    public long Group => BitConverter.ToInt64(Logs[0].ToByteArray());
}

/// <summary>The disk that holds the place of a founder. The group stores it.</summary>
internal sealed record FounderPlace(int Incarnation, Guid Log);
