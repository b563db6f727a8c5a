using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace RaftOrleans.Silo.Tests;

public sealed class DebuggedHostTests
{
    /// <summary>In a cluster, the other silos run on, and a leader with a halted clock would trust a lease that has ended.</summary>
    [Theory]
    [InlineData(true, false, true)]
    [InlineData(true, true, false)]
    [InlineData(false, false, false)]
    public async Task The_time_of_Raft_halts_only_in_a_lone_host_under_a_debugger(bool isDebugged, bool isClustered, bool halts)
    {
        SiloSettings settings = isClustered ? Given.Settings(("Orleans:Clustering:ProviderType", "Development")) : Given.Settings();
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder();
        builder.Configuration.AddConfiguration(settings.Raw);

        new SiloWorld(settings) { IsDebugged = isDebugged }.Configure(builder);

        await using WebApplication app = builder.Build();
        Assert.Equal(halts, app.Services.GetRequiredKeyedService<TimeProvider>("RaftOrleans") != TimeProvider.System);
    }
}
