using System.Runtime.Loader;

namespace RaftOrleans.Client;

/// <summary>
/// Finds Orleans, which the package of the console does not hold. The package of the host does, and tools are installed beside each other: their
/// directories differ in the name of the package alone, which also makes sure of the same version.
/// </summary>
internal static class OrleansAssemblies
{
    private const string Grains = "RaftOrleans.Grains";

    private static readonly string HostDirectory =
        AppContext.BaseDirectory.Replace("raftorleans.tool", "raftorleans.host", StringComparison.Ordinal);

    private static readonly Lazy<bool> AreThere = new(Find);

    /// <summary>Lets the runtime find the host's assemblies, if it is installed.</summary>
    public static void Offer() => _ = AreThere.Value;

    /// <summary>Makes sure that types of Orleans can be used.</summary>
    /// <param name="what">The option that needs them, for the error message.</param>
    /// <param name="needed">What it needs of the host.</param>
    /// <exception cref="CommandException">The host is not installed in this version.</exception>
    public static void Require(string what, string needed = "Orleans")
    {
        if (!AreThere.Value)
        {
            throw CommandException.Unavailable(
                $"{what} needs {needed}, which comes with the package of the host",
                "install the same version beside raft with `dotnet tool install RaftOrleans.Host`");
        }
    }

    private static bool Find()
    {
        if (File.Exists(PathOf(AppContext.BaseDirectory, Grains)))
        {
            return true;
        }

        AssemblyLoadContext.Default.Resolving += static (context, name) =>
            PathOf(HostDirectory, name.Name!) is var path && File.Exists(path) ? context.LoadFromAssemblyPath(path) : null;
        return File.Exists(PathOf(HostDirectory, Grains));
    }

    private static string PathOf(string directory, string assembly) => Path.Combine(directory, assembly + ".dll");
}
