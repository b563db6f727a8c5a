using Xunit.Abstractions;
using Xunit.Sdk;

namespace RaftOrleans.Tests;

/// <summary>Follows the run of a project, and turns a pass into a failure if the test has cost more than its tier allows.</summary>
/// <remarks>
/// xunit queues a message in the same asynchronous flow that then creates the fixtures or runs the test. So <see cref="Starts.Current"/> reaches them.
/// </remarks>
internal sealed class TierGuard(IMessageBus inner, TierBudget budget, CostTable costs, bool isOnlyQuick) : IMessageBus
{
    private readonly AsyncLocal<string?> _childrenBefore = new();

    public bool QueueMessage(IMessageSinkMessage message)
    {
        switch (message)
        {
            case ITestCollectionStarting collection:
                Begin(collection.TestCollection.DisplayName, collection.TestCases, parent: null);
                break;
            case ITestClassStarting testClass:
                Begin(testClass.TestClass.Class.Name, testClass.TestCases, Starts.Current);
                break;
            case ITestCaseStarting method:
                // A theory computes its rows now, unless the discovery has.
                Begin($"{method.TestClass.Class.Name}.{method.TestMethod.Method.Name}", method.TestCases, Starts.Current);
                break;
            case ITestStarting test:
                Starts rows = Starts.Current!;
                Starts row = Begin(rows.Name, test.TestCases, rows.Parent);
                row.IsSweep = rows.IsSweep;
                costs.Enter(row);
                _childrenBefore.Value = ReadEndedChildren();
                break;
            case ITestResultMessage result:
                return inner.QueueMessage(Judge(result, Starts.Current!));
            case ITestAssemblyFinished:
                costs.Save();
                break;
        }

        return inner.QueueMessage(message);
    }

    public void Dispose() => inner.Dispose();

    private static Starts Begin(string name, IEnumerable<ITestCase> tests, Starts? parent) =>
        Starts.Current = new Starts(name, tests.Min(static test => TierFramework.TierOf(test.TestMethod)), parent);

    private ITestResultMessage Judge(ITestResultMessage result, Starts test)
    {
        costs.Leave(test, result.ExecutionTime);
        if (result is not ITestPassed)
        {
            return result;
        }

        string? excess = budget.Charge(test) ?? (ReadEndedChildren() == _childrenBefore.Value ? null : TierBudget.UncountedProcess);
        return excess is null
            ? result
            : new TestFailed(result.Test, result.ExecutionTime, result.Output, new InvalidOperationException(excess));
    }

    /// <summary>
    /// A number that rises whenever a child process ends. It reveals processes that the product starts, of which .NET tells nothing.
    /// </summary>
    /// <returns>Null outside Linux, and where tests of other tiers may start processes.</returns>
    private string? ReadEndedChildren()
    {
        if (!isOnlyQuick || !OperatingSystem.IsLinux())
        {
            return null;
        }

        // This is cminflt of proc(5), the ninth field after the name of the program.
        string status = File.ReadAllText("/proc/self/stat");
        return status[(status.LastIndexOf(')') + 2)..].Split(' ')[8];
    }
}
