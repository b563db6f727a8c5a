using System.Text;
using Orleans.Storage;

namespace RaftOrleans.Grains;

/// <summary>The first bytes of a stored state, which name its serializer: where the application has put it, and its class.</summary>
/// <remarks>Stored states depend on these names, so they never change. docs/reference/file-formats.md lists them.</remarks>
internal sealed class StateMark
{
    public const int MaxNameBytes = 1 << 10;

    private const string OfAll = "default";
    private const string OfOptions = "options";
    private const string OfKey = "key";
    private const string OfLibrary = "whole";

    private readonly byte[] _bytes;

    private StateMark(string name)
    {
        string[] parts = name.Split('/', 3);
        (Name, _bytes) = (name, [.. Start, .. Encoding.UTF8.GetBytes(name), 0]);
        IsDefault = parts[0] == OfAll;
        Class = name is OfAll or OfLibrary ? nameof(JsonGrainStorageSerializer) : parts.ElementAtOrDefault(1);
        Key = parts is [OfKey, _, string key] ? key : null;
    }

    /// <summary>The only mark of 0.5.0. It stands for whichever serializer the settings chose at that time.</summary>
    public static StateMark Chosen { get; } = new("chosen");

    /// <summary>The mark of the default format. There is no other instance of this name.</summary>
    public static StateMark Whole { get; } = new(OfLibrary);

    /// <summary>The mark of Orleans' JSON serializer as the application's default.</summary>
    public static StateMark OrleansJson { get; } = new(OfAll);

    public string Name { get; }

    /// <summary>Whether it is the application's serializer for all storages.</summary>
    public bool IsDefault { get; }

    /// <summary>The key of a keyed service; null for any other serializer.</summary>
    public string? Key { get; }

    /// <summary>The name of the serializer's class, without its namespace.</summary>
    public string? Class { get; }

    /// <summary>The key under which an application can register a reader for these states, whatever its class and its other keys.</summary>
    public string ServiceKey => $"raft:{Name}";

    public bool IsChosen => Name == Chosen.Name;

    /// <summary>The first version of the cluster whose programs all read it.</summary>
    public int Version => this == Whole ? ClusterVersions.WholeStates : ClusterVersions.Marks;

    private static ReadOnlySpan<byte> Start => "\0raft:"u8;

    public static StateMark Of(string name) => name == OfLibrary ? Whole : new(name);

    public static StateMark ForDefault(IGrainStorageSerializer serializer) =>
        new(serializer.GetType() == typeof(JsonGrainStorageSerializer) ? OfAll : $"{OfAll}/{serializer.GetType().Name}");

    public static StateMark ForOptions(IGrainStorageSerializer serializer) => new($"{OfOptions}/{serializer.GetType().Name}");

    /// <exception cref="OrleansConfigurationException">A mark cannot hold the key.</exception>
    public static StateMark ForKey(IGrainStorageSerializer serializer, string key) =>
        Parse($"{OfKey}/{serializer.GetType().Name}/{key}") ?? throw new OrleansConfigurationException(
            $"the key of {serializer.GetType().Name} is too long or has control characters, so states cannot name it; choose a plain one");

    /// <returns>Null unless a mark can have this name.</returns>
    public static StateMark? Parse(string name)
    {
        bool isKnown = name.Split('/', 3) is ["chosen" or OfAll or OfLibrary] or [OfAll or OfOptions, not ""] or [OfKey, not "", not ""];
        return isKnown && !name.Any(char.IsControl) && Encoding.UTF8.GetByteCount(name) <= MaxNameBytes ? Of(name) : null;
    }

    /// <returns>No mark for a state that was stored without one.</returns>
    public static (StateMark? Mark, ReadOnlyMemory<byte> Payload) Split(ReadOnlyMemory<byte> stored)
    {
        int length = stored.Span.StartsWith(Start) ? stored.Span[Start.Length..].IndexOf((byte)0) : -1;
        if (length is < 0 or > MaxNameBytes)
        {
            return (null, stored);
        }

        StateMark mark = Of(Encoding.UTF8.GetString(stored.Span.Slice(Start.Length, length)));
        return (mark, stored[(Start.Length + length + 1)..]);
    }

    public ReadOnlySpan<byte> Bytes => _bytes;

    public byte[] AddTo(ReadOnlySpan<byte> payload) => [.. _bytes, .. payload];

    public bool TryRemoveFrom(ReadOnlyMemory<byte> stored, out ReadOnlyMemory<byte> payload)
    {
        bool hasIt = stored.Span.StartsWith(_bytes);
        payload = hasIt ? stored[_bytes.Length..] : default;
        return hasIt;
    }

    public bool Fits(IGrainStorageSerializer? serializer) => serializer is not null && serializer.GetType().Name == Class;
}

/// <summary>A serializer, and the mark of the states that it writes.</summary>
internal sealed record MarkedSerializer(StateMark Mark, IGrainStorageSerializer Serializer);
