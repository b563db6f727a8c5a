using System.Buffers;
using System.Text;

namespace RaftOrleans.Lab;

internal enum NetworkQuality
{
    Reliable,

    /// <summary>Loses messages, and delays requests a little.</summary>
    Lossy,

    /// <summary>Lossy, and delays most replies beyond an election timeout.</summary>
    LossyWithLateReplies,
}

/// <summary>Decides the fate of each message in a course test, and counts the traffic. Messages may overtake each other.</summary>
internal sealed class CourseNetwork(DeterministicRandom random, NetworkQuality quality)
{
    private const double LostShare = 0.1;
    private const double LateShare = 2.0 / 3;

    private static readonly TimeSpan MinLatency = TimeSpan.FromMicroseconds(100);
    private static readonly TimeSpan MaxLatency = TimeSpan.FromMilliseconds(1);
    private static readonly TimeSpan MaxRequestDelay = TimeSpan.FromMilliseconds(26);
    private static readonly TimeSpan MinReplyDelay = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan ReplyDelaySpread = TimeSpan.FromSeconds(2);

    private readonly ArrayBufferWriter<byte> _encoded = new();

    public NetworkQuality Quality { get; set; } = quality;

    public long SentRequests { get; private set; }

    public long ArrivedRequests { get; private set; }

    /// <summary>The size of the requests that were sent, and of the replies that arrived.</summary>
    public long Bytes { get; private set; }

    public string Description => Quality switch
    {
        NetworkQuality.Reliable => "delivers every message",
        NetworkQuality.Lossy => "loses one message in ten",
        _ => "loses one message in ten, and delays most replies by up to 2.2 s",
    };

    public void Connect(SimulatedGroup group)
    {
        group.MessageArrived = CountArrival;
        foreach (SimulatedLink link in group.Links)
        {
            link.Carrier = Carry;
        }
    }

    private static bool IsRequest(Message message) =>
        message is RequestVote or AppendEntries or InstallSnapshot or TimeoutNow or ReadIndexRequest or GuestMessage { IsReply: false };

    private TimeSpan? Carry(Message message)
    {
        bool isRequest = IsRequest(message);
        if (isRequest)
        {
            SentRequests++;
            Bytes += SizeOf(message);
        }

        TimeSpan latency = random.NextTime(MinLatency, MaxLatency);
        if (Quality == NetworkQuality.Reliable)
        {
            return latency;
        }

        if (random.Chance(LostShare))
        {
            return null;
        }

        if (isRequest)
        {
            return latency + random.NextTime(TimeSpan.Zero, MaxRequestDelay);
        }

        if (Quality == NetworkQuality.LossyWithLateReplies && random.Chance(LateShare))
        {
            // The cube makes short delays the frequent ones, with a mean of a quarter of the spread.
            double share = random.NextDouble();
            return latency + MinReplyDelay + (ReplyDelaySpread * (share * share * share));
        }

        return latency;
    }

    private void CountArrival(Message message)
    {
        if (IsRequest(message))
        {
            ArrivedRequests++;
        }
        else
        {
            Bytes += SizeOf(message);
        }
    }

    private int SizeOf(Message message)
    {
        if (message is GuestMessage guest)
        {
            return Encoding.UTF8.GetByteCount(guest.Body);
        }

        _encoded.ResetWrittenCount();
        MessageCodec.Encode(message, _encoded);
        return _encoded.WrittenCount;
    }
}
