using static RaftOrleans.Consensus.Tests.Node.Ids;

namespace RaftOrleans.Consensus.Tests.Node;

/// <summary>A leader does not flood a follower that cannot write or does not answer, and serves it again when it recovers.</summary>
public class RetriesTests
{
    private const int Megabyte = 1 << 20;
    private const int HeartbeatsInAMinute = 1_200;

    private readonly NodeUnderTest _leader = Given.Leader(options: Given.Options with { CheckQuorum = false, SnapshotTrailing = 0 });
    private readonly NodeUnderTest _follower =
        new(N3, First(3), Given.Options, new PersistentState(new HardState(2, NodeId.None), Entries.Of(2)), seed: 1, TimeSpan.Zero);

    private long _sentBytes;

    [Theory]
    [InlineData(1, false)]
    [InlineData(32, false)]
    [InlineData(1, true)]
    [InlineData(32, true)]
    public void A_follower_that_does_not_answer_is_probed_without_data(int entries, bool needsSnapshot)
    {
        Write(entries, needsSnapshot);
        for (int beat = 0; beat < 100; beat++)
        {
            _leader.ElapseToDeadline();
        }

        Assert.InRange(_leader.Sent.Where(static message => message.To == N3).Sum(DataOf), 0, Retries.FreeBytes);
        _leader.Forget();
        Run(heartbeats: 1);
        Assert.Equal(_leader.Core.Log.LastIndex, MatchIndex);
    }

    [Theory]
    [Tier(Tier.Gate)]
    [InlineData(false, 8)]
    [InlineData(true, 30)]
    public void A_follower_with_a_full_disk_gets_little_and_catches_up_when_it_has_room(bool needsSnapshot, int maxMegabytes)
    {
        Write(entries: 35, needsSnapshot);
        _follower.HasSlowDisk = true;
        Run(HeartbeatsInAMinute);
        Assert.InRange(_sentBytes, 2 * Megabyte, maxMegabytes * Megabyte);
        Assert.InRange(MatchIndex, 0, 1);

        _follower.HasSlowDisk = false;
        Run(heartbeats: 150);
        Assert.Equal(_leader.Core.Log.LastIndex, MatchIndex);
    }

    [Fact]
    public void A_piece_that_takes_several_heartbeats_to_arrive_is_sent_once()
    {
        Write(entries: 35, needsSnapshot: true);
        Queue<Message> link = new();
        for (int beat = 0; MatchIndex < _leader.Core.Log.LastIndex; beat++)
        {
            Assert.True(beat < 1_000);
            _leader.ElapseToDeadline();
            foreach (InstallSnapshot piece in _leader.SentTo<InstallSnapshot>(N3).Where(piece => link.Count < 2 || !piece.Data.IsEmpty))
            {
                link.Enqueue(piece);
            }

            _leader.Forget();
            if (beat % 2 == 1)
            {
                Deliver(link.Dequeue());
            }
        }

        Assert.Equal(_leader.Core.Snapshot!.Length, _sentBytes);
    }

    private long MatchIndex => _leader.Core.Followers.Single(static follower => follower.Id == N3).MatchIndex;

    private static long DataOf(Message message) => message switch
    {
        AppendEntries append => append.Entries.ToArray().Sum(static entry => entry.Command.Length),
        InstallSnapshot piece => piece.Data.Length,
        _ => 0,
    };

    private void Write(int entries, bool needsSnapshot)
    {
        for (int i = 0; i < entries; i++)
        {
            _leader.Propose(new string('x', 60_000));
        }

        _leader.Acknowledge(N2, _leader.Core.Log.LastIndex);
        _leader.Forget();
        if (needsSnapshot)
        {
            _leader.TakeSnapshot();
        }
    }

    private void Run(int heartbeats)
    {
        for (int beat = 0; beat < heartbeats; beat++)
        {
            _leader.ElapseToDeadline();
            while (_leader.SentTo<Message>(N3) is [_, ..] messages)
            {
                _leader.Forget();
                Array.ForEach(messages, Deliver);
            }
        }
    }

    /// <summary>A write that the disk does not complete ends the follower's process, as a full disk does.</summary>
    private void Deliver(Message message)
    {
        _sentBytes += DataOf(message);
        _follower.Receive(message);
        _follower.Sent.ForEach(reply => _leader.Receive(reply));
        _follower.Forget();
        if (_follower.Disk.UnderWay.Count > 0)
        {
            _follower.Restart();
        }
    }
}
