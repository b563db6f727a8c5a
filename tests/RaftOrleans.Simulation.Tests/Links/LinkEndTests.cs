using RaftOrleans.Consensus;
using static RaftOrleans.Simulation.Tests.TestLink;

namespace RaftOrleans.Simulation.Tests;

/// <summary>The flow control between two silos.</summary>
[Tier(Tier.Gate)]
public class LinkEndTests
{
    private const int Megabyte = 1 << 20;

    private readonly TestLink _link = new();

    [Theory]
    [InlineData(1, 0.2, 2)]
    [InlineData(24, 0.2, 16)]
    [InlineData(24, 40, 32)]
    [InlineData(1_000, 0.2, 32)]
    [InlineData(10_000, 0.05, 64)]
    public void A_link_runs_at_its_rate_and_queues_little(int megabits, double latencyMs, int megabytes)
    {
        TestLink link = new() { BytesPerSecond = megabits * 125_000L, Latency = Ms(latencyMs) };
        link.SendEntries("bulk", megabytes * 16, Megabyte / 16);
        link.Drain();
        Assert.Equal(megabytes * 16, link.Appends.Count());
        Assert.InRange(megabytes * Megabyte / link.Arrived[^1].At.TotalSeconds / link.BytesPerSecond, 0.9, 1);

        // The smallest window takes 130 ms at 1 Mbit/s.
        Assert.InRange(link.LongestQueue, TimeSpan.Zero, Ms(megabits == 1 ? 170 : 30 + latencyMs));
    }

    [Fact]
    public void The_window_follows_a_link_that_becomes_slower_and_faster()
    {
        _link.SendEntries("bulk", count: 400, bytes: Megabyte / 16);
        _link.Run(Ms(1_000));
        _link.BytesPerSecond /= 3;
        _link.Run(Ms(1_000));
        _link.LongestQueue = TimeSpan.Zero;
        _link.Run(Ms(1_000));
        Assert.InRange(_link.LongestQueue, TimeSpan.Zero, Ms(45));

        _link.BytesPerSecond *= 100;
        _link.Run(Ms(300));
        Assert.Equal(400, _link.Appends.Count());
    }

    [Fact]
    [Tier(Tier.Gate)]
    public void Heartbeats_votes_and_small_entries_of_other_groups_overtake_the_largest_command()
    {
        byte[] command = new byte[16 * Megabyte];
        new Random(1).NextBytes(command);
        _link.Send("bulk", Append(7, command));
        _link.Run(Ms(1_000));
        _link.Send("bulk", Append(8));
        _link.Send("election", new RequestVoteReply(NodeId.Of(1), NodeId.Of(2), 2, isPreVote: false, isGranted: true));
        _link.Send("lease", Append(3, new byte[100]), Append(4));
        _link.Run(Ms(30));

        Assert.Equal(["bulk", "election", "lease"], _link.Arrived.Select(static one => one.Item.Lane));

        // The heartbeat that overtook names no entry that the follower lacks; the other one still reveals a loss.
        Assert.Equal([0, 3, 4], _link.Appends.Select(static append => append.Previous.Index));
        _link.Drain();
        Assert.True(_link.Appends.Last().Entries.Span[0].Command.Span.SequenceEqual(command));
    }

    [Fact]
    public void Groups_and_uploads_get_equal_shares_whatever_the_size_of_their_messages()
    {
        _link.SendEntries("large", count: 4, bytes: Megabyte);
        _link.SendEntries("small", count: 1_000, bytes: 2_000);
        Assert.True(_link.Near.Sender.Upload("calls", upload: 5, new byte[2_000_000]));
        _link.Drain();

        TimeSpan upload = _link.Arrived.Single(static one => one.Item is { Upload: 5, Bytes.Length: 2_000_000 }).At;
        Assert.InRange(_link.Arrived.Last(static one => one.Item.Lane == "small").At / upload, 0.8, 1.25);
        Assert.InRange(_link.Arrived.Where(static one => one.Item.Lane == "large").ElementAt(1).At / upload, 0.8, 1.25);
    }

