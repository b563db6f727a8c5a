namespace RaftOrleans.Grains;

/// <summary>A node's link to one peer, with the messages to send at the end of the turn.</summary>
/// <param name="send">Sends messages, and does not wait for the answer.</param>
internal sealed class PeerLink(Action<MessageEnvelope> send)
{
    private const int MaxWaiting = 10_000;

    /// <summary>Bytes that wait in a clogged link, after which messages are lost.</summary>
    private const long MaxWaitingBytes = 64 << 20;

    /// <summary>Bytes of one envelope, but one message always fits: between silos a call that is too large never arrives.</summary>
    private const long MaxEnvelopeBytes = 16 << 20;

    private readonly List<Message> _outgoing = [];
    private readonly List<Message> _waiting = [];
    private long _waitingBytes;

    public LinkFaults Faults { get; set; } = LinkFaults.None;

    public bool IsCut { get; set; }

    public bool IsCutIncoming { get; set; }

    public bool IsClogged { get; private set; }

    /// <summary>When the last message arrives that was not held back: later ones do not overtake it, as on a TCP connection.</summary>
    public TimeSpan LastArrival;

    /// <summary>Rises with each cut: messages under way then are lost.</summary>
    public long Epoch { get; set; }

    /// <summary>Clogs the link, or releases it: then what has waited is put into the next envelope.</summary>
    public void SetClogged(bool isClogged)
    {
        IsClogged = isClogged;
        if (!isClogged)
        {
            _outgoing.AddRange(_waiting);
            Lose();
        }
    }

    /// <summary>Lets a message wait until the link is released; where too many wait it is lost, as when the buffer of a socket is full.</summary>
    public void Hold(Message message)
    {
        if (_waiting.Count < MaxWaiting && _waitingBytes < MaxWaitingBytes)
        {
            _waiting.Add(message);
            _waitingBytes += MessageCodec.EstimateSize(message);
        }
    }

    public void Lose()
    {
        _waiting.Clear();
        _waitingBytes = 0;
    }

    /// <summary>Puts a message into the next envelope.</summary>
    public void Add(Message message) => _outgoing.Add(message);

    /// <summary>Sends the added messages in one call, or several if they are large, and does not wait for the answer.</summary>
    public void Flush()
    {
        if (_outgoing.Count > 0)
        {
            SendOutgoing();
            _outgoing.Clear();
        }
    }

    private void SendOutgoing()
    {
        int first = 0;
        long bytes = 0;
        for (int next = 0; next < _outgoing.Count && _outgoing.Count > 1; next++)
        {
            int size = MessageCodec.EstimateSize(_outgoing[next]);
            if (next > first && bytes + size > MaxEnvelopeBytes)
            {
                Send(_outgoing[first..next]);
                (first, bytes) = (next, 0);
            }

            bytes += size;
        }

        Send(first == 0 ? _outgoing : _outgoing[first..]);
    }

    private void Send(List<Message> messages) => send(new MessageEnvelope(messages is [var single] ? [single] : [.. messages]));
}
