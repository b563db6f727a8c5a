namespace RaftOrleans.Core;

/// <summary>Decides what leaves on a link, and when. <see cref="LinkEnd"/> describes the rules.</summary>
internal sealed class LinkSender(int unit)
{
    /// <summary>A light load still measures the round trip so often, so that the shortest one is known when the load rises.</summary>
    private static readonly TimeSpan MeasureEvery = TimeSpan.FromSeconds(1);

    private readonly Dictionary<string, LinkLane> _lanes = new(StringComparer.Ordinal); // those with data that waits or is in flight
    private readonly Queue<LinkLane> _turns = new();
    private readonly List<(LinkItem Item, Load Load)> _ready = []; // leaves with the next frames
    private readonly List<Message> _passing = [];
    private readonly Queue<(long Frame, Load Load)> _flights = new();
    private readonly Queue<(long Frame, long InFlight, TimeSpan SentAt)> _questions = new(); // frames with data that want an answer
    private long _smallInFlight;
    private long _readyBytes;
    private long _unaskedBytes;
    private long _sent;
    private TimeSpan _nextQuestion;

    public LinkWindow Window { get; } = new(unit);

    /// <summary>Bytes of data that have left or are about to, without an acknowledgement.</summary>
    public long InFlight { get; private set; }

    public long WaitingBytes { get; private set; }

    /// <summary>Past this, the longest lane loses its last messages, which their leader sends again. It holds the largest message.</summary>
    public long MaxWaitingBytes => 32_768L * unit;

    public long Acknowledged { get; private set; }

    public bool HasWork => _ready.Count > 0 || (_turns.Count > 0 && HasRoomForTurn);

    /// <summary>The bytes of one turn and of one frame. Several frames share the window, so that it never runs empty.</summary>
    private int Quantum => (int)Math.Clamp(Window.Bytes / 8, unit, 64L * unit);

    /// <summary>Small messages alone may fill the window, and must not starve the lanes.</summary>
    private bool HasRoomForTurn => InFlight + Quantum <= Window.Bytes || InFlight == _smallInFlight;

    public void Send(string name, Message[] messages)
    {
        LinkLane? lane = _lanes.GetValueOrDefault(name);
        Load load = default;
        foreach (Message message in messages)
        {
            bool isRepetition = lane is not null && DropSuperseded(lane, message);
            if (!LinkMessages.IsData(message))
            {
                _passing.Add(lane is { IsEmpty: false } ? LinkMessages.Overtaking(message) : message);
                continue;
            }

            if (isRepetition && message is AppendEntries)
            {
                // A leader that probes sends no other heartbeat.
                _passing.Add(LinkMessages.Overtaking(message));
            }

            lane ??= _lanes[name] = new LinkLane(name);
            int size = MessageCodec.EstimateSize(message);
            if (TryAdmit(lane, size) is { } admitted)
            {
                _passing.Add(message);
                load = new Load(lane, load.Bytes + size, load.SmallBytes + admitted.SmallBytes);
            }
            else
            {
                lane.Add(message, size);
                Queued(lane, size);
            }
        }

        if (_passing.Count > 0)
        {
            Ready(new LinkItem(name, [.. _passing]), load);
            _passing.Clear();
        }

        while (WaitingBytes > MaxWaitingBytes && _turns.Where(static one => one.CanDropLast).MaxBy(static one => one.WaitingBytes) is { } longest)
        {
            DropLast(longest);
        }
    }

    /// <summary>Sends bytes that are no message: a client's call, or its answer. Uploads have lanes of their own, and half of the room.</summary>
    /// <param name="upload">A number other than 0, which arrives with the bytes.</param>
    /// <param name="bytes">One byte or more.</param>
    /// <returns>False if too much waits already.</returns>
    public bool Upload(string name, long upload, ReadOnlyMemory<byte> bytes)
    {
        long room = (MaxWaitingBytes / 2) - bytes.Length;
        if (bytes.Length > unit && WaitingBytes > room && _turns.Where(static one => one.Last is null).Sum(static one => one.WaitingBytes) > Math.Max(room, 0))
        {
            return false;
        }

        LinkLane lane = _lanes.GetValueOrDefault(name) ?? (_lanes[name] = new LinkLane(name));
        if (TryAdmit(lane, bytes.Length) is { } load)
        {
            Ready(new LinkItem(name, null, bytes, 0, bytes.Length, upload), load);
        }
        else
        {
            lane.Add(upload, bytes);
            Queued(lane, bytes.Length);
        }

        return true;
    }

    /// <summary>Whether some bytes of an upload have not left yet.</summary>
    public bool IsWaiting(string name, long upload) => _lanes.GetValueOrDefault(name)?.Holds(upload) == true;

    public void Withdraw(string name, long upload)
    {
        if (_lanes.TryGetValue(name, out LinkLane? lane))
        {
            WaitingBytes -= lane.WaitingBytes;
            lane.Withdraw(upload);
            WaitingBytes += lane.WaitingBytes;
        }
    }

