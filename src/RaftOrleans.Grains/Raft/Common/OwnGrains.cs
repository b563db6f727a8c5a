using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using Microsoft.Extensions.DependencyInjection;
using Orleans.GrainDirectory;
using Orleans.Metadata;
using Orleans.Runtime.GrainDirectory;

namespace RaftOrleans.Grains;

/// <summary>
/// Leaves the grains on which Raft groups run to a directory of Orleans itself. A directory in a group could not find the nodes of this group
/// before it had found them.
/// </summary>
internal sealed class OwnGrains(IServiceProvider services) : IGrainDirectoryResolver
{
    /// <summary>
    /// The name of the directory for these grains, where there is one. Orleans' default directory ends a third of all grains when one of
    /// three silos is lost, also on the others, and leaders would be among them.
    /// </summary>
    public const string Directory = "raft-nodes";

    /// <summary>The grains in which Orleans' memory provider keeps records; an application may put the disks of nodes there.</summary>
    private static readonly GrainType MemoryStorage = GrainType.Create("memorystorage");

    /// <summary>The grains of this library. An application may begin the names of its own with the same word.</summary>
    private static readonly HashSet<GrainType> Types =
    [
        .. typeof(OwnGrains).Assembly.GetTypes().SelectMany(
            static type => type.GetCustomAttributes<GrainTypeAttribute>().Select(name => name.GetGrainType(null!, type))),
    ];

    public static bool Has(GrainType type) => Types.Contains(type);

    public static bool AreNeededByGroups(GrainType type) => Has(type) || type == MemoryStorage;

    /// <remarks>Orleans understands a resolved directory that is null as its built-in one.</remarks>
    public bool TryResolveGrainDirectory(
        GrainType grainType, GrainProperties? properties, [NotNullWhen(true)] out IGrainDirectory? grainDirectory)
    {
        bool isOwn = AreNeededByGroups(grainType);
        grainDirectory = isOwn ? services.GetKeyedService<IGrainDirectory>(Directory) : null;
#pragma warning disable CS8762 // The interface does not foresee a null here, see the remark.
        return isOwn;
#pragma warning restore CS8762
    }
}
