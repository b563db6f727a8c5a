using Xunit.Abstractions;
using Xunit.Sdk;

namespace RaftOrleans.Dashboard.Tests;

/// <summary>A test that needs a browser. It belongs to the long tests, unless it is one of the few of the usual run.</summary>
[AttributeUsage(AttributeTargets.Method)]
[TraitDiscoverer("RaftOrleans.Dashboard.Tests.BrowserTraits", "RaftOrleans.Dashboard.Tests")]
public sealed class BrowserFactAttribute : FactAttribute, ITraitAttribute
{
    public bool IsUsual { get; init; }

    public override string? Skip
    {
        get => base.Skip ?? Chromium.Missing ?? (IsUsual ? null : LongTests.Reason);
        set => base.Skip = value;
    }
}

/// <summary>Keeps the long browser tests out of the usual run, which would print each as skipped.</summary>
public sealed class BrowserTraits : ITraitDiscoverer
{
    public IEnumerable<KeyValuePair<string, string>> GetTraits(IAttributeInfo traitAttribute) =>
        traitAttribute.GetNamedArgument<bool>(nameof(BrowserFactAttribute.IsUsual)) ? [] : [new("Long", "true")];
}
