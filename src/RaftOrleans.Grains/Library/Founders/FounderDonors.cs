namespace RaftOrleans.Grains;

/// <summary>Asks other founders for their state. It uses their own connections, because founders start before Orleans.</summary>
internal static class FounderDonors
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    /// <param name="group">See <see cref="FoundingRecord.Group"/>.</param>
    public static StateDonors Of(NodeId asker, long group, FounderLinks links, TimeProvider time)
    {
        return new StateDonors(
            [.. Enumerable.Range(1, links.BySeat.Count).Where(seat => seat != asker.Number).Select(NodeId.Of)],
            (peer, needed) => AskAsync(peer, new OfferQuestion(group, asker.Number, needed.Index, needed.Term)),
            (peer, index, offset) => AskAsync(peer, new PieceQuestion(asker.Number, index, offset)));

        async Task<ReadOnlyMemory<byte>> AskAsync(NodeId peer, FounderQuestion question)
        {
            using CancellationTokenSource limit = new(Timeout, time);
            IFounder founder = links.ToSeat(peer.Number) ?? throw new IOException("its seat is unknown");
            return (await founder.AskAsync(question, limit.Token)).State ?? throw new IOException("it has none");
        }
    }
}
