using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Reflection.Metadata;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace RaftOrleans.Editable;

/// <summary>A silo in memory, where neither disk nor network hides the cost of a call.</summary>
internal static class Application
{
    private static readonly TimeSpan Round = TimeSpan.FromSeconds(0.5);

    public static OrderedDictionary<string, Func<IServiceProvider, Task>> Calls { get; } = new(StringComparer.Ordinal)
    {
        ["`SendAsync`"] = static silo => silo.GetRequiredService<IRaftGroup<Till>>().SendAsync(new Pay(1)),
        ["`AskAsync`"] = static silo => silo.GetRequiredService<IRaftGroup<Till>>().AskAsync(new Total()),
        ["`WriteStateAsync`, 1 item"] = static silo => silo.GetRequiredService<IGrainFactory>().GetGrain<ICartGrain>(1).Save(),
        ["`WriteStateAsync`, 1,000 items"] = static silo => silo.GetRequiredService<IGrainFactory>().GetGrain<ICartGrain>(1_000).Save(),
    };

    /// <summary>Reads the names of calls, and prints the microseconds of processor time that each takes.</summary>
    public static async Task ServeAsync(bool isEditable)
    {
        if (MetadataUpdater.IsSupported != isEditable)
        {
            throw new InvalidOperationException("the runtime has ignored DOTNET_MODIFIABLE_ASSEMBLIES");
        }

        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.AddRaftSilo(static silo => (silo.Port, silo.GatewayPort, silo.AllowInMemory) = (FreePort(), 0, true));
        builder.UseOrleans(static silo => silo.AddRaftGrainStorageAsDefault());
        builder.Services.AddRaftGroup<Till>("till", nodes: 3);
        using IHost host = builder.Build();
        await host.StartAsync();
        using StreamReader input = new(Console.OpenStandardInput());
        while (await input.ReadLineAsync() is { } name)
        {
            TimeSpan before = Environment.CpuUsage.TotalTime;
            int calls = 0;
            for (Stopwatch time = Stopwatch.StartNew(); time.Elapsed < Round; calls++)
            {
                await Calls[name](host.Services);
            }

            Console.WriteLine((Environment.CpuUsage.TotalTime - before).TotalMicroseconds / calls);
        }

        await host.StopAsync();
    }

    private static int FreePort()
    {
        using TcpListener listener = new(IPAddress.Loopback, 0);
        listener.Start();
        return ((IPEndPoint)listener.LocalEndpoint).Port;
    }
}
