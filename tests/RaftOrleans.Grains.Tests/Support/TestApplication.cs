using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RaftOrleans.Testing;

namespace RaftOrleans.Grains.Tests;

/// <summary>Builds hosts as applications do: in the environment Production, with nothing but the given settings.</summary>
internal static class TestApplication
{
    public static HostApplicationBuilder Builder(params (string Key, string Value)[] settings)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings());
        Array.ForEach(settings, setting => builder.Configuration[setting.Key] = setting.Value);
        DirectoryCaches.Limit(builder.Services);
        return builder;
    }

    /// <summary>The same with a free port for a lone silo, which runs in memory unless it gets a directory.</summary>
    public static HostApplicationBuilder Lone(params (string Key, string Value)[] settings) =>
        Builder([("Raft:Port", $"{TestPorts.Take(1)[0]}"), ("Raft:GatewayPort", "0"), ("Raft:AllowInMemory", "true"), .. settings]);

    public static T Get<T>(this IHost host)
        where T : notnull => host.Services.GetRequiredService<T>();
}
