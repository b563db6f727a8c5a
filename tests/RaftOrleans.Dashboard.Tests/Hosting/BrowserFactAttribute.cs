namespace RaftOrleans.Dashboard.Tests;

/// <summary>A test that needs a browser. It belongs to the long tests, unless it is one of the few of the usual run.</summary>
[AttributeUsage(AttributeTargets.Method)]
public sealed class BrowserFactAttribute : FactAttribute
{
    public bool IsUsual { get; init; }

    public override string? Skip
    {
        get => base.Skip ?? Chromium.Missing ?? (IsUsual ? null : LongTests.Reason);
        set => base.Skip = value;
    }
}
