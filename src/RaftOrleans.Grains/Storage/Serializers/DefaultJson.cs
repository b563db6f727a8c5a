using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Newtonsoft.Json;
using Newtonsoft.Json.Serialization;
using Orleans.Storage;

namespace RaftOrleans.Grains;

/// <summary>Orleans' JSON serializer with the settings that the application has registered, and what follows from them.</summary>
internal sealed partial class DefaultJson(
    string storage, IGrainStorageSerializer serializer, JsonSerializerSettings settings, ILogger logger)
{
    /// <summary>A dictionary that has become a class could have any number of them.</summary>
    private const int MaxWarnings = 1_000;

    private readonly ILogger _logger = new GuardedLogger(logger);
    private readonly ConcurrentDictionary<(Type, string), bool> _logged = new();

    public IGrainStorageSerializer Serializer => serializer;

    public LostMembers Members { get; } = new(settings);

    /// <summary>Whether a state of this class can have that shape. It looks at no instance.</summary>
    public bool MayWrite(Type type, JsonShape shape)
    {
        bool namesObjects = settings.TypeNameHandling.HasFlag(TypeNameHandling.Objects)
            || (settings.PreserveReferencesHandling.HasFlag(PreserveReferencesHandling.Objects) && !type.IsValueType);
        try
        {
            return Members.ContractOf(type) switch
            {
                null or JsonLinqContract => true,
                JsonPrimitiveContract => shape == JsonShape.Scalar,
                JsonArrayContract => shape == JsonShape.Array && !settings.TypeNameHandling.HasFlag(TypeNameHandling.Arrays),
                _ => shape == JsonShape.Object && !namesObjects,
            };
        }
        catch (JsonException)
        {
            // It rejects the class itself, as for two members of one name, so it writes no such state.
            return false;
        }
    }

    /// <summary>Warns once for each stored member that the serializer has skipped.</summary>
    /// <returns>Those of them that the class tells another serializer to store.</returns>
    public string[] CheckMembers(ReadOnlySpan<byte> json, Type declared)
    {
        List<LostMember> lost = FindOrWarn(json, declared);
        foreach ((Type type, string member, _) in lost)
        {
            if (!_logged.ContainsKey((type, member)) && _logged.Count < MaxWarnings && _logged.TryAdd((type, member), true))
            {
                LogLost(storage, member, type);
            }
        }

        return lost.Count == 0 ? [] : [.. lost.Where(static one => one.IsDeclaredAsStored).Select(static one => one.Member)];
    }

    /// <summary>The serializer has read this state, so a search that fails must not fail the read.</summary>
    private List<LostMember> FindOrWarn(ReadOnlySpan<byte> json, Type declared)
    {
        try
        {
            return Members.FindIn(json, declared);
        }
        catch (Exception failure)
        {
            if (_logged.TryAdd((declared, ""), true))
            {
                LogUnchecked(storage, declared, failure.Message);
            }

            return [];
        }
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "Grain storage '{Storage}' cannot check whether {Type} has all stored members:"
        + " {Reason}")]
    private partial void LogUnchecked(string storage, Type type, string reason);

    [LoggerMessage(Level = LogLevel.Warning, Message = "A state in grain storage '{Storage}' has the member '{Member}', which {Type} lacks"
        + " or cannot set, so the next write of that state destroys the value. If it still matters, give the class that"
        + " member with a setter")]
    private partial void LogLost(string storage, string member, Type type);
}
