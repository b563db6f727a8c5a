using System.Buffers;
using Orleans.Concurrency;
using Orleans.Serialization.Cloning;
using Orleans.Services;

namespace RaftOrleans.Grains;

/// <summary>What one silo says to another for all its nodes together. Each silo has one, and it is in no grain directory.</summary>
/// <remarks>Beats and frames take a <see cref="DirectConnection"/> instead while there is one.</remarks>
[Alias("RaftOrleans.ISiloPost")]
internal interface ISiloPost : IGrainService
{
    /// <summary>A sign of life.</summary>
    /// <param name="hearsReceiver">Whether the sender gets the receiver's signs of life.</param>
    /// <param name="slowdown">See <see cref="SiloLoad"/>.</param>
    [OneWay]
    [Alias("Beat")]
    Task Beat(SiloAddress sender, bool hearsReceiver, int slowdown);

    [OneWay]
    [Alias("Carry")]
    Task Carry(SiloAddress sender, [Immutable] LinkFrame frame);

    /// <summary>Tells a node that a peer has stopped. Unlike a call to the node, this does not activate it.</summary>
    [OneWay]
    [Alias("TakeLeave")]
    Task TakeLeave(string node, Greeting farewell);

    [Alias("CountLeaders")]
    Task<(int All, int Asleep)> CountLeaders();

    [Alias("Report")]
    Task<SiloReport> Report();

    [Alias("GetTraits")]
    Task<SiloTraits> GetTraits();

    /// <summary>Asks a witness for <see cref="ClosedPorts"/>.</summary>
    [Alias("SeesClosedPort")]
    Task<bool> SeesClosedPort(SiloAddress silent);

    /// <summary>An operator has marked a silo, or taken a mark back.</summary>
    [Alias("ForgetMarks")]
    Task ForgetMarks();

    /// <summary>Ends a former member and deletes its disk, unless a later incarnation has taken its place.</summary>
    [Alias("DropNode")]
    Task DropNode(string group, NodeId node);

    /// <summary>The same, but the disk stays. A silo of an earlier version fails the call.</summary>
    [Alias("RetireNode")]
    Task RetireNode(string group, NodeId node);

    /// <summary>Compares a <see cref="CopyMark"/> with the log of a leader.</summary>
    /// <returns>A <see cref="Cover"/>; null if the node cannot compare it yet.</returns>
    [Alias("Covers")]
    Task<int?> Covers(string node, long life, long index, long term, long? fingerprint);

    /// <summary>Carries out a repair of the founding group whose target is this silo.</summary>
    [ResponseTimeout(LongTimeout.Text)]
    [Alias("RepairSeat")]
    Task RepairSeat(NodeRepair repair);

    /// <summary>With the following calls, this reaches the nodes of a silo that is shutting down. They take the key of a grain.</summary>
    /// <returns>Null if no node of the group runs on the silo.</returns>
    [Alias("FindNodes")]
    Task<HostedNodes?> FindNodes(string group);

    [Alias("Propose")]
    Task<ProposalReplies> Propose(string node, ProposalBatch batch);

    /// <param name="read">See <see cref="CallCodec"/>.</param>
    [Alias("Read")]
    Task<ReadReply> Read(string node, [Immutable] ReadOnlyMemory<byte> read);

    [Alias("Request")]
    Task<ProposalReply> Request(string node, LeaderRequest request);

    [Alias("Probe")]
    Task<ProbeReply?> Probe(string node);
}

/// <summary>The numbers of a group's nodes on one silo, and the shape of the group.</summary>
[GenerateSerializer]
[Immutable]
[Alias("RaftOrleans.HostedNodes")]
internal sealed record HostedNodes(
    [property: Id(0)] int[] Numbers, [property: Id(1)] int Nodes, [property: Id(2)] int MaxCommandBytes, [property: Id(3)] int[] Vacant)
{
    public GroupShape ToShape() => new(Nodes, MaxCommandBytes) { Vacant = Vacant };
}

[RegisterSerializer]
internal sealed class FrameCodec : BlockCodec<LinkFrame>
{
    protected override ReadOnlyMemory<byte> Encode(LinkFrame value)
    {
        ArrayBufferWriter<byte> buffer = new(LinkFrameCodec.EstimateSize(value));
        LinkFrameCodec.Encode(value, buffer);
        return buffer.WrittenMemory;
    }

    protected override LinkFrame Decode(byte[] bytes) => LinkFrameCodec.Decode(bytes);
}

[RegisterCopier]
internal sealed class FrameCopier : ShallowCopier<LinkFrame>;

/// <summary>Where a node is, and whether its process runs. It tells its peers after each change.</summary>
/// <param name="Server">The number of the node.</param>
/// <param name="Stamp">Rises with each change on this silo, because greetings may overtake each other.</param>
[GenerateSerializer]
[Immutable]
[Alias("RaftOrleans.Greeting")]
internal sealed record Greeting(
    [property: Id(0)] int Server, [property: Id(1)] SiloAddress Silo, [property: Id(2)] long Stamp, [property: Id(3)] bool IsRunning)
{
    /// <summary>That of the member; null from an earlier version.</summary>
    [Id(4)]
    public int? Incarnation { get; init; }
}
