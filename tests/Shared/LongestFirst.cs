using System.Reflection;
using Xunit.Abstractions;

namespace RaftOrleans.Tests;

/// <summary>Queues the long collections first. One that starts last would run alone, and mostly wait.</summary>
/// <remarks>
/// xUnit hands them to the thread pool, which may change the order, so no test may rely on it. A project that names this orderer also needs
/// a <see cref="LongCollectionsAttribute"/>.
/// </remarks>
internal sealed class LongestFirst : ITestCollectionOrderer
{
    public const string TypeName = $"RaftOrleans.Tests.{nameof(LongestFirst)}";

    public IEnumerable<ITestCollection> OrderTestCollections(IEnumerable<ITestCollection> testCollections)
    {
        LongCollectionsAttribute order = typeof(LongestFirst).Assembly.GetCustomAttribute<LongCollectionsAttribute>()!;
        return testCollections
            .OrderByDescending(collection => order.Names.Contains(collection.DisplayName.Split('.')[^1]))
            .ThenBy(collection => order.LastFolder is { } folder && collection.DisplayName.Contains($".{folder}.", StringComparison.Ordinal))
            .ThenBy(static collection => collection.DisplayName, StringComparer.Ordinal);
    }
}

/// <summary>Tells <see cref="LongestFirst"/> which collections take longest.</summary>
/// <param name="names">Names of collections, or of test classes that are in none.</param>
[AttributeUsage(AttributeTargets.Assembly)]
internal sealed class LongCollectionsAttribute(params string[] names) : Attribute
{
    public string[] Names => names;

    /// <summary>The last part of a namespace whose test classes start after all others.</summary>
    public string? LastFolder { get; set; }
}
