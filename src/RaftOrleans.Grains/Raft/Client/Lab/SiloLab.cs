using Microsoft.Extensions.DependencyInjection;

namespace RaftOrleans.Grains;

/// <summary>The access of the silo's own services to the groups. A production silo does not offer the laboratory to the application.</summary>
internal sealed record SiloLab(OrleansLab Lab)
{
    /// <summary>The one that the application uses, too, if there is one.</summary>
    public static SiloLab Find(IServiceProvider services) =>
        new(services.GetService<OrleansLab>() ?? ActivatorUtilities.CreateInstance<OrleansLab>(services));
}
