using Orleans.Storage;

namespace RaftOrleans.Grains;

/// <summary>
/// Uses Orleans' JSON serializer once before the silo joins. Its first use takes up to a second, and callers on other silos would wait for it.
/// </summary>
internal sealed class SerializerWarmUp(IGrainStorageSerializer serializer) : ISiloPart
{
    public void Join(SiloLifecycle lifecycle)
    {
        if (serializer is JsonGrainStorageSerializer)
        {
            Task used = Task.Run(() => serializer.Deserialize<GrainState<long>>(serializer.Serialize(new GrainState<long>(1))));

            // An application's settings may reject the sample, which must not stop the silo.
            lifecycle.On(SiloSteps.Providers, _ => Task.WhenAny(used));
        }
    }
}
