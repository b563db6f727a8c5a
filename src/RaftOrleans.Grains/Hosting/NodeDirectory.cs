using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Orleans.Configuration;
using Orleans.GrainDirectory;
using Orleans.Runtime.GrainDirectory;

namespace RaftOrleans.Grains;

/// <summary>Keeps the grains of Raft groups in Orleans' distributed directory, and leaves that directory to the application, too.</summary>
/// <remarks>
/// A silo has one distributed directory, and Orleans ignores each registration after the first. It recognizes the first by the identity of a
/// service descriptor. This class registers a copy of that descriptor, so the application's call counts before and after it.
/// </remarks>
internal static class NodeDirectory
{
    public static bool CanCopy => FindDirectory(SiloDraft.Describe(AddDistributed)) is not null;

    public static void AddTo(ISiloBuilder silo)
    {
        IServiceCollection services = silo.Services;
        if (services.Any(static service => service.ServiceType == typeof(IGrainDirectory) && Equals(service.ServiceKey, OwnGrains.Directory)))
        {
            return;
        }

        ServiceDescriptor[] added = SiloDraft.Describe(AddDistributed, silo.Configuration);
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IGrainDirectoryResolver, OwnGrains>());
        if (FindDirectory(added) is not { } directory)
        {
            // Another Orleans registers it in another way. Its public method still works, and the range lease stays.
            AddDistributed(silo);
            return;
        }

        foreach (ServiceDescriptor service in added)
        {
            if (service == directory)
            {
                services.TryAddSingleton(service.ServiceType);
            }
            else if (service.ServiceType == typeof(ILifecycleParticipant<ISiloLifecycle>))
            {
                // The directory must start once.
                services.AddSingleton(service.ServiceType, provider => IsShared() ? new Bystander() : new DirectoryStop(
                    (ILifecycleParticipant<ISiloLifecycle>)service.ImplementationFactory!(provider),
                    provider.GetRequiredService<IClusterMembershipService>(),
                    provider.GetClock()));
            }
            else if (service.ServiceType.GenericTypeArguments.Contains(typeof(IGrainDirectory)))
            {
                // Orleans lists the names of all directories as services of one type.
                services.Add(service);
            }
            else
            {
                services.TryAdd(service);
            }
        }

        // The lease keeps the grains of a lost silo away for 30 s, in case that it still runs. Nodes do not need it, because disks fence them.
        services.SetDefaults<GrainDirectoryOptions>(options => options.RangeLeaseDuration = IsShared() ? options.RangeLeaseDuration : TimeSpan.Zero);

        bool IsShared() => services.Contains(directory);
    }

    /// <returns>Null unless the services have the shape that this class can copy.</returns>
    public static ServiceDescriptor? FindDirectory(ServiceDescriptor[] added) =>
        Array.FindAll(added, static service => !service.IsKeyedService && service.ServiceType.IsAssignableTo(typeof(IGrainDirectory))) is [var directory]
        && directory.ImplementationType == directory.ServiceType
        && added.All(static service => service.ServiceType != typeof(ILifecycleParticipant<ISiloLifecycle>) || service.ImplementationFactory is not null)
            ? directory
            : null;

#pragma warning disable ORLEANSEXP003 // Orleans' own tests run on this directory.
    private static void AddDistributed(ISiloBuilder silo) => silo.AddDistributedGrainDirectory(OwnGrains.Directory);
#pragma warning restore ORLEANSEXP003

    private sealed class Bystander : ILifecycleParticipant<ISiloLifecycle>
    {
        public void Participate(ISiloLifecycle lifecycle)
        {
        }
    }
}
