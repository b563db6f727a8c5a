using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.DependencyInjection;
using Orleans.GrainDirectory;

namespace RaftOrleans.Grains.Tests.Silos;

/// <summary>A later Orleans may lack what it does not publish.</summary>
public sealed class OrleansInternalsTests
{
    [Fact]
    public async Task A_missing_socket_cache_or_registration_is_noticed_without_a_failure()
    {
        await using DefaultConnectionContext connection = new();
        await using ServiceProvider services = new ServiceCollection().BuildServiceProvider();
        using LeavingSilos leaving = new(null!, services, TimeProvider.System);

        Assert.Null(QuickRetransmission.SocketOf(connection));
        Assert.Null(leaving.Cache);
        Assert.Null(NodeDirectory.FindDirectory([]));
        Assert.Null(NodeDirectory.FindDirectory([ServiceDescriptor.Singleton<IGrainDirectory>(static _ => null!)]));
    }
}
