using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orleans.Serialization;
using Orleans.Serialization.Serializers;
using Orleans.Storage;

namespace RaftOrleans.Grains;

/// <summary>Finds the serializer of a grain storage in the places where Orleans' own storages look.</summary>
internal static class StorageSerializers
{
    /// <summary>The key in a storage's section that names a keyed serializer.</summary>
    public const string Key = "SerializerKey";

    /// <returns>Null if only the fallback that this library registers for all keys answers.</returns>
    public static IGrainStorageSerializer? FindKeyed(IServiceProvider services, string key) =>
        services.GetKeyedService<IGrainStorageSerializer>(key) is { } found and not RecordSerializer ? found : null;

    /// <param name="given">The one in the options of the call that has added the storage, or null.</param>
    public static IGrainStorageSerializer Open(IServiceProvider services, string storage, IGrainStorageSerializer? given)
    {
        IGrainStorageSerializer forAll = services.GetRequiredService<IGrainStorageSerializer>();
        IGrainStorageSerializer usual = given ?? FindKeyed(services, storage) ?? forAll;
        IGrainStorageSerializer? chosen =
            services.GetRequiredService<IOptionsMonitor<RaftGrainStorageOptions>>().Get(storage).GrainStorageSerializer;
        if (chosen is null || chosen == usual)
        {
            return Watched(usual);
        }

        VersionGate gate = services.GetRequiredService<SiloGate>().Gate;
        return new ChosenSerializer(
            storage,
            Watched(chosen),
            Watched(usual),
            services.GetRequiredService<IActivatorProvider>(),
            services.GetRequiredService<ILogger<ChosenSerializer>>())
        {
            EarlierWritesJson = usual is JsonGrainStorageSerializer,
            Version = () => gate.Active,
            Ready = gate.Active > 0 ? Task.CompletedTask : services.GetRequiredService<StartStages>().Admitted.Task,
        };

        // Another instance may have other settings, under which members have other names.
        IGrainStorageSerializer Watched(IGrainStorageSerializer serializer) =>
            serializer == forAll && serializer is JsonGrainStorageSerializer
                ? new WatchedJson(
                    storage,
                    serializer,
                    new LostMembers(services.GetRequiredService<IOptions<OrleansJsonSerializerOptions>>().Value.JsonSerializerSettings),
                    services.GetRequiredService<ILogger<WatchedJson>>())
                : serializer;
    }
}
