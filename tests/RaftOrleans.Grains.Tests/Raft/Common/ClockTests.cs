using System.Reflection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;

namespace RaftOrleans.Grains.Tests.Hosting;

public sealed class ClockTests
{
    /// <summary>The container would pass the silo's own provider to a parameter without the attribute, which no analyzer sees.</summary>
    [Fact]
    public void Each_service_and_grain_that_takes_a_time_provider_asks_for_the_clock_of_the_grains()
    {
        HostApplicationBuilder builder = TestApplication.Builder(
            ("Raft:Members", "127.0.0.1:1"), ("Raft:Data", "unused"), ("Orleans:GrainDirectory:Default:ProviderType", "Raft"));
        builder.UseOrleans(static silo => silo.AddRaftGrains());
        Type[] registered = [.. builder.Services.Where(static service => !service.IsKeyedService).Select(static service => service.ImplementationType).OfType<Type>()];

        ParameterInfo[] clocks =
        [
            .. from type in typeof(Clock).Assembly.GetTypes()
               where registered.Contains(type) || type.IsAssignableTo(typeof(Grain)) || type.IsSubclassOf(typeof(SiloWorker)) || type.IsAssignableTo(typeof(IHealthCheck))
               where type != typeof(GroupHealthCheck) && type != typeof(ConfigurationWatcher) // Factories create these.
               from parameter in type.GetConstructors().SelectMany(static constructor => constructor.GetParameters())
               where parameter.ParameterType == typeof(TimeProvider)
               select parameter,
        ];

        Assert.Contains(clocks, static clock => clock.Member.DeclaringType == typeof(EndedSilos));
        Assert.Empty(clocks.Where(static clock => !clock.IsDefined(typeof(ClockAttribute))).Select(static clock => clock.Member.DeclaringType));
    }
}
