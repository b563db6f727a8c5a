using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace RaftOrleans.Grains;

internal static class OptionDefaults
{
    /// <summary>Changes the defaults of options. It runs before all other configuration, so whatever the application sets counts, in any order.</summary>
    public static void SetDefaults<TOptions>(this IServiceCollection services, Action<TOptions> set)
        where TOptions : class =>
        services.Insert(0, ServiceDescriptor.Singleton<IConfigureOptions<TOptions>>(new ConfigureOptions<TOptions>(set)));
}
