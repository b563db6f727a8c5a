using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orleans.Serialization;
using Orleans.Storage;

namespace RaftOrleans.Grains;

/// <summary>Finds the serializers of a grain storage in the places where Orleans' own storages look.</summary>
internal static class StorageSerializers
{
    /// <param name="options">Those of the call that has added the storage.</param>
    public static StateSerializer Open(IServiceProvider services, string storage, RaftGrainStorageOptions options)
    {
        VersionGate gate = services.GetRequiredService<SiloGate>().Gate;
        Task ready = gate.Active > 0 ? Task.CompletedTask : services.GetRequiredService<StartStages>().Admitted.Task;
        return Open(services, storage, options, new StorageVersion(() => gate.Active, () => gate.HasSkippedConventions, ready));
    }

    /// <inheritdoc cref="Open(IServiceProvider, string, RaftGrainStorageOptions)"/>
    public static StateSerializer Open(IServiceProvider services, string storage, RaftGrainStorageOptions options, StorageVersion version)
    {
        IGrainStorageSerializer forAll = services.GetRequiredService<IGrainStorageSerializer>();
        MarkedSerializer usual = InOptions(options) ?? Keyed(services, storage) ?? new(StateMark.ForDefault(forAll), forAll);
        RaftGrainStorageOptions named = services.GetRequiredService<IOptionsMonitor<RaftGrainStorageOptions>>().Get(storage);
        MarkedSerializer? chosen = InOptions(named) ?? Keyed(services, named.SerializerKey);
        SerializerChoice choice = new(storage, usual, services)
        {
            Chosen = chosen?.Serializer == usual.Serializer ? null : chosen,
            MissingKey = chosen is null ? named.SerializerKey : null,
            EarlierKey = options.EarlierSerializerKey,
        };
        ILogger logger = services.GetRequiredService<ILogger<StateSerializer>>();
        DefaultJson? json = null;
        if (forAll is JsonGrainStorageSerializer)
        {
            OrleansJsonSerializerOptions settings = services.GetRequiredService<IOptions<OrleansJsonSerializerOptions>>().Value;
            json = new DefaultJson(storage, forAll, settings.JsonSerializerSettings, logger);
        }

        return new StateSerializer(choice, json, version, logger);
    }

    private static MarkedSerializer? InOptions(RaftGrainStorageOptions options) =>
        options.GrainStorageSerializer is { } given ? new(StateMark.ForOptions(given), given) : null;

    private static MarkedSerializer? Keyed(IServiceProvider services, string? key) =>
        key is not null && SerializerChoice.FindKeyed(services, key) is { } found ? new(StateMark.ForKey(found, key), found) : null;
}
