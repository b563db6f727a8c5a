using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
using RaftOrleans.Consensus;

namespace RaftOrleans.Grains.Tests.Hosting;

/// <summary>Orleans closes the connection between two silos over a message that is larger than it allows.</summary>
[Collection(nameof(OneSilo))]
public sealed class MessageSizeTests(OneSilo silo)
{
    [Fact]
    public void Whatever_a_leader_may_have_under_way_fits_into_one_message()
    {
        const int largest = 1 << 30;
        Assert.Empty(new RaftOptions { MaxInflightBytes = largest }.Validate());
        Assert.NotEmpty(new RaftOptions { MaxInflightBytes = largest + 1 }.Validate());

        SiloMessagingOptions messaging = silo.Cluster.Host.Silos[0].ServiceProvider.GetRequiredService<IOptions<SiloMessagingOptions>>().Value;

        Assert.True(messaging.MaxMessageBodySize > largest, $"Orleans allows {messaging.MaxMessageBodySize} bytes");
    }
}
