using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Orleans.Storage;

namespace RaftOrleans.Grains;

/// <summary>Finds the serializers of a grain storage in the places where Orleans' own storages look.</summary>
/// <param name="registered">The services of the silo, which tell who has registered the default serializer.</param>
internal sealed class StorageSerializers(IServiceCollection registered, IServiceProvider services)
{
    /// <param name="options">Those of the call that has added the storage.</param>
    /// <exception cref="OrleansConfigurationException">No serializer has the storage's key.</exception>
    public StateSerializer Open(string storage, RaftGrainStorageOptions options)
    {
        VersionGate gate = services.GetRequiredService<SiloGate>().Gate;
        Task ready = gate.Active > 0 ? Task.CompletedTask : services.GetRequiredService<StartStages>().Admitted.Task;
        return Open(storage, options, new StorageVersion(() => gate.Active, () => gate.HasSkippedConventions, ready));
    }

    /// <inheritdoc cref="Open(string, RaftGrainStorageOptions)"/>
    public StateSerializer Open(string storage, RaftGrainStorageOptions options, StorageVersion version)
    {
        IGrainStorageSerializer forAll = services.GetRequiredService<IGrainStorageSerializer>();
        MarkedSerializer usual = InOptions(options) ?? Keyed(storage) ?? new(StateMark.ForDefault(forAll), forAll);
        RaftGrainStorageOptions named = services.GetRequiredService<IOptionsMonitor<RaftGrainStorageOptions>>().Get(storage);
        MarkedSerializer? chosen = InOptions(named) ?? (named.SerializerKey is { } key ? Keyed(key) ?? throw Missing(storage, key) : null);
        ServiceDescriptor? last = registered.LastOrDefault(
            static one => one.ServiceType == typeof(IGrainStorageSerializer) && !one.IsKeyedService);
        SerializerChoice choice = new(storage, usual, services)
        {
            Chosen = chosen?.Serializer == usual.Serializer && !usual.Mark.IsDefault ? null : chosen,
            HasOrleansDefault = last?.ImplementationType == typeof(JsonGrainStorageSerializer),
            EarlierKey = options.EarlierSerializerKey,
        };
        return new StateSerializer(choice, services.GetRequiredService<DefaultFormat>(), version);
    }

    private static MarkedSerializer? InOptions(RaftGrainStorageOptions options) =>
        options.GrainStorageSerializer is { } given ? new(StateMark.ForOptions(given), given) : null;

    private static OrleansConfigurationException Missing(string storage, string key) => new(
        $"{SerializerChoice.KeySetting} of grain storage '{storage}' is '{key}', but no {nameof(IGrainStorageSerializer)} has that key;"
        + " register the serializer with AddKeyedSingleton, or remove the setting");

    private MarkedSerializer? Keyed(string key) =>
        SerializerChoice.FindKeyed(services, key) is { } found ? new(StateMark.ForKey(found, key), found) : null;
}
