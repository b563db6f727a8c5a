using System.Reflection;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Serialization.Configuration;

[assembly: TypeManifestProvider(typeof(UnusedGrains))]

namespace RaftOrleans.Grains;

/// <summary>Hides the grains of this library from a silo or client that has not set Raft up.</summary>
/// <remarks>
/// Orleans loads the grains of every referenced assembly, and in development it requires codecs for their calls. The generated codecs stay,
/// because a plain client may get one of this library's exceptions from a grain of the application.
/// </remarks>
internal sealed class UnusedGrains(IServiceProvider services) : TypeManifestProviderBase
{
    protected override void ConfigureInner(TypeManifestOptions options)
    {
        if (services.GetService<LabTypeCodec>() is not null)
        {
            return;
        }

        // Orleans may call the generated provider after this one. Each provider runs only once, so this call takes the place of that one.
        Assembly own = typeof(UnusedGrains).Assembly;
        foreach (TypeManifestProviderAttribute provider in own.GetCustomAttributes<TypeManifestProviderAttribute>()
            .Where(static provider => provider.ProviderType != typeof(UnusedGrains)))
        {
            ((ITypeManifestProvider)ActivatorUtilities.CreateInstance(services, provider.ProviderType)).Configure(options);
        }

        options.Interfaces.RemoveWhere(type => type.Assembly == own);
        options.InterfaceImplementations.RemoveWhere(type => type.Assembly == own);
    }
}
