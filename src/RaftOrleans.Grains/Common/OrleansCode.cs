using System.Reflection;

namespace RaftOrleans.Grains;

/// <summary>Distinguishes the classes of Orleans from those of an application, whose assembly may be named <c>Orleans.Shop</c>.</summary>
internal static class OrleansCode
{
    private static readonly string? Product = ProductOf(typeof(Silo));

    public static bool Declares(Type? type) => type is not null && ProductOf(type) is { } product && product == Product;

    private static string? ProductOf(Type type) => type.Assembly.GetCustomAttribute<AssemblyProductAttribute>()?.Product;
}
