using System.Collections.Concurrent;
using System.Reflection;

namespace RaftOrleans.Grains;

/// <summary>Distinguishes the classes of Orleans from those of an application, whose assembly may be named <c>Orleans.Shop</c>.</summary>
internal static class OrleansCode
{
    /// <summary>A stop asks for each of a million grains.</summary>
    private static readonly ConcurrentDictionary<Assembly, bool> Known = new();

    public static bool Declares(Type? type) =>
        type is not null && Known.GetOrAdd(type.Assembly, static assembly => ProductOf(assembly) == ProductOf(typeof(Silo).Assembly));

    private static string? ProductOf(Assembly assembly) => assembly.GetCustomAttribute<AssemblyProductAttribute>()?.Product;
}
