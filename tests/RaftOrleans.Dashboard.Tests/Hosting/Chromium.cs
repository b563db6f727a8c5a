namespace RaftOrleans.Dashboard.Tests;

/// <summary>The browser of this machine: the one that the setting names, else one on the path. None is ever downloaded.</summary>
internal static class Chromium
{
    public const string Setting = "RAFT_CHROMIUM";

    /// <summary>The headless shell comes first: it draws no window around each page, which saves a third of the work.</summary>
    private static readonly string[] Names = ["chromium-headless-shell", "chromium", "chromium-browser", "google-chrome", "google-chrome-stable"];

    /// <summary>Its program, or null where there is none.</summary>
    public static string? Path { get; } = Environment.GetEnvironmentVariable(Setting) is { Length: > 0 } set
        ? set
        : Names
            .SelectMany(static name => (Environment.GetEnvironmentVariable("PATH") ?? "")
                .Split(System.IO.Path.PathSeparator, StringSplitOptions.RemoveEmptyEntries)
                .Select(folder => System.IO.Path.Combine(folder, name)))
            .FirstOrDefault(File.Exists);

    /// <summary>Why a test that needs one is skipped; null where there is one.</summary>
    public static string? Missing => Path is null ? $"there is no Chromium on the path, and {Setting} names none" : null;
}
