using System.Collections.Concurrent;
using System.Numerics;
using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging;

namespace RaftOrleans.Grains;

/// <summary>Warns once for each member whose value the application's own choice of serializer does not store.</summary>
/// <remarks>Any provider drops such a value, and it may be a cache, so the write goes ahead.</remarks>
internal sealed partial class DroppedValues(string storage, ILogger logger)
{
    private readonly ILogger _logger = new GuardedLogger(logger);
    private readonly ConcurrentDictionary<Type, StrongBox<long>> _writes = new();
    private readonly ConcurrentDictionary<string, bool> _logged = new(StringComparer.Ordinal);

    /// <summary>
    /// A comparison costs more than the write's serialization, so only the writes 1, 2, 4, 8 and so on of a class get one.
    /// </summary>
    public void Note<T>(T? state, T? copy, StateMark writer)
    {
        if (!BitOperations.IsPow2(Interlocked.Increment(ref _writes.GetOrAdd(typeof(T), static _ => new()).Value)))
        {
            return;
        }

        try
        {
            foreach (string member in StateComparison.FindLosses(state, copy, FieldUse.Unknown).Where(one => _logged.TryAdd(one, true)))
            {
                LogDropped(storage, member, typeof(T), writer.Name);
            }
        }
        catch (Exception failure)
        {
            // The application's own collections and keys run in the comparison. That must not fail a write which is readable.
            if (_logged.TryAdd($"{typeof(T)}", true))
            {
                LogUncompared(storage, typeof(T), failure);
            }
        }
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "Grain storage '{Storage}' does not keep {Member} in a state of {Type}:"
        + " its serializer '{Serializer}' reads another value back. Choose one that stores the member, or mark it [NonSerialized]")]
    private partial void LogDropped(string storage, string member, Type type, string serializer);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Grain storage '{Storage}' cannot check whether its serializer keeps all of {Type}")]
    private partial void LogUncompared(string storage, Type type, Exception failure);
}
