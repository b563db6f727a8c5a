using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace RaftOrleans.Grains;

internal static class OptionDefaults
{
    /// <summary>Changes the defaults of options. It runs before all other configuration, so whatever the application sets counts, in any order.</summary>
    public static void SetDefaults<TOptions>(this IServiceCollection services, Action<TOptions> set)
        where TOptions : class =>
        services.Insert(0, ServiceDescriptor.Singleton<IConfigureOptions<TOptions>>(new ConfigureOptions<TOptions>(set)));

    /// <inheritdoc cref="SetDefaults{TOptions}(IServiceCollection, Action{TOptions})"/>
    public static void SetDefaults<TOptions>(this IServiceCollection services, Action<TOptions, IServiceProvider> set)
        where TOptions : class =>
        services.Insert(0, ServiceDescriptor.Singleton<IConfigureOptions<TOptions>>(provider => new ConfigureOptions<TOptions>(options => set(options, provider))));

    /// <summary>Sets what the application has left open. It runs after the application's configuration, and before Orleans fills the gaps.</summary>
    public static void Complete<TOptions>(this IServiceCollection services, Action<TOptions, IServiceProvider> set)
        where TOptions : class =>
        services.Insert(0, ServiceDescriptor.Singleton<IPostConfigureOptions<TOptions>>(
            provider => new PostConfigureOptions<TOptions, IServiceProvider>(Options.DefaultName, provider, set)));
}
