using System.Reflection;
using System.Reflection.Emit;
using System.Text;
using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orleans.GrainDirectory;
using Orleans.Storage;
using Orleans.Transactions;
using RaftOrleans.Grains.Tests.Hosting;
using RaftOrleans.Testing;

namespace RaftOrleans.Grains.Tests.Silos;

/// <summary>A later Orleans may lack what it does not publish.</summary>
[Tier(Tier.Gate)]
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

    [Fact]
    public async Task This_version_of_Orleans_has_all_that_a_silo_probes_and_causes_no_warning()
    {
        using ExistingApplication application = new();
        Assert.All(
            ActivationFence.Records, static name => Assert.NotNull(Type.GetType($"{name}, {string.Join('.', name.Split('.')[..2])}")));

        await application.RunAsync("raft-silo storage directory", static (host, _) =>
        {
            Assert.NotNull(host.Services.GetService<LeavingSilos>());
            OrleansCheck check = Assert.Single(host.Services.GetServices<ISiloPart>().OfType<OrleansCheck>());
            Assert.All(check.Probes, probe => Assert.True(probe.Holds(host.Services), probe.Subject));
            return Task.CompletedTask;
        });

        Assert.DoesNotContain(application.Log.Take(), static line => line.Contains("pgrade RaftOrleans", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("the fields of a comparer", HealthStatus.Degraded, "cannot keep guarantee 1")]
    [InlineData("the protocol of transactions", HealthStatus.Degraded, "cannot keep guarantee 2")]
    [InlineData("the socket of a connection", HealthStatus.Healthy, "")]
    public async Task A_change_degrades_health_only_if_a_guarantee_rests_on_it(string changed, HealthStatus status, string text)
    {
        await using FoundedCluster cluster = new(founders: 1, TestPorts.Take);
        cluster.Application = builder => builder.Services.AddSingleton(silo =>
        {
            ILogger<OrleansCheck> logger = silo.GetRequiredService<ILogger<OrleansCheck>>();
            OrleansCheck.Probe probe = new OrleansCheck(silo, logger).Probes.Single(one => one.Subject == changed);
            return new OrleansCheck(silo, logger) { Probes = [probe with { Holds = static _ => false }] };
        });

        await cluster.StartAsync(0);

        await cluster.UntilHealthAsync(0, RaftHealthChecks.Cluster, status, text);
        Assert.Contains(cluster.Logged, line => line.Contains(changed, StringComparison.Ordinal));
    }

    [Fact]
    public void Random_faults_tell_an_aborted_transaction_from_one_in_doubt()
    {
        Assert.True(CallFailures.IsAbort(new OrleansBrokenTransactionLockException("id", "in a test")));
        Assert.False(CallFailures.IsAbort(new OrleansTransactionInDoubtException("id")));
    }

    [Fact]
    public async Task A_start_warns_of_a_later_Orleans_and_of_each_change_and_continues()
    {
        using ExistingApplication application = new();
        HostApplicationBuilder builder = TestApplication.Lone(("Raft:Port", $"{application.Ports[0]}"));
        builder.AddRaftSilo().Logging.AddProvider(application.Log);
        builder.Services.AddSingleton<ISiloPart>(
            static silo => new OrleansCheck(silo, silo.GetRequiredService<ILogger<OrleansCheck>>())
            {
                Tested = new Version(10, 0),
                Probes =
                [
                    new("a field", "calls are slower", static _ => false),
                    new("a class", "stops are slower", static _ => throw new TypeLoadException()),
                    new("nothing", "all works", static _ => true),
                ],
            });
        using IHost host = builder.Build();
        Version built = new OrleansCheck(host.Services, host.Get<ILogger<OrleansCheck>>()).Tested;

        await Task.Run(() => host.StartAsync());
        await Task.Run(() => host.StopAsync());

        Assert.Collection(
            application.Log.Take().Where(static line => line.Contains("pgrade RaftOrleans", StringComparison.Ordinal)),
            line => Assert.Matches($@"^Warning: .* tested with Orleans 10\.0, not with {built}\.", line),
            static line => Assert.Matches("^Warning: .* a field, so calls are slower", line),
            static line => Assert.Matches("^Warning: .* a class, so stops are slower", line));
    }

    [Fact]
    public void An_assembly_of_the_application_may_be_named_like_one_of_Orleans()
    {
        Type cart = AssemblyBuilder.DefineDynamicAssembly(new AssemblyName("Orleans.Shop"), AssemblyBuilderAccess.Run)
            .DefineDynamicModule("Shop").DefineType("Cart").CreateType();

        Assert.False(OrleansCode.Declares(cart));
        Assert.All(
            [typeof(Silo), typeof(IReminderTable), typeof(MemoryGrainStorage)], static type => Assert.True(OrleansCode.Declares(type)));
    }

    [Fact]
    public void Each_log_filter_of_the_host_names_a_class_a_namespace_or_a_text_of_Orleans()
    {
        ServiceCollection services = new();
        HostLogFilters.AddTo(services.AddOptions());
        using ServiceProvider provider = services.BuildServiceProvider();
        Assembly[] orleans = [typeof(Silo).Assembly, typeof(IClusterClient).Assembly];
        string[] types = [.. orleans.SelectMany(static assembly => assembly.GetTypes()).Select(static type => type.FullName!)];
        byte[][] files = [.. orleans.Select(static assembly => File.ReadAllBytes(assembly.Location))];

        string[] categories = [.. provider.GetRequiredService<IOptions<LoggerFilterOptions>>().Value.Rules
            .Select(static rule => rule.CategoryName!).Where(static name => name.StartsWith("Orleans.", StringComparison.Ordinal))];

        Assert.NotEmpty(categories);
        Assert.All(categories, category => Assert.True(
            Array.Exists(types, type => type.StartsWith(category, StringComparison.Ordinal))
            || Array.Exists(files, file => file.AsSpan().IndexOf(Encoding.Unicode.GetBytes(category)) >= 0)));
    }
}
