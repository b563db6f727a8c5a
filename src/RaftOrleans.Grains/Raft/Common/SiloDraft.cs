using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace RaftOrleans.Grains;

/// <summary>A silo that is never built. It shows the services that a method of Orleans registers, whose types are internal.</summary>
internal sealed record SiloDraft(IServiceCollection Services, IConfiguration Configuration) : ISiloBuilder
{
    public static ServiceDescriptor[] Describe(Action<ISiloBuilder> register, IConfiguration? configuration = null)
    {
        SiloDraft draft = new(new ServiceCollection(), configuration ?? new ConfigurationBuilder().Build());
        register(draft);
        return [.. draft.Services];
    }
}
