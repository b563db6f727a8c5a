namespace RaftOrleans.SystemTests;

/// <summary>Programs that are not on every machine.</summary>
internal static class Tools
{
    /// <summary>Why tests with a program are skipped; null where it is installed.</summary>
    public static string? WhyNot(string program) =>
        (Environment.GetEnvironmentVariable("PATH") ?? "").Split(Path.PathSeparator).Any(folder => Has(folder, program))
            ? null
            : $"there is no {program}";

    /// <summary>Windows puts empty placeholders for some programs on the path.</summary>
    private static bool Has(string folder, string program) =>
        new FileInfo(Path.Combine(folder, OperatingSystem.IsWindows() ? $"{program}.exe" : program)) is { Exists: true, Length: > 0 };
}

/// <summary>A test that needs a program.</summary>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class ToolFactAttribute : FactAttribute
{
    public ToolFactAttribute(string program) => Skip = Tools.WhyNot(program);
}
