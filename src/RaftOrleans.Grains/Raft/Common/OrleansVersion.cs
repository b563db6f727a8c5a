using System.Reflection;

namespace RaftOrleans.Grains;

/// <summary>Compares the Orleans that runs with the one that this library was built for. The packages admit every later 10.x.</summary>
internal static class OrleansVersion
{
    /// <summary>The numbers of the metadata tables with the types and members that a module uses (ECMA-335, II.22).</summary>
    private const int TypeReferences = 0x01 << 24, MemberReferences = 0x0A << 24;

    /// <summary>Links, protected ports and TLS need these. A build of Orleans may lack them without a new number.</summary>
    private static readonly string[] VitalTypes =
        ["Orleans.Configuration.SiloConnectionOptions, Orleans.Runtime", "Orleans.Configuration.ClientConnectionOptions, Orleans.Core"];

    public static string Tested { get; } = typeof(OrleansVersion).Assembly.GetCustomAttributes<AssemblyMetadataAttribute>()
        .Single(static one => one.Key == nameof(OrleansVersion)).Value!;

    public static string? Running { get; } =
        typeof(ISiloBuilder).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()
            ?.InformationalVersion.Split(' ', '+')[0].TrimEnd('.');

    /// <summary>What this library needs, and Orleans no longer has; null if nothing. The thorough search takes a second.</summary>
    public static string? Missing { get; } = Array.Find(VitalTypes, static type => Type.GetType(type) is null)?.Split(',')[0]
        ?? (Running == Tested ? null : FindMissing(typeof(OrleansVersion).Module));

    /// <exception cref="OrleansConfigurationException">Something is missing.</exception>
    public static void Require(string host, string? missing)
    {
        if (missing is not null)
        {
            throw new OrleansConfigurationException(
                $"the {host} cannot start, because Orleans {Running} lacks what RaftOrleans needs ({missing})."
                + $" This version of RaftOrleans supports Orleans {Tested}, and later 10.x that keep its API."
                + $" Use {Tested} of all Orleans packages, or upgrade RaftOrleans");
        }
    }

    /// <returns>The runtime's words for the first reference of a module that leads nowhere; null if there is none.</returns>
    public static string? FindMissing(Module module)
    {
        try
        {
            ResolveAll(TypeReferences, module);
            ResolveAll(MemberReferences, module);

            // A class cannot be loaded if one of its interfaces has got another method.
            module.GetTypes();
            return null;
        }
        catch (Exception failure) when (failure is TypeLoadException or MissingMemberException or ReflectionTypeLoadException)
        {
            return ((failure as ReflectionTypeLoadException)?.LoaderExceptions[0] ?? failure).Message;
        }
    }

    private static void ResolveAll(int table, Module module)
    {
        for (int row = 1; ; row++)
        {
            try
            {
                module.ResolveMember(table | row);
            }
            catch (ArgumentOutOfRangeException)
            {
                return;
            }
            catch (Exception failure) when (failure is ArgumentException or IOException or BadImageFormatException)
            {
                // The reference needs the type arguments of its caller, or an assembly that this application does without.
            }
        }
    }
}