    [Fact]
    public void Small_entries_of_many_groups_do_not_fill_the_link()
    {
        for (int group = 0; group < 1_000; group++)
        {
            _link.SendEntries($"{group}", count: 1, bytes: 3_000);
        }

        _link.Drain();
        Assert.Equal(1_000, _link.Appends.Count());
        Assert.InRange(_link.LongestQueue, TimeSpan.Zero, Ms(30));
    }

    [Fact]
    public void A_light_load_needs_few_acknowledgements_of_its_own()
    {
        for (int entry = 0; entry < 100; entry++)
        {
            _link.Send("group", Append(entry, new byte[100]));
            _link.Run(Ms(1));
            Assert.Equal(entry + 1, _link.Appends.Count());
        }

        Assert.InRange(_link.FramesBack, 1, 10);
    }

    [Fact]
    public void What_waits_for_a_silent_silo_is_bounded_and_the_longest_lane_loses()
    {
        LinkSender sender = _link.Near.Sender;
        _link.Disturb = static _ => null;
        _link.SendEntries("greedy", count: 300, bytes: Megabyte);
        _link.SendEntries("modest", count: 2, bytes: Megabyte);
        byte[] call = new byte[Megabyte];
        Assert.Equal(64, Enumerable.Range(1, 100).Count(upload => sender.Upload("calls", upload, call)));
        _link.Send("modest", Append(2, call));
        _link.Run(Ms(10_000));
        Assert.InRange(sender.WaitingBytes, sender.MaxWaitingBytes / 2, sender.MaxWaitingBytes);
        Assert.InRange(sender.InFlight, 1, 4 * LinkEnd.DefaultUnit);

        _link.Disturb = static _ => TimeSpan.Zero;
        _link.Run(Ms(5_000));
        Assert.Equal(3, _link.Arrived.Count(static one => one.Item.Lane == "modest"));
    }

    [Theory]
    [InlineData(1, 0)]
    [InlineData(2, 50)]
    public void Entries_that_wait_are_dropped_when_their_leader_goes_back_or_is_deposed(long term, long previous)
    {
        _link.SendEntries("group", count: 50, bytes: 100_000);
        _link.Send("group", Append(previous, term: term));
        _link.Drain();

        // The first one had begun to leave.
        Assert.Single(_link.Appends, static append => append.Entries.Length > 0);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(0.02)]
    public void Data_keeps_its_order_and_content_when_frames_are_reordered_or_lost(double loss)
    {
        DeterministicRandom random = new(1);
        _link.Disturb = _ => random.Chance(loss) ? null : random.NextTime(TimeSpan.Zero, Ms(10));
        byte[][] commands = [.. Enumerable.Range(0, 200).Select(entry => Enumerable.Repeat((byte)entry, entry % 2 == 0 ? 30_000 : 50).ToArray())];
        for (int entry = 0; entry < commands.Length; entry++)
        {
            _link.Send("group", Append(entry, commands[entry]), Append(entry + 1));
            _link.Run(Ms(8));
        }

        _link.Drain();
        long next = 0;
        foreach (AppendEntries append in _link.Appends)
        {
            Assert.True(loss > 0 || append.Previous.Index <= next, $"a follower would reject {append} before entry {next}");
            if (append.Entries.Length > 0)
            {
                Assert.True(append.Previous.Index >= next && append.Entries.Span[0].Command.Span.SequenceEqual(commands[append.Previous.Index]));
                next = append.Previous.Index + 1;
            }
        }

        Assert.InRange(_link.Appends.Count(static append => append.Entries.Length > 0), loss > 0 ? 150 : 200, loss > 0 ? 199 : 200);
    }

    private static TimeSpan Ms(double milliseconds) => TimeSpan.FromMilliseconds(milliseconds);
}
