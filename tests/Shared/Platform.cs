namespace RaftOrleans.Tests;

/// <summary>What tests need in a form that every operating system has.</summary>
internal static class Platform
{
    /// <summary>A path at which nothing can be created, because its parent is a file.</summary>
    public static string UnwritablePath { get; } = Path.Combine(typeof(Platform).Assembly.Location, "here");

    /// <summary>Why a test that deletes an open file is skipped; null if it can run.</summary>
    /// <remarks>Wine, and Windows before version 10 or without NTFS, keep the name of such a file until it is closed.</remarks>
    public static string? OpenDeletionSkip { get; } = OperatingSystem.IsWindows() && KeepsNameOfOpenFile()
        ? "needs the deletion of an open file, which this system postpones"
        : null;

    private static bool KeepsNameOfOpenFile()
    {
        string name = Path.GetRandomFileName();
        string path = Path.Combine(Path.GetTempPath(), name);
        using FileStream file = new(path, FileMode.CreateNew, FileAccess.Write, FileShare.Delete);
        File.Delete(path);
        return Directory.EnumerateFiles(Path.GetTempPath(), name).Any();
    }
}

/// <summary>A test that deletes a file that the product has open.</summary>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class OpenDeletionFactAttribute : FactAttribute
{
    public OpenDeletionFactAttribute() => Skip = Platform.OpenDeletionSkip;
}

/// <inheritdoc cref="OpenDeletionFactAttribute"/>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class OpenDeletionTheoryAttribute : TheoryAttribute
{
    public OpenDeletionTheoryAttribute() => Skip = Platform.OpenDeletionSkip;
}

/// <summary>A test that needs something that Windows lacks.</summary>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class UnixFactAttribute : FactAttribute
{
    /// <param name="need">What it needs.</param>
    public UnixFactAttribute(string need = "signals") => Skip = OperatingSystem.IsWindows() ? $"needs {need}, which Windows lacks" : null;
}
