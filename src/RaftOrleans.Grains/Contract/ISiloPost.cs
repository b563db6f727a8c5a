using Orleans.Concurrency;
using Orleans.Services;

namespace RaftOrleans.Grains;

/// <summary>What one silo says to another for all its nodes together. Each silo has one, and it is in no grain directory.</summary>
[Alias("RaftOrleans.ISiloPost")]
internal interface ISiloPost : IGrainService
{
    /// <summary>A sign of life.</summary>
    /// <param name="hearsReceiver">Whether the sender gets the receiver's signs of life.</param>
    /// <param name="slowdown">See <see cref="SiloLoad"/>.</param>
    /// <param name="takesFrames">Whether the sender knows <see cref="Carry"/>. Earlier versions leave this out, which reads as false.</param>
    [OneWay]
    [Alias("Beat")]
    Task Beat(SiloAddress sender, bool hearsReceiver, int slowdown, bool takesFrames);

    /// <summary>A <see cref="LinkFrame"/>.</summary>
    [OneWay]
    [Alias("Carry")]
    Task Carry(SiloAddress sender, long number, long received, bool wantsAnswer, [Immutable] FrameItem[] items);

    /// <summary>Messages without flow control, for a silo that is not known to take frames.</summary>
    [OneWay]
    [Alias("Deliver")]
    Task Deliver([Immutable] Parcel[] parcels);

    /// <summary>Tells a node that a peer has stopped. Unlike a call to the node, this does not activate it.</summary>
    [OneWay]
    [Alias("TakeLeave")]
    Task TakeLeave(string node, Greeting farewell);

    [Alias("CountLeaders")]
    Task<(int All, int Asleep)> CountLeaders();
}

/// <param name="Node">The key of the receiver's grain.</param>
[GenerateSerializer]
[Immutable]
[Alias("RaftOrleans.Parcel")]
internal readonly record struct Parcel([property: Id(0)] string Node, [property: Id(1)] MessageEnvelope Envelope);

/// <summary>A <see cref="LinkItem"/>. The lane of messages is the key of the receiver's grain.</summary>
[GenerateSerializer]
[Immutable]
[Alias("RaftOrleans.FrameItem")]
internal readonly record struct FrameItem(
    [property: Id(0)] string Lane,
    [property: Id(1)] MessageEnvelope? Envelope,
    [property: Id(2)] ReadOnlyMemory<byte> Bytes,
    [property: Id(3)] int Offset,
    [property: Id(4)] int Total,
    [property: Id(5)] long Upload)
{
    public static FrameItem Of(LinkItem item) =>
        new(item.Lane, item.Messages is { } messages ? new MessageEnvelope(messages) : null, item.Bytes, item.Offset, item.Total, item.Upload);

    public LinkItem ToItem() => new(Lane, Envelope?.Messages, Bytes, Offset, Total, Upload);
}

/// <summary>Where a node is, and whether its process runs. It tells its peers after each change.</summary>
/// <param name="Server">The number of the node.</param>
/// <param name="Stamp">Rises with each change on this silo, because greetings may overtake each other.</param>
[GenerateSerializer]
[Immutable]
[Alias("RaftOrleans.Greeting")]
internal sealed record Greeting(
    [property: Id(0)] int Server, [property: Id(1)] SiloAddress Silo, [property: Id(2)] long Stamp, [property: Id(3)] bool IsRunning);
