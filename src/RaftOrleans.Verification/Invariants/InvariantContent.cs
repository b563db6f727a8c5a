namespace RaftOrleans.Verification;

/// <content>
/// What the invariants remember, as something that can be copied and compared. The exhaustive search needs both: it continues one past in
/// many ways, and two states are equal only if the same steps would violate a property in both.
/// </content>
internal sealed partial class GroupInvariants
{
    /// <summary>Copies what is known of the group as a whole, without its nodes and violations.</summary>
    internal GroupInvariants CopyOfGroup(IDurableLogs otherDisks)
    {
        GroupInvariants copy = new(otherDisks);
        foreach ((long term, NodeId leader) in _leaders)
        {
            copy._leaders.Add(term, leader);
        }

        _committed.CopyTo(copy._committed);
        _entries.CopyTo(copy._entries);
        return copy;
    }

    /// <summary>What is known of a node, or null.</summary>
    internal NodeMemory? MemoryOf(NodeId node) => _memories.GetValueOrDefault(node) is { } memory ? memory with { } : null;

    /// <summary>Continues with what was known of a node.</summary>
    internal void Remember(NodeId node, NodeMemory memory) => _memories[node] = memory with { };

    /// <summary>Describes what <see cref="CopyOfGroup"/> copies.</summary>
    internal void Describe(List<ContentFact> facts)
    {
        foreach ((long term, NodeId leader) in _leaders)
        {
            facts.Add(new ContentFact(ContentKind.LeaderOfTerm, leader, NodeId.None, term));
        }

        _committed.Describe(facts);
        _entries.Describe(facts);
    }
}

/// <content>Copies and descriptions; nothing was forgotten yet.</content>
internal sealed partial class CommittedEntries
{
    public void CopyTo(CommittedEntries copy)
    {
        copy.LastIndex = LastIndex;
        foreach ((long index, CommittedEntry entry) in _entries)
        {
            copy._entries.Add(index, entry);
        }
    }

    public void Describe(List<ContentFact> facts)
    {
        foreach (CommittedEntry known in _entries.Values)
        {
            ContentFact fact = ContentFact.Of(ContentKind.CommittedEntry, known.Entry);
            facts.Add(fact with { Values = [known.InTerm, .. fact.Values] });
        }
    }
}

/// <content>Copies and descriptions. Which node was the first to append an entry only matters to texts.</content>
internal sealed partial class EntryRegistry
{
    public void CopyTo(EntryRegistry copy)
    {
        foreach ((long index, Known known) in _byIndex)
        {
            copy._byIndex.Add(index, known);
        }
    }

    public void Describe(List<ContentFact> facts)
    {
        foreach (Known first in _byIndex.Values)
        {
            for (Known? known = first; known is not null; known = known.Next)
            {
                ContentFact fact = ContentFact.Of(ContentKind.KnownEntry, known.Entry);
                facts.Add(fact with { Values = [known.PreviousTerm, .. fact.Values] });
            }
        }
    }
}