    public void Acknowledge(long received, TimeSpan now)
    {
        Acknowledged = Math.Max(Acknowledged, received);
        while (_flights.TryPeek(out (long Frame, Load Load) flight) && flight.Frame <= received)
        {
            Count(_flights.Dequeue().Load, -1);
            ForgetIfIdle(flight.Load.Lane!);
        }

        while (_questions.TryPeek(out (long Frame, long InFlight, TimeSpan SentAt) question) && question.Frame <= received)
        {
            Window.Measured(question.InFlight, now - _questions.Dequeue().SentAt, now);
        }
    }

    /// <summary>Adds the frames that may leave now.</summary>
    public void TakeFrames(long received, TimeSpan now, List<LinkFrame> frames)
    {
        while (HasRoomForTurn && _turns.TryDequeue(out LinkLane? lane))
        {
            TakeTurn(lane);
        }

        long bytes = 0;
        for (int first = 0, next = 0; next < _ready.Count; next++)
        {
            bytes += _ready[next].Load.Bytes;
            if (bytes >= Quantum || next == _ready.Count - 1)
            {
                frames.Add(Frame(first, next + 1, bytes, received, now));
                (first, bytes) = (next + 1, 0);
            }
        }

        _ready.Clear();
    }

    /// <summary>A frame that only acknowledges, or asks for an acknowledgement.</summary>
    public LinkFrame EmptyFrame(long received, bool wantsAnswer) => new(_sent, received, wantsAnswer, []);

    /// <summary>Counts data as in flight if it needs no turn: it is small, or it fits and no lane waits.</summary>
    private Load? TryAdmit(LinkLane lane, int size)
    {
        bool isSmall = lane.InFlight + size <= unit && _smallInFlight + size <= Math.Max(4L * unit, Window.Bytes / 2);
        if (!lane.IsEmpty || !(isSmall || (_turns.Count == 0 && size <= Window.Bytes / 2 && InFlight + size <= Window.Bytes)))
        {
            return null;
        }

        Load load = new(lane, size, isSmall ? size : 0);
        Count(load, +1);
        return load;
    }

    private LinkFrame Frame(int first, int end, long bytes, long received, TimeSpan now)
    {
        _sent += bytes > 0 ? 1 : 0;
        LinkItem[] items = new LinkItem[end - first];
        for (int i = 0; i < items.Length; i++)
        {
            (items[i], Load load) = _ready[first + i];
            if (load.Bytes > 0)
            {
                _flights.Enqueue((_sent, load));
            }
        }

        // Under a light load the replies of the followers carry the acknowledgements, so the link adds no calls.
        _readyBytes -= bytes;
        _unaskedBytes += bytes;
        bool asks = bytes > 0 && (_unaskedBytes >= Window.Bytes / 4 || _turns.Count > 0 || now >= _nextQuestion);
        if (asks)
        {
            _questions.Enqueue((_sent, InFlight - _readyBytes, now));
            (_unaskedBytes, _nextQuestion) = (0, now + MeasureEvery);
        }

        return new LinkFrame(_sent, received, asks, items);
    }

    private void TakeTurn(LinkLane lane)
    {
        WaitingBytes -= lane.WaitingBytes;

        // What fits into the next turn is not cut.
        for (int left = Quantum; left > 0 && !lane.IsEmpty && (lane.NextSize <= left || lane.NextSize > Quantum);)
        {
            (LinkItem item, int size) = lane.Take(left);
            Count(new Load(lane, size, 0), +1);
            Ready(item, new Load(lane, size, 0));
            left -= size;
        }

        WaitingBytes += lane.WaitingBytes;
        lane.IsQueued = !lane.IsEmpty;
        if (lane.IsQueued)
        {
            _turns.Enqueue(lane);
        }

        ForgetIfIdle(lane);
    }

    /// <returns>Whether the message supersedes data that waits.</returns>
    private bool DropSuperseded(LinkLane lane, Message message)
    {
        bool supersedes = lane.Last is { } last && LinkMessages.Supersedes(message, last);
        while (supersedes && lane.CanDropLast && LinkMessages.Supersedes(message, lane.Last!))
        {
            DropLast(lane);
        }

        return supersedes;
    }

    private void DropLast(LinkLane lane)
    {
        WaitingBytes -= lane.WaitingBytes;
        lane.DropLast();
        WaitingBytes += lane.WaitingBytes;
    }

    private void Queued(LinkLane lane, int size)
    {
        WaitingBytes += size;
        if (!lane.IsQueued)
        {
            lane.IsQueued = true;
            _turns.Enqueue(lane);
        }
    }

    private void Ready(LinkItem item, Load load)
    {
        _ready.Add((item, load));
        _readyBytes += load.Bytes;
    }

    private void Count(Load load, int sign)
    {
        load.Lane!.InFlight += sign * load.Bytes;
        InFlight += sign * load.Bytes;
        _smallInFlight += sign * load.SmallBytes;
    }

    private void ForgetIfIdle(LinkLane lane)
    {
        if (lane is { IsQueued: false, InFlight: 0 })
        {
            _lanes.Remove(lane.Name);
        }
    }

    /// <summary>What an item counts against the window; nothing if it has no data.</summary>
    /// <param name="SmallBytes">The part of the bytes that did not wait for a turn because it is small.</param>
    private readonly record struct Load(LinkLane? Lane, long Bytes, long SmallBytes);
}
