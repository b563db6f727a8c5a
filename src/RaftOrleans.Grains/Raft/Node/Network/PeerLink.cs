namespace RaftOrleans.Grains;

/// <summary>A node's link to one peer, with the messages to send at the end of the turn.</summary>
/// <param name="send">Sends messages, and does not wait for the answer.</param>
internal sealed class PeerLink(NodeId self, NodeId peer, Action<MessageEnvelope> send)
{
    private const int MaxWaiting = 10_000;

    /// <summary>Bytes that wait in a clogged link, after which messages are lost.</summary>
    private const long MaxWaitingBytes = 64 << 20;

    /// <summary>Bytes of one envelope, but one message always fits: between silos a call that is too large never arrives.</summary>
    private const long MaxEnvelopeBytes = 16 << 20;

    private readonly List<Message> _outgoing = [];

    public FaultyLink Faults { get; } = new(self, peer);

    /// <summary>The messages from the peer that a cut loses.</summary>
    public MessageTypes CutIncoming { get; set; }

    /// <summary>Lets a message wait until the link is released; where too many wait it is lost, as when the buffer of a socket is full.</summary>
    public void Hold(Message message)
    {
        if (Faults.Waiting < MaxWaiting && Faults.WaitingBytes < MaxWaitingBytes)
        {
            Faults.Keep(message);
        }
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
