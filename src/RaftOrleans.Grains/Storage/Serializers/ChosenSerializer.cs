using System.Collections.Concurrent;
using System.Text.Json;
using Microsoft.Extensions.Logging;
using Orleans.Serialization;
using Orleans.Serialization.Serializers;
using Orleans.Storage;

namespace RaftOrleans.Grains;

/// <summary>Writes states with the serializer that a storage's settings choose, and still reads those of the earlier one.</summary>
/// <remarks>
/// Programs before <see cref="ClusterVersions.Conventions"/> ignore the choice, and their states do not name a serializer. So bytes that
/// the earlier serializer could have written belong to it, and the chosen one's get a mark if they look like that. Other bytes stay
/// as any provider would store them.
/// </remarks>
internal sealed partial class ChosenSerializer(
    string storage, IGrainStorageSerializer chosen, IGrainStorageSerializer earlier, IActivatorProvider activators, ILogger logger)
    : IGrainStorageSerializer
{
    private readonly ILogger _logger = new GuardedLogger(logger);
    private readonly ConcurrentDictionary<Type, bool> _hasMetadata = new();
    private readonly ConcurrentDictionary<Type, bool> _unsupported = new();
    private int _hasWarned;

    /// <summary>Whether the earlier serializer is Orleans' JSON serializer. Any other could have written any bytes.</summary>
    public required bool EarlierWritesJson { get; init; }

    /// <summary>Gives the active version of the cluster.</summary>
    public required Func<int> Version { get; init; }

    /// <summary>Completes when <see cref="Version"/> is known.</summary>
    public Task Ready { get; init; } = Task.CompletedTask;

    private static ReadOnlySpan<byte> Mark => "\0raft:chosen\0"u8;

    /// <summary>A storage that gets the same serializer in another way must read marked states too.</summary>
    public static ReadOnlyMemory<byte> WithoutMark(ReadOnlyMemory<byte> bytes) =>
        bytes.Span.StartsWith(Mark) ? bytes[Mark.Length..] : bytes;

    public BinaryData Serialize<T>(T? input)
    {
        if (Version() < ClusterVersions.Conventions)
        {
            if (Interlocked.Exchange(ref _hasWarned, 1) == 0)
            {
                LogWaits(storage, ClusterVersions.Conventions);
            }

            return earlier.Serialize(input);
        }

        try
        {
            BinaryData data = chosen.Serialize(input);
            return MayBeEarlier<T>(data.ToMemory().Span) ? new BinaryData((byte[])[.. Mark, .. data.ToMemory().Span]) : data;
        }
        catch (CodecNotFoundException failure)
        {
            // Such a class has worked as long as the choice was ignored.
            if (_unsupported.TryAdd(typeof(T), true))
            {
                LogUnsupported(storage, typeof(T), failure.Message);
            }

            return earlier.Serialize(input);
        }
    }

    public T? Deserialize<T>(BinaryData input)
    {
        ReadOnlyMemory<byte> bytes = input.ToMemory();
        return !bytes.Span.StartsWith(Mark) && MayBeEarlier<T>(bytes.Span)
            ? earlier.Deserialize<T>(input)
            : chosen.Deserialize<T>(WithoutMark(bytes));
    }

    /// <summary>Orleans' JSON begins with <c>$id</c> or <c>$type</c>, unless settings or converters prevent that.</summary>
    private static bool BeginsWithMetadata(ReadOnlySpan<byte> json)
    {
        Utf8JsonReader reader = new(json);
        return reader.Read() && reader.TokenType == JsonTokenType.StartObject
            && reader.Read() && reader.TokenType == JsonTokenType.PropertyName && reader.ValueSpan.StartsWith("$"u8);
    }

    private bool MayBeEarlier<T>(ReadOnlySpan<byte> bytes)
    {
        if (!EarlierWritesJson)
        {
            return true;
        }

        try
        {
            return BeginsWithMetadata(bytes) || bytes.SequenceEqual("null"u8)
                || !_hasMetadata.GetOrAdd(typeof(T), static (_, self) => self.EarlierWritesMetadata<T>(), this);
        }
        catch (JsonException)
        {
            return false;
        }
    }

    private bool EarlierWritesMetadata<T>()
    {
        try
        {
            return BeginsWithMetadata(earlier.Serialize(activators.GetActivator<T>().Create()).ToMemory().Span);
        }
        catch (Exception)
        {
            // The application's code may reject a new instance.
            return false;
        }
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "Grain storage '{Storage}' does not use the serializer of its SerializerKey or named"
        + " options yet, because silos of 0.4.0 could not read those states. It will from version {Version} of the cluster:"
        + " upgrade all silos, and run `raft upgrade finish`")]
    private partial void LogWaits(string storage, int version);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Grain storage '{Storage}' writes {Type} with the default serializer, because the"
        + " one of its SerializerKey or named options cannot: {Reason}")]
    private partial void LogUnsupported(string storage, Type type, string reason);
}
