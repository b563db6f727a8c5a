namespace RaftOrleans.SystemTests;

/// <summary>Nodes in Python, which is not on every machine.</summary>
internal static class Python
{
    /// <summary>The name of the interpreter. On Windows, python3 is often a stub that opens the store.</summary>
    public static string Program { get; } = OperatingSystem.IsWindows() ? "python" : "python3";

    /// <summary>Why tests with it are skipped; null where they run.</summary>
    public static string? Reason { get; } = Tools.WhyNot(Program);

    /// <summary>The command that starts a node for real time.</summary>
    public static IReadOnlyList<string> Node(string file, params string[] arguments) =>
        [Program, Path.Combine(RepositoryTop.Find(), "tests", "RaftOrleans.SystemTests", "Maelstrom", file), .. arguments];

    /// <summary>The command that starts a node for virtual time.</summary>
    /// <param name="file">A file of the sample, or another one with its whole path.</param>
    public static IReadOnlyList<string> Own(string file) => [Program, Path.Combine(RepositoryTop.Find(), "samples", "OwnNode", file)];
}

/// <summary>A test that needs Python.</summary>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class PythonFactAttribute : FactAttribute
{
    public PythonFactAttribute() => Skip = Python.Reason;
}

/// <summary>A theory that needs Python.</summary>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class PythonTheoryAttribute : TheoryAttribute
{
    public PythonTheoryAttribute() => Skip = Python.Reason;
}
