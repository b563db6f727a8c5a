using System.Reflection;
using Orleans.Storage;

namespace RaftOrleans.Grains.Tests.StateFormats;

/// <summary>What the oracle says about one generated state and one serializer. The state is kept if both parts are null.</summary>
/// <param name="Refusal">The message of the write that failed.</param>
/// <param name="Damage">What has changed although it should not.</param>
internal sealed record RoundTrip(string? Refusal, string? Damage)
{
    public bool IsKept => Refusal is null && Damage is null;

    public static RoundTrip Run(IGrainStorageSerializer serializer, Assembly assembly, GeneratedState state)
    {
        Type type = assembly.GetType($"{state.Namespace}.{state.Class}", throwOnError: true)!;
        Func<object> statics = assembly.GetType($"{state.Namespace}.Statics")!.GetMethod("All")!.CreateDelegate<Func<object>>();
        string staticsBefore = Description.Of(statics());

        // The oracle fills caches, so it looks at a twin of the state that is written.
        string expected = Description.Of(Create());
        MethodInfo copy = typeof(RoundTrip).GetMethod(nameof(Copy), BindingFlags.NonPublic | BindingFlags.Static)!.MakeGenericMethod(type);
        RoundTrip result = (RoundTrip)copy.Invoke(null, [serializer, Create(), expected])!;
        return result with { Damage = result.Damage ?? Compare("the static instances", staticsBefore, statics()) };

        object Create()
        {
            assembly.GetType($"{GeneratedAssembly.Namespace}.Ids")!.GetField("Last")!.SetValue(null, 1_000_000);
            return type.GetMethod("Create0")!.Invoke(null, null)!;
        }
    }

    private static RoundTrip Copy<T>(IGrainStorageSerializer serializer, T state, string expected)
    {
        BinaryData stored;
        try
        {
            stored = serializer.Serialize(state);
        }
        catch (Exception refusal)
        {
            return new RoundTrip(refusal.Message, Compare("the refused state", expected, state));
        }

        try
        {
            // A grain writes again what it has read.
            string? damage = Compare("the written state", expected, state)
                ?? Compare($"the copy from {stored}", expected, serializer.Deserialize<T>(stored))
                ?? Compare("the second copy", expected, serializer.Deserialize<T>(serializer.Serialize(serializer.Deserialize<T>(stored))));
            return new RoundTrip(null, damage);
        }
        catch (Exception failure)
        {
            return new RoundTrip(null, $"{stored} was written, and then: {failure.Message}");
        }
    }

    private static string? Compare(string what, string expected, object? value)
    {
        string actual = Description.Of(value);
        return actual == expected ? null : $"{what}\n  is        {actual}\n  should be {expected}";
    }
}
