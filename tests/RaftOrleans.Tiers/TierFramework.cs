using System.Reflection;
using Xunit.Abstractions;
using Xunit.Sdk;

namespace RaftOrleans.Tests;

/// <summary>
/// xunit with two additions: each test has exactly one trait <c>Tier</c>, and its results pass through a <see cref="TierGuard"/>.
/// </summary>
public sealed class TierFramework(IMessageSink diagnostics) : XunitTestFramework(diagnostics)
{
    internal static Tier TierOf(ITestMethod test) => TierAttribute.Of(test.TestClass.Class.ToRuntimeType(), test.Method.ToRuntimeMethod());

    protected override ITestFrameworkDiscoverer CreateDiscoverer(IAssemblyInfo assemblyInfo) =>
        new Discoverer(assemblyInfo, SourceInformationProvider, DiagnosticMessageSink);

    protected override ITestFrameworkExecutor CreateExecutor(AssemblyName assemblyName) =>
        new Executor(assemblyName, SourceInformationProvider, DiagnosticMessageSink);

    private sealed class Discoverer(IAssemblyInfo assembly, ISourceInformationProvider sources, IMessageSink diagnostics)
        : XunitTestFrameworkDiscoverer(assembly, sources, diagnostics)
    {
        protected override bool FindTestsForMethod(
            ITestMethod testMethod, bool includeSourceInformation, IMessageBus messageBus, ITestFrameworkDiscoveryOptions discoveryOptions)
        {
            using TraitBus bus = new(messageBus, TierOf(testMethod));
            return base.FindTestsForMethod(testMethod, includeSourceInformation, bus, discoveryOptions);
        }
    }

    private sealed class TraitBus(IMessageBus inner, Tier tier) : IMessageBus
    {
        public bool QueueMessage(IMessageSinkMessage message)
        {
            if (message is ITestCaseDiscoveryMessage found)
            {
                found.TestCase.Traits[nameof(Tier)] = [tier.ToString()];
            }

            return inner.QueueMessage(message);
        }

        public void Dispose()
        {
            // The inner bus serves the whole discovery.
        }
    }

    private sealed class Executor(AssemblyName assembly, ISourceInformationProvider sources, IMessageSink diagnostics)
        : XunitTestFrameworkExecutor(assembly, sources, diagnostics)
    {
        protected override void RunTestCases(
            IEnumerable<IXunitTestCase> testCases, IMessageSink executionMessageSink, ITestFrameworkExecutionOptions executionOptions)
        {
            _ = RunAsync();

            // xunit learns of the end from a message, and reports failures in the same way.
            async Task RunAsync()
            {
                using IDisposable counting = SiloCounter.Subscribe();
                using Runner runner = new(TestAssembly, testCases, DiagnosticMessageSink, executionMessageSink, executionOptions);
                await runner.RunAsync();
            }
        }
    }

    private sealed class Runner(
        ITestAssembly assembly, IEnumerable<IXunitTestCase> tests, IMessageSink diagnostics, IMessageSink results,
        ITestFrameworkExecutionOptions options)
        : XunitTestAssemblyRunner(assembly, tests, diagnostics, results, options)
    {
        protected override IMessageBus CreateMessageBus()
        {
            string project = new AssemblyName(TestAssembly.Assembly.Name).Name!;
            bool isOnlyQuick = TestCases.All(static test => TierOf(test.TestMethod) == Tier.Quick);
            TierBudget budget = new(project, TierLimits.Load(), hasMaximums: !LongTests.IsEnlarged);
            return new TierGuard(base.CreateMessageBus(), budget, new CostTable(project), isOnlyQuick);
        }
    }
}
