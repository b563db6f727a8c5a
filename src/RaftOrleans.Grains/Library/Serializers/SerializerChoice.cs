using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Storage;

namespace RaftOrleans.Grains;

/// <summary>The serializers that an application has given to one storage. It finds the one that a mark names.</summary>
/// <param name="usual">The serializer that the storage has without <see cref="Chosen"/>.</param>
internal sealed class SerializerChoice(string storage, MarkedSerializer usual, IServiceProvider services)
{
    /// <summary>The key in a storage's section that names a keyed serializer.</summary>
    public const string KeySetting = "SerializerKey";

    private readonly ConcurrentDictionary<string, IGrainStorageSerializer?> _readers = new(StringComparer.Ordinal);

    public string Storage => storage;

    public MarkedSerializer Usual => usual;

    /// <summary>The serializer of the storage's key or named options, which programs before 0.5.0 ignore.</summary>
    public MarkedSerializer? Chosen { get; init; }

    public MarkedSerializer Writer => Chosen ?? usual;

    /// <summary>Whether the application's default is still the JSON serializer that Orleans has registered.</summary>
    public bool HasOrleansDefault { get; init; }

    /// <summary>Whether the application has left the format of this storage to the library.</summary>
    public bool IsUnchosen => HasOrleansDefault && Writer.Mark.IsDefault;

    /// <summary>That of new states in a cluster of the latest version.</summary>
    public StateMark Mark => IsUnchosen ? StateMark.Whole : Writer.Mark;

    /// <inheritdoc cref="RaftGrainStorageOptions.EarlierSerializerKey"/>
    public string? EarlierKey { get; init; }

    private IGrainStorageSerializer? ForAll => usual.Mark.IsDefault ? usual.Serializer : services.GetService<IGrainStorageSerializer>();

    /// <returns>Null if only the fallback that this library registers for all keys answers.</returns>
    public IGrainStorageSerializer? FindKeyed(string key) => FindKeyed(services, key);

    /// <inheritdoc cref="FindKeyed(string)"/>
    public static IGrainStorageSerializer? FindKeyed(IServiceProvider services, string key) =>
        services.GetKeyedService<IGrainStorageSerializer>(key) is { } found and not RecordSerializer ? found : null;

    /// <returns>Null where the library reads its default format.</returns>
    /// <exception cref="OrleansConfigurationException">The application no longer has that serializer.</exception>
    public IGrainStorageSerializer? ReaderOf(StateMark mark) =>
        _readers.GetOrAdd(mark.Name, static (_, both) => both.Self.FindReader(both.Mark), (Self: this, Mark: mark));

    private IGrainStorageSerializer? FindReader(StateMark mark)
    {
        // No registration takes the states of the present writer from it.
        IGrainStorageSerializer? registered = mark.Name == Mark.Name ? null : FindKeyed(mark.ServiceKey);
        if (mark == StateMark.Whole)
        {
            // A class of the application that has replaced the default may expect to convert these states, as with any other provider.
            return registered is not (null or JsonGrainStorageSerializer) ? registered
                : registered is not null || ForAll is null || OrleansCode.Declares(ForAll.GetType()) ? null
                : throw Missing(mark);
        }

        IGrainStorageSerializer?[] atItsPlace =
        [
            .. ((MarkedSerializer?[])[Chosen, usual]).Where(one => one?.Mark.Name == mark.Name).Select(static one => one!.Serializer),
            mark.Key is { } key ? FindKeyed(key) : mark.IsDefault ? ForAll : null,
        ];
        return registered ?? Array.Find(atItsPlace, mark.Fits) ?? throw Missing(mark);
    }

    private OrleansConfigurationException Missing(StateMark mark)
    {
        string key = mark.Key is { } own && FindKeyed(own) is null ? own : mark.ServiceKey;
        return new OrleansConfigurationException(
            $"states in grain storage '{storage}' cannot be read, because the application no longer has the serializer '{mark.Name}'"
            + $" that wrote them; register it with AddKeyedSingleton<{nameof(IGrainStorageSerializer)}, {mark.Class}>(\"{key}\")"
            + (key == mark.ServiceKey ? "" : $", or under \"{mark.ServiceKey}\" if its class has another name now"));
    }
}
