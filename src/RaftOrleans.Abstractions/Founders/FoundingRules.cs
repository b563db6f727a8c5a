namespace RaftOrleans;

/// <summary>The decisions of <see cref="Founding"/>, numbered as in its remarks. The search overrides one at a time to plant a bug.</summary>
internal class FoundingRules
{
    public static readonly FoundingRules Correct = new();

    /// <summary>Rule 1: only the first founder creates a list.</summary>
    public virtual bool MayCreateList(int founder) => founder == 1;

    /// <summary>Rule 3: an answer does not count if this founder has told the first one meanwhile that it has no list.</summary>
    public virtual bool CountsAnswer(bool hasDeniedSince) => !hasDeniedSince;

    /// <summary>Rule 4: only the disk that the list names is a first member.</summary>
    public virtual bool IsFirstMember(Guid listed, Guid log) => listed == log;

    /// <summary>Rule 6: a founder checks after each start that its place still belongs to its disk.</summary>
    public virtual bool ChecksPlace() => true;
}
