using System.Collections.Concurrent;
using System.Reflection;

namespace RaftOrleans.Grains;

/// <summary>Tells the grains that run code of their own when they are deactivated. No other grain gains from an early deactivation.</summary>
internal static class SavingGrains
{
    private static readonly MethodInfo OnDeactivate = typeof(IGrainBase).GetMethod(nameof(IGrainBase.OnDeactivateAsync))!;
    private static readonly ConcurrentDictionary<Type, bool> Known = new();

    public static bool MaySave(IGrainContext grain) => grain.GrainInstance switch
    {
        ILifecycleParticipant<IGrainLifecycle> or IAsyncDisposable or IDisposable => true,
        IGrainBase instance => Known.GetOrAdd(instance.GetType(), HasOwnDeactivation),
        _ => false,
    };

    private static bool HasOwnDeactivation(Type grain)
    {
        InterfaceMapping map = grain.GetInterfaceMap(typeof(IGrainBase));
        return !OrleansCode.Declares(map.TargetMethods[Array.IndexOf(map.InterfaceMethods, OnDeactivate)].DeclaringType);
    }
}
