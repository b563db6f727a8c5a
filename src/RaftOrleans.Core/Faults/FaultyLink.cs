namespace RaftOrleans.Core;

/// <summary>What the faults of one direction of a link do to its messages, in both worlds.</summary>
internal sealed class FaultyLink(NodeId from, NodeId to)
{
    private readonly List<Message> _waiting = [];

    /// <summary>The messages that each cut has lost, since the last one that lost all. The latest cut is last.</summary>
    private readonly List<(long Epoch, MessageTypes Lost)> _cuts = [];
    private TimeSpan _lastArrival;

    /// <summary>Faults for some messages must not hold up the others, so those have an order of their own.</summary>
    private TimeSpan _lastAimedArrival;

    public LinkStatus Status { get; private set; } = LinkStatus.Sound(from, to);

    /// <summary>Rises with each cut. A message in flight remembers it, for <see cref="HasLost"/>.</summary>
    public long Epoch { get; private set; }

    public int Waiting => _waiting.Count;

    public long WaitingBytes { get; private set; }

    public TimeSpan LastArrival => _lastArrival > _lastAimedArrival ? _lastArrival : _lastAimedArrival;

    /// <returns>The messages that have waited and may leave now, in order.</returns>
    public IReadOnlyList<Message> Change(LinkStatus next)
    {
        if ((next.Cut & ~Status.Cut) != MessageTypes.None)
        {
            LoseInFlight(next.Cut);
        }

        Status = next;
        _waiting.RemoveAll(message => next.Cut.Has(message));
        List<Message> released = _waiting.FindAll(message => !next.Clogged.Has(message));
        _waiting.RemoveAll(message => !next.Clogged.Has(message));
        WaitingBytes = _waiting.Sum(SizeOf);
        return released;
    }

    /// <summary>Loses messages in flight. If that is all of them, they no longer delay later ones.</summary>
    public void LoseInFlight(MessageTypes lost)
    {
        _cuts.RemoveAll(cut => lost.HasFlag(cut.Lost));
        _cuts.Add((++Epoch, lost));
        if (lost == MessageTypes.All)
        {
            _lastArrival = _lastAimedArrival = TimeSpan.Zero;
        }
    }

    /// <summary>Whether a cut has lost a message since it left.</summary>
    public bool HasLost(Message message, long epoch)
    {
        for (int i = _cuts.Count - 1; i >= 0 && _cuts[i].Epoch > epoch; i--)
        {
            if (_cuts[i].Lost.Has(message))
            {
                return true;
            }
        }

        return Status.Cut.Has(message);
    }

    public bool Loses(Message message, DeterministicRandom random) => Status.Cut.Has(message) || random.Chance(FaultsOf(message).Drop);

    public bool Duplicates(Message message, DeterministicRandom random) => random.Chance(FaultsOf(message).Duplicate);

    /// <summary>Keeps a message until its clog ends.</summary>
    public void Keep(Message message)
    {
        _waiting.Add(message);
        WaitingBytes += SizeOf(message);
    }

    /// <param name="usual">When it would arrive without faults.</param>
    public TimeSpan Arrival(Message message, DeterministicRandom random, TimeSpan usual)
    {
        LinkFaults faults = FaultsOf(message);
        return faults.Messages is null
            ? faults.Arrival(random, usual, ref _lastArrival)
            : faults.Arrival(random, usual, ref _lastAimedArrival);
    }

    private static long SizeOf(Message message) => message is GuestMessage ? 0 : MessageCodec.EstimateSize(message);

    private LinkFaults FaultsOf(Message message) => Status.Faults.Messages?.Has(message) == false ? LinkFaults.None : Status.Faults;
}
