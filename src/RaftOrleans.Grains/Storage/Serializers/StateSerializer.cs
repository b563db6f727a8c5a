using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging;
using Orleans.Serialization;
using Orleans.Storage;

namespace RaftOrleans.Grains;

/// <summary>What a storage knows of its cluster's version.</summary>
/// <param name="Active">Gives the active version.</param>
/// <param name="HasSkippedConventions">Whether the cluster has never had <see cref="ClusterVersions.Conventions"/>.</param>
/// <param name="Ready">Completes when both are known.</param>
internal sealed record StorageVersion(Func<int> Active, Func<bool> HasSkippedConventions, Task Ready);

/// <summary>Writes a state with the mark of its serializer, and reads it with the serializer that its mark names.</summary>
/// <remarks>It returns no bytes that it has not read back, so a write fails while the earlier state is still stored.</remarks>
/// <param name="json">Orleans' JSON serializer, if it is the application's default.</param>
internal sealed partial class StateSerializer(SerializerChoice choice, DefaultJson? json, StorageVersion version, ILogger logger)
    : IGrainStorageSerializer
{
    private readonly ILogger _logger = new GuardedLogger(logger);
    private readonly MarkedSerializer _writer = choice.Chosen ?? choice.Usual;
    private readonly EarlierReaders _earlier = new(choice, json, version.HasSkippedConventions);
    private readonly DroppedValues _dropped = new(choice.Storage, logger);
    private readonly ConcurrentDictionary<string, IGrainStorageSerializer> _readers = new(StringComparer.Ordinal);

    /// <summary>The holders of states that another serializer than the writer has read. Their next write changes the format.</summary>
    private readonly ConditionalWeakTable<object, IGrainStorageSerializer> _replaced = [];
    private readonly ConcurrentDictionary<Type, bool> _unsupported = new();
    private int _hasWarned;

    /// <inheritdoc cref="StorageVersion.Ready"/>
    public Task Ready => version.Ready;

    public BinaryData Serialize<T>(T? input) => Serialize(input, holder: null);

    public T? Deserialize<T>(BinaryData input) => Deserialize<T>(input, holder: null);

    /// <summary>Notes that the stored state of this holder no longer has an earlier format.</summary>
    public void Forget(object holder)
    {
        // Only the lookup takes no lock.
        if (_replaced.TryGetValue(holder, out _))
        {
            _replaced.Remove(holder);
        }
    }

    /// <param name="holder">The object that has read the stored state.</param>
    /// <exception cref="InvalidOperationException">The state could not be read back, or would lose a value.</exception>
    public BinaryData Serialize<T>(T? input, object? holder)
    {
        int active = version.Active();
        (MarkedSerializer writer, BinaryData payload, string? whyNotChosen) = Write(input, active);
        T? copy = ReadBack<T>(writer, payload);
        if (whyNotChosen is not null)
        {
            // A storage may always have had a mistyped key, and must keep running with classes that do not say what they store.
            FieldUse least = choice.MissingKey is null ? FieldUse.Unknown : FieldUse.Stored;
            RequireNone<T>(StateComparison.FindLosses(input, copy, least), whyNotChosen);
            WarnOfDefaultFormat<T>(active, whyNotChosen);
        }
        else if (holder is not null && _replaced.TryGetValue(holder, out IGrainStorageSerializer? replaced))
        {
            RequireNone<T>(FindNewLosses(input, copy, replaced), $"it changes from {replaced.GetType().Name} to '{writer.Mark.Name}'");
        }

        _dropped.Note(input, copy, writer.Mark);

        // No bytes are no state, for every version.
        StateMark? mark = payload.ToMemory().IsEmpty ? null : MarkOf(writer, active);
        return mark is null ? payload : new BinaryData(mark.AddTo(payload));
    }

    /// <exception cref="OrleansConfigurationException">The serializer of the state is missing or unknown.</exception>
    public T? Deserialize<T>(BinaryData input, object? holder)
    {
        (IGrainStorageSerializer reader, ReadOnlyMemory<byte> payload, StateMark? other) = FindReader(input.ToMemory(), typeof(T));
        T? state = reader.Deserialize<T>(payload);
        string[] unset = reader == json?.Serializer ? json.CheckMembers(payload.Span, typeof(T)) : [];
        bool isReplaced = reader != _writer.Serializer;

        // The next write changes the format, after which no build could read a dropped value. A reader for this very mark accepts that.
        if (other is not null && choice.FindKeyed(other.ServiceKey) is null)
        {
            RequireRead<T>(JsonComparison.FindDropped(payload, WriteAgain), other);
        }
        else if (other is null && isReplaced && unset.Length > 0)
        {
            RequireRead<T>([.. JsonComparison.FindDropped(payload, WriteAgain).Intersect(unset)], mark: null);
        }

        if (isReplaced && holder is not null)
        {
            _replaced.AddOrUpdate(holder, reader);
        }

        return state;

        BinaryData WriteAgain() => reader.Serialize(state);
    }

    /// <summary>A value that the earlier serializer has not stored either, such as a cache, is no loss.</summary>
    private static List<string> FindNewLosses<T>(T? state, T? copy, IGrainStorageSerializer replaced)
    {
        List<string> losses = StateComparison.FindLosses(state, copy, FieldUse.Cache);
        if (losses.Count > 0)
        {
            T? earlier = replaced.Deserialize<T>(replaced.Serialize(state));
            losses.RemoveAll(StateComparison.FindLosses(state, earlier, FieldUse.Cache).Contains);
        }

        return losses;
    }

    /// <returns>With the reason, if the usual serializer has stood in for the chosen one.</returns>
    private (MarkedSerializer Writer, BinaryData Payload, string? WhyNotChosen) Write<T>(T? state, int active)
    {
        if (choice.MissingKey is { } key)
        {
            return ByUsual($"no {nameof(IGrainStorageSerializer)} has the {SerializerChoice.KeySetting} '{key}'");
        }

        if (choice.Chosen is null)
        {
            return ByUsual(null);
        }

        if (active < ClusterVersions.Conventions)
        {
            return ByUsual("silos of 0.4.0 could not read the chosen serializer's states until `raft upgrade finish` has run");
        }

        try
        {
            return (choice.Chosen, choice.Chosen.Serializer.Serialize(state), null);
        }
        catch (CodecNotFoundException failure)
        {
            // Such a class has worked as long as the choice was ignored. Any other failure must not change the format.
            return ByUsual($"the chosen serializer cannot write it ({failure.Message})");
        }

        (MarkedSerializer, BinaryData, string?) ByUsual(string? why) => (choice.Usual, choice.Usual.Serializer.Serialize(state), why);
    }

    private T? ReadBack<T>(MarkedSerializer writer, BinaryData payload)
    {
        try
        {
            return payload.ToMemory().IsEmpty ? default : writer.Serializer.Deserialize<T>(payload);
        }
        catch (Exception failure)
        {
            throw new InvalidOperationException(
                $"{typeof(T)} is not written to grain storage '{choice.Storage}', because its serializer '{writer.Mark.Name}'"
                + $" cannot read it back: {failure.Message}",
                failure);
        }
    }

    private void RequireRead<T>(List<string> dropped, StateMark? mark)
    {
        if (dropped.Count == 0)
        {
            return;
        }

        string acceptance = mark is null
            ? ""
            : $", or accept the loss by registering it with AddKeyedSingleton<IGrainStorageSerializer>(\"{mark.ServiceKey}\", ...)";
        throw new OrleansConfigurationException(
            $"a state of an earlier serializer in grain storage '{choice.Storage}' is not read, because {typeof(T)} would lose the value"
            + $" of '{dropped[0]}'; let the serializer '{(mark ?? choice.Usual.Mark).Name}' set that member{acceptance}");
    }

    private void RequireNone<T>(List<string> losses, string cause)
    {
        if (losses.Count > 0)
        {
            throw new InvalidOperationException(
                $"{typeof(T)} is not written to grain storage '{choice.Storage}' and would lose {string.Join(", ", losses)},"
                + $" because {cause};"
                + " give the storage a serializer that stores these members, or mark them [NonSerialized]");
        }
    }

    /// <summary>Programs of 0.5.0 know one mark, and earlier ones none.</summary>
    private StateMark? MarkOf(MarkedSerializer writer, int active)
    {
        if (active >= ClusterVersions.Marks)
        {
            return writer.Mark;
        }

        return writer == choice.Chosen ? StateMark.Chosen : null;
    }

    /// <returns>With the state's mark, if that names another serializer than the writer's does.</returns>
    private (IGrainStorageSerializer Reader, ReadOnlyMemory<byte> Payload, StateMark? Other) FindReader(
        ReadOnlyMemory<byte> stored, Type type)
    {
        if (_writer.Mark.TryRemoveFrom(stored, out ReadOnlyMemory<byte> own))
        {
            return (_writer.Serializer, own, null);
        }

        (StateMark? mark, ReadOnlyMemory<byte> payload) = StateMark.Split(stored);
        IGrainStorageSerializer reader = mark switch
        {
            null => _earlier.ForUnmarked(payload.Span, type),
            { IsChosen: true } => _earlier.ForChosenMark(payload.Span),
            _ => _readers.GetOrAdd(mark.Name, _ => choice.ReaderOf(mark)),
        };

        // A client names the silos' serializer by its class alone.
        bool isOwn = mark is null or { IsChosen: true }
            || (reader == _writer.Serializer && (mark.IsInOptions || choice.StandsForAnyOfItsClass));
        return (reader, payload, isOwn ? null : mark);
    }

    /// <summary>The start has warned of a missing key.</summary>
    private void WarnOfDefaultFormat<T>(int active, string reason)
    {
        if (choice.Chosen is null)
        {
            return;
        }

        if (active >= ClusterVersions.Conventions)
        {
            if (_unsupported.TryAdd(typeof(T), true))
            {
                LogUnsupported(choice.Storage, typeof(T), reason);
            }
        }
        else if (Interlocked.Exchange(ref _hasWarned, 1) == 0)
        {
            LogWaits(choice.Storage, ClusterVersions.Conventions);
        }
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "Grain storage '{Storage}' does not use the serializer of its SerializerKey or named"
        + " options yet, because silos of 0.4.0 could not read those states. It will from version {Version} of the cluster:"
        + " upgrade all silos, and run `raft upgrade finish`")]
    private partial void LogWaits(string storage, int version);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Grain storage '{Storage}' writes {Type} with the default serializer,"
        + " because {Reason}")]
    private partial void LogUnsupported(string storage, Type type, string reason);
}
