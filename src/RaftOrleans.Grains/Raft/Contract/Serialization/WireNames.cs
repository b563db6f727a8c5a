using System.Collections.Frozen;
using System.Reflection;
using System.Text.RegularExpressions;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Serialization;
using Orleans.Serialization.TypeSystem;

namespace RaftOrleans.Grains;

/// <summary>
/// Gives the types of Core and Library the names by which Orleans sends them and finds them in stored states. These are the names of
/// 0.6.0, where the assembly of Core held both. Only the public types of Core have these names by themselves.
/// </summary>
/// <remarks>Orleans asks only for a whole name, so this also looks into arrays and the arguments of generic types.</remarks>
internal sealed partial class WireNames(IServiceProvider services) : ITypeConverter, ITypeNameFilter
{
    private const string WireAssembly = "RaftOrleans.Abstractions";

    /// <summary>On the wire, an internal type has this namespace unless <see cref="OtherNamespaces"/> has it.</summary>
    private const string WireNamespace = "RaftOrleans.Lab";

    /// <summary>A name up to its assembly. The rest has nested types, then generic arguments and array ranks in balanced brackets.</summary>
    private const string TypeName = @"(?<![\w.+])(?<namespace>RaftOrleans(\.\w+)?)\.(?<type>[\w`]+)"
        + @"(?<rest>(\+[\w`]+)*(\[(?>[^\[\]]+|(?<open>\[)|(?<-open>\]))*(?(open)(?!))\])*), ?";

    private static readonly Assembly[] Assemblies = [typeof(GroupStatus).Assembly, typeof(ClusterReport).Assembly];

    private static readonly string[] OwnNamespaces = ["RaftOrleans.Core", "RaftOrleans.Library"];

    private static readonly FrozenDictionary<string, string> OtherNamespaces = new Dictionary<string, string>
    {
        [nameof(FoundingRefusedException)] = "RaftOrleans",
        [nameof(DiskFailedException)] = "RaftOrleans.Simulation",
        [nameof(LinkFrame)] = "RaftOrleans.Simulation",
        [nameof(WorkKinds)] = "RaftOrleans.Simulation",
        [nameof(ValueException)] = "RaftOrleans.Values",
    }.ToFrozenDictionary(StringComparer.Ordinal);

    public static bool IsMoved(Type type) => Assemblies.Contains(type.Assembly);

    public bool TryFormat(Type type, out string formatted)
    {
        // Orleans asks with each GetGrain of the application, so foreign types must cost next to nothing.
        if (!NamesMoved(type))
        {
            formatted = null!;
            return false;
        }

        string present = RuntimeTypeNameFormatter.Format(type);
        formatted = ToWire(present);
        return formatted != present;
    }

    /// <summary>Orleans reads the present name, and so decides as for any other whether the type is allowed.</summary>
    public bool TryParse(string formatted, out Type type)
    {
        string present = ToPresent(formatted);
        type = null!;
        return present != formatted && services.GetRequiredService<TypeConverter>().TryParse(present, out type);
    }

    /// <summary>Lets the names pass that exist only on the wire. <see cref="TryParse"/> has their present ones checked.</summary>
    public bool? IsTypeNameAllowed(string typeName, string assemblyName) =>
        assemblyName == WireAssembly && typeof(GroupStatus).Assembly.GetType(typeName) is null ? true : null;

    private static bool NamesMoved(Type type) =>
        IsMoved(type) || (type.GetElementType() is { } element ? NamesMoved(element) : type.GenericTypeArguments.Any(NamesMoved));

    private static string ToWire(string names) => PresentName().Replace(names, static name =>
    {
        (string space, string type) = (name.Groups["namespace"].Value, name.Groups["type"].Value);
        string wire = OwnNamespaces.Contains(space) ? OtherNamespaces.GetValueOrDefault(type, WireNamespace) : space;
        return $"{wire}.{type}{ToWire(name.Groups["rest"].Value)},{WireAssembly}";
    });

    private static string ToPresent(string names) => WireName().Replace(names, static name =>
        Find(name.Groups["namespace"].Value, name.Groups["type"].Value) is { } type
            ? $"{type.FullName}{ToPresent(name.Groups["rest"].Value)},{type.Assembly.GetName().Name}"
            : name.Value);

    private static Type? Find(string space, string name) => Assemblies
        .Zip(OwnNamespaces, (assembly, own) => assembly.GetType($"{space}.{name}") ?? assembly.GetType($"{own}.{name}"))
        .FirstOrDefault(static type => type is not null);

    [GeneratedRegex(TypeName + @"RaftOrleans\.(Abstractions|Library)(?![\w.])", RegexOptions.ExplicitCapture, Timeout.Infinite)]
    private static partial Regex PresentName();

    [GeneratedRegex(TypeName + @"RaftOrleans\.Abstractions(?![\w.])", RegexOptions.ExplicitCapture, Timeout.Infinite)]
    private static partial Regex WireName();
}
