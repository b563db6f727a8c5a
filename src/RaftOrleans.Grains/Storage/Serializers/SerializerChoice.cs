using Microsoft.Extensions.DependencyInjection;
using Orleans.Serialization;
using Orleans.Storage;

namespace RaftOrleans.Grains;

/// <summary>The serializers that an application has given to one storage. It finds the one that a mark names.</summary>
/// <param name="usual">The serializer that the storage has without <see cref="Chosen"/>.</param>
internal sealed class SerializerChoice(string storage, MarkedSerializer usual, IServiceProvider services)
{
    /// <summary>The key in a storage's section that names a keyed serializer.</summary>
    public const string KeySetting = "SerializerKey";

    public string Storage => storage;

    public MarkedSerializer Usual => usual;

    /// <summary>The serializer of the storage's key or named options, which programs before 0.5.0 ignore.</summary>
    public MarkedSerializer? Chosen { get; init; }

    /// <summary>The storage's key, if no serializer has it.</summary>
    public string? MissingKey { get; init; }

    /// <inheritdoc cref="RaftGrainStorageOptions.EarlierSerializerKey"/>
    public string? EarlierKey { get; init; }

    /// <summary>Whether a caller has declared that the silos use <see cref="Usual"/>, wherever they have registered it.</summary>
    public bool StandsForAnyOfItsClass { get; init; }

    /// <summary>Orleans' JSON serializer with the application's settings, also if another one has become the default.</summary>
    public IGrainStorageSerializer OrleansJson => field ??= services.GetService<IGrainStorageSerializer>() as JsonGrainStorageSerializer
        ?? new JsonGrainStorageSerializer(services.GetRequiredService<OrleansJsonSerializer>());

    /// <returns>Null if only the fallback that this library registers for all keys answers.</returns>
    public static IGrainStorageSerializer? FindKeyed(IServiceProvider services, string key) =>
        services.GetKeyedService<IGrainStorageSerializer>(key) is { } found and not RecordSerializer ? found : null;

    public IGrainStorageSerializer? FindKeyed(string key) => FindKeyed(services, key);

    /// <exception cref="OrleansConfigurationException">The application no longer has that serializer.</exception>
    public IGrainStorageSerializer ReaderOf(StateMark mark)
    {
        if ((FindKeyed(mark.ServiceKey) ?? CandidatesFor(mark).FirstOrDefault(mark.Fits)) is { } found)
        {
            return found;
        }

        // Orleans itself has the settings of these two, so an instance of ours reads what the application's has written.
        if (mark is { IsDefault: true, Class: nameof(JsonGrainStorageSerializer) })
        {
            return OrleansJson;
        }

        return mark.Class == nameof(OrleansGrainStorageSerializer)
            ? new OrleansGrainStorageSerializer(services.GetRequiredService<Serializer>())
            : throw Missing(mark);
    }

    private IEnumerable<IGrainStorageSerializer?> CandidatesFor(StateMark mark)
    {
        if (StandsForAnyOfItsClass)
        {
            yield return usual.Serializer;
        }

        if (mark.Key is { } key)
        {
            yield return FindKeyed(key);
        }

        if (mark.IsInOptions)
        {
            yield return Chosen?.Serializer;
            yield return usual.Serializer;
        }

        if (mark.IsInOptions || mark.IsDefault)
        {
            yield return services.GetService<IGrainStorageSerializer>();
        }
    }

    private OrleansConfigurationException Missing(StateMark mark)
    {
        string key = mark.Key is { } own && FindKeyed(own) is null ? own : mark.ServiceKey;
        return new OrleansConfigurationException(
            $"a state in grain storage '{storage}' cannot be read, because the application no longer has the serializer '{mark.Name}'"
            + $" that wrote it; register that serializer with AddKeyedSingleton<{nameof(IGrainStorageSerializer)}>(\"{key}\", ...)");
    }
}
