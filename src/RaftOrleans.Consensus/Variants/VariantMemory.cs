namespace RaftOrleans.Consensus;

/// <summary>What a message carries for a variant.</summary>
/// <param name="SentAt">By the sender's clock.</param>
/// <param name="Echo">The receiver's last <paramref name="SentAt"/>, plus the time for which the sender has had it.</param>
internal sealed record VariantNote(long? Told, TimeSpan SentAt, TimeSpan? Echo);

/// <summary>What a node remembers of its peers, only for its variant.</summary>
/// <param name="started">An echo from before may belong to another clock.</param>
internal sealed class VariantMemory(TimeSpan started)
{
    private readonly Dictionary<NodeId, (TimeSpan At, VariantNote? Note, TimeSpan? RoundTrip)> _contacts = [];

    public void Take(Message message, TimeSpan now)
    {
        VariantNote? note = message.Note?.OfVariant;
        (_, VariantNote? earlier, TimeSpan? roundTrip) = _contacts.GetValueOrDefault(message.From);
        _contacts[message.From] = (now, note ?? earlier, note?.Echo is { } echo && echo >= started && echo <= now ? now - echo : roundTrip);
    }

    public VariantNote NoteFor(NodeId peer, long? told, TimeSpan now) =>
        new(told, now, _contacts.TryGetValue(peer, out var last) ? last.Note?.SentAt + (now - last.At) : null);

    public VariantPeer Describe(NodeId peer, long? matchIndex, TimeSpan now) => _contacts.TryGetValue(peer, out var last)
        ? new(peer) { SinceContact = now - last.At, RoundTrip = last.RoundTrip, Told = last.Note?.Told, MatchIndex = matchIndex }
        : new(peer) { MatchIndex = matchIndex };
}
