using Orleans.Storage;

namespace RaftOrleans.Grains;

/// <summary>
/// Uses Orleans' JSON serializer once before the silo joins. Its first use takes up to a second, and callers on other silos would wait for it.
/// </summary>
internal sealed class SerializerWarmUp(IGrainStorageSerializer serializer) : ILifecycleParticipant<ISiloLifecycle>
{
    public void Participate(ISiloLifecycle lifecycle)
    {
        if (serializer is JsonGrainStorageSerializer)
        {
            Task used = Task.Run(() => serializer.Deserialize<GrainState<long>>(serializer.Serialize(new GrainState<long>(1))));

            // An application's settings may reject the sample, which must not stop the silo.
            lifecycle.Subscribe(nameof(SerializerWarmUp), ServiceLifecycleStage.ApplicationServices, _ => Task.WhenAny(used));
        }
    }
}
