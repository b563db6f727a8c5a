using System.Diagnostics;
using Microsoft.Extensions.Hosting;
using RaftOrleans.Testing;
using Xunit.Abstractions;
using Xunit.Sdk;

namespace RaftOrleans.Grains.Tests.Tiers;

/// <summary>Runs misplaced tests through xunit and the guard. It stands here because one of them needs silos.</summary>
public sealed class TierGuardTests
{
    [Fact]
    [Tier(Tier.Gate)]
    public async Task A_quick_test_that_starts_three_silos_fails_and_learns_where_it_belongs()
    {
        ITestFailed failure = Assert.IsType<ITestFailed>(await RunAsync(nameof(Samples.StartsSilos)), exactMatch: false);

        Assert.StartsWith(
            "This quick test has started 3 silos of its own. It belongs in the gate", failure.Messages[0], StringComparison.Ordinal);
    }

    [Fact]
    [Tier(Tier.Gate)]
    public async Task On_Linux_so_does_one_that_starts_a_process_past_the_counter() =>
        Assert.Equal(OperatingSystem.IsLinux(), await RunAsync(nameof(Samples.StartsProcess)) is ITestFailed);

    [Fact]
    public async Task A_host_that_is_no_silo_is_not_counted() =>
        Assert.IsType<ITestPassed>(await RunAsync(nameof(Samples.StartsHost)), exactMatch: false);

    [Theory]
    [InlineData(typeof(Samples), nameof(Samples.StartsSilos), Tier.Quick)]
    [InlineData(typeof(LongSamples), nameof(Samples.StartsSilos), Tier.Long)]
    [InlineData(typeof(LongSamples), nameof(Samples.IsInTheGate), Tier.Gate)]
    public void The_nearest_mark_gives_the_tier(Type testClass, string method, Tier tier) =>
        Assert.Equal(tier, TierAttribute.Of(testClass, testClass.GetMethod(method)!));

    private static async Task<ITestResultMessage> RunAsync(string name)
    {
        TestCollection collection = new(new TestAssembly(Reflector.Wrap(typeof(Samples).Assembly)), collectionDefinition: null, "samples");
        TestMethod method =
            new(new TestClass(collection, Reflector.Wrap(typeof(Samples))), Reflector.Wrap(typeof(Samples).GetMethod(name)!));
        (NullMessageSink log, Results results) = (new(), new());
        using XunitTestCase test = new(log, TestMethodDisplay.Method, TestMethodDisplayOptions.None, method);
        bool watchesProcesses = name == nameof(Samples.StartsProcess);
        using TierGuard guard = new(results, new TierBudget("samples", new TierLimits([])), new CostTable("samples"), watchesProcesses);
        using CancellationTokenSource stop = new();

        await new XunitTestCollectionRunner(collection, [test], log, guard, new DefaultTestCaseOrderer(log), new(), stop).RunAsync();

        return Assert.Single(results.Messages.OfType<ITestResultMessage>());
    }

#pragma warning disable xUnit1000 // They are private so that xunit does not find them by itself.
    private class Samples
    {
        [Fact]
        public async Task StartsSilos() => await (await RaftTestCluster.StartAsync(silos: 3)).DisposeAsync();

        [Fact]
        public async Task StartsProcess()
        {
            using Process process =
                Process.Start(new ProcessStartInfo("dotnet") { UseShellExecute = false, RedirectStandardOutput = true })!;
            await process.WaitForExitAsync();
        }

        [Fact]
        public async Task StartsHost()
        {
            using IHost host = Host.CreateEmptyApplicationBuilder(settings: null).Build();
            await host.StartAsync();
            await host.StopAsync();
        }

        [Fact]
        [Tier(Tier.Gate)]
        public Task IsInTheGate() => StartsSilos();
    }

    [Tier(Tier.Long)]
    private sealed class LongSamples : Samples;
#pragma warning restore xUnit1000

    private sealed class Results : IMessageBus
    {
        public List<IMessageSinkMessage> Messages { get; } = [];

        public bool QueueMessage(IMessageSinkMessage message)
        {
            Messages.Add(message);
            return true;
        }

        public void Dispose()
        {
        }
    }
}
