using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Orleans.Storage;

namespace RaftOrleans.Grains;

/// <summary>Orleans' JSON serializer, with one warning for each stored member that it skips.</summary>
internal sealed partial class WatchedJson(string storage, IGrainStorageSerializer json, LostMembers members, ILogger logger)
    : IGrainStorageSerializer
{
    /// <summary>A dictionary that has become a class could have any number of them.</summary>
    private const int MaxWarnings = 1_000;

    private readonly ILogger _logger = new GuardedLogger(logger);
    private readonly ConcurrentDictionary<(Type, string), bool> _logged = new();

    public BinaryData Serialize<T>(T? input) => json.Serialize(input);

    public T? Deserialize<T>(BinaryData input)
    {
        T? state = json.Deserialize<T>(input);
        foreach ((Type type, string member) in members.FindIn(input.ToMemory().Span, typeof(T)))
        {
            if (!_logged.ContainsKey((type, member)) && _logged.Count < MaxWarnings && _logged.TryAdd((type, member), true))
            {
                LogLost(storage, member, type);
            }
        }

        return state;
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "A state in grain storage '{Storage}' has the member '{Member}', which {Type} lacks,"
        + " so the next write of that state destroys the value. If it still matters, give the class that member again")]
    private partial void LogLost(string storage, string member, Type type);
}
