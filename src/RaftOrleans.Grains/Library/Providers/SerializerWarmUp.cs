using Orleans.Storage;

namespace RaftOrleans.Grains;

/// <summary>
/// Uses both JSON formats once before the silo joins. The first use takes up to a second, and callers on other silos would wait for it.
/// </summary>
internal sealed class SerializerWarmUp(IGrainStorageSerializer serializer, DefaultFormat format) : ISiloPart
{
    public void Join(SiloLifecycle lifecycle)
    {
        if (serializer is JsonGrainStorageSerializer)
        {
            Task used = Task.Run(() =>
            {
                byte[] bytes = format.Write([], new GrainState<List<long>>([1]), earlier: default, new StateTrail()).Bytes;
                format.Read<GrainState<List<long>>>(bytes, new StateTrail());
                serializer.Deserialize<GrainState<long>>(serializer.Serialize(new GrainState<long>(1)));
            });

            // An application's settings may reject the sample, which must not stop the silo.
            lifecycle.On(SiloSteps.Providers, _ => Task.WhenAny(used));
        }
    }
}
