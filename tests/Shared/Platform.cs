namespace RaftOrleans.Tests;

/// <summary>What tests need in a form that every operating system has.</summary>
internal static class Platform
{
    /// <summary>A path at which nothing can be created, because its parent is a file.</summary>
    public static string UnwritablePath { get; } = Path.Combine(typeof(Platform).Assembly.Location, "here");
}

/// <summary>A test that needs something that Windows lacks.</summary>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class UnixFactAttribute : FactAttribute
{
    /// <param name="need">What it needs.</param>
    public UnixFactAttribute(string need = "signals") => Skip = OperatingSystem.IsWindows() ? $"needs {need}, which Windows lacks" : null;
}
