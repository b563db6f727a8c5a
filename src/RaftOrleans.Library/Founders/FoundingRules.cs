namespace RaftOrleans.Library;

/// <summary>The decisions of <see cref="Founding"/>, numbered as in its remarks. The search overrides one at a time to plant a bug.</summary>
internal class FoundingRules
{
    public static readonly FoundingRules Correct = new();

    /// <summary>Rule 1: only the first founder creates a list.</summary>
    public virtual bool MayCreateList(int founder) => founder == 1;

    /// <summary>Rule 1: no list is created against the settings of a founder.</summary>
    public virtual bool IsForbidden(bool isForbiddenBySettings) => isForbiddenBySettings;

    /// <summary>Rule 3: an answer does not count if this founder has told the first one meanwhile that it has no list.</summary>
    public virtual bool CountsAnswer(bool hasDeniedSince) => !hasDeniedSince;

    /// <summary>Rule 4: only the disk that the list names is a first member.</summary>
    public virtual bool IsFirstMember(Guid listed, Guid log) => listed == log;

    /// <summary>Rule 6: a founder replaces only the member that held the seat when it claimed it, and never a later one.</summary>
    /// <param name="member">The member with its number; none if the seat is new.</param>
    public virtual bool MayReplace(FoundingRecord record, NodeId member) => record.Replaces is { } earlier
        ? member == new NodeId(record.Number, earlier)
        : member.IsNone || member.Incarnation < record.Incarnation;

    /// <summary>Rule 8: a member is removed only while the others have a majority without it.</summary>
    public virtual bool MayRemove(bool othersHaveMajority) => othersHaveMajority;

    /// <summary>Rule 9: the table names a member only after the group has committed it.</summary>
    public virtual bool MayAnnounce(bool isCommittedMember) => isCommittedMember;

    /// <summary>Rule 10: a silo returns only to a seat that the table gives it.</summary>
    public virtual bool MayReturn(bool isOwnSeat) => isOwnSeat;
}
