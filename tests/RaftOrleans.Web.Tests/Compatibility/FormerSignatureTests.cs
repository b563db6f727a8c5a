using RaftOrleans.Consensus;
using RaftOrleans.Web.Dashboard;

namespace RaftOrleans.Web.Tests;

/// <summary>Reflection calls what compiled programs call; the compiler would choose the current overloads.</summary>
public class FormerSignatureTests
{
    [Fact]
    public void Messages_about_snapshots_take_sizes_as_int()
    {
        (NodeId from, NodeId to, LogPosition last) = (NodeId.Of(1), NodeId.Of(2), new LogPosition(7, 3));

        InstallSnapshot piece = Create<InstallSnapshot>(from, to, 3L, last, Membership.Of([from, to]), 4L, 100, 5u, 60, new ReadOnlyMemory<byte>([1]), 9L);
        InstallSnapshotReply reply = Create<InstallSnapshotReply>(to, from, 3L, last, 61, true, 9L);

        Assert.Equal((4, 100, 60, 9), (piece.MembershipIndex, piece.TotalBytes, piece.Offset, piece.Round));
        Assert.Equal((61, true, 9), (reply.ReceivedBytes, reply.IsInstalled, reply.Round));
    }

    [Fact]
    public void A_ring_is_laid_out_without_a_dropped_node()
    {
        IReadOnlyList<IReadOnlyList<NodeId>> sides = [[.. Enumerable.Range(1, 20).Select(number => NodeId.Of(number))]];

        RingLayout layout = (RingLayout)typeof(RingLayout).GetConstructor([typeof(IReadOnlyList<IReadOnlyList<NodeId>>)])!.Invoke([sides]);

        Assert.Equal(new RingLayout(sides).NodeRadius, layout.NodeRadius);
    }

    [Fact]
    [Obsolete("The subject is obsolete.")]
    public void A_lesson_travels_nine_tenths_of_the_way()
    {
        (double speed, TimeSpan time) = LessonPace.ToTravel(TimeSpan.FromSeconds(9));

        Assert.Equal((5, TimeSpan.FromSeconds(1.62)), (speed, time));
    }

    private static T Create<T>(params object[] arguments) => (T)typeof(T).GetConstructors()
        .Single(constructor => constructor.GetParameters().Select(static parameter => parameter.ParameterType).SequenceEqual(Type.GetTypeArray(arguments)))
        .Invoke(arguments);
}
