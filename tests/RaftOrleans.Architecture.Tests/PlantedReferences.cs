using System.Diagnostics;

namespace RaftOrleans.Architecture.Tests;

/// <summary>Each other type of this file uses this one, or its extension, in one way that <see cref="TypeReferences"/> must find.</summary>
internal sealed class Planted;

internal static class PlantedExtensions
{
    public static int Twice(this int number) => 2 * number;
}

internal abstract class UsesInSignature
{
    public abstract Task<Planted[]> FindAsync();
}

[DebuggerTypeProxy(typeof(Planted))]
internal sealed class UsesInAttribute;

internal static class UsesInAsyncLambda
{
    public static Func<Task<object>> Work => async () =>
    {
        await Task.Yield();
        return new Planted();
    };
}

internal static class UsesAsTypeArgument
{
    public static object None => Array.Empty<Planted>();
}

internal static class UsesExtension
{
    public static int Four => 2.Twice();
}
