using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using NSubstitute;

namespace RaftOrleans.Grains.Tests.Silos;

public sealed class DeadSiloStopTests
{
    [Fact]
    public void A_silo_that_is_declared_dead_during_its_start_exits_at_once()
    {
        HostApplicationBuilder builder = TestApplication.Builder();
        builder.Services.AddSingleton(Substitute.For<ISiloStatusOracle>());
        using IHost host = builder.Build();
        host.Get<ISiloStatusOracle>().CurrentStatus.Returns(SiloStatus.Dead);
        List<int> exits = [];
        using DeadSiloStop handler = new(Substitute.For<IFatalErrorHandler>(), host.Services, TimeProvider.System) { Exit = exits.Add };

        handler.OnFatalException();

        Assert.Equal([75], exits);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_dead_silo_stops_its_application_and_ends_the_process_only_if_that_does_not_stop(bool stops)
    {
        using WatchedLog log = new();
        ISiloStatusOracle silos = Substitute.For<ISiloStatusOracle>();
        IFatalErrorHandler orleans = Substitute.For<IFatalErrorHandler>();
        HostApplicationBuilder builder = TestApplication.Builder();
        builder.Logging.AddProvider(log).Services.AddSingleton(silos);
        using IHost host = builder.Build();
        await host.StartAsync();
        ManualTime time = new();
        List<string> exits = [];
        using DeadSiloStop handler = new(orleans, host.Services, time) { SetExitCode = code => exits.Add($"set {code}"), Exit = code => exits.Add($"exit {code}") };

        handler.OnFatalException(context: "another error");
        silos.CurrentStatus.Returns(SiloStatus.Dead);
        handler.OnFatalException();
        handler.OnFatalException();
        await (stops ? host.WaitForShutdownAsync().WaitAsync(TestGroup.Patience) : Task.CompletedTask);
        time.Advance(TimeSpan.FromSeconds(35));

        Assert.Equal(stops ? ["set 75"] : ["set 75", "exit 75"], exits);
        Assert.Single(log.Take(), static line => line.StartsWith("Critical: The cluster has declared this silo dead", StringComparison.Ordinal));
        Assert.Contains("another error", Assert.Single(orleans.ReceivedCalls()).GetArguments());
    }
}
