namespace RaftOrleans.Client;

/// <summary>A starting point for a node of the user. Its file is in the folder beside this one.</summary>
/// <param name="Language">Its word in the console.</param>
/// <param name="FileName">Its file, which needs no packages.</param>
/// <param name="Program">The program that compiles or runs it.</param>
/// <param name="IsWindows">Whether its commands are for Windows.</param>
internal sealed record NodeTemplate(string Language, string FileName, string Program, bool IsWindows)
{
    private const string Compiled = "node";

    public static IReadOnlyList<NodeTemplate> All { get; } = For(OperatingSystem.IsWindows(), IsOnPath);

    private string Executable => IsWindows ? $"{Compiled}.exe" : Compiled;

    /// <param name="isOnPath">Whether a file is in a directory of the variable PATH.</param>
    public static IReadOnlyList<NodeTemplate> For(bool isWindows, Func<string, bool> isOnPath)
    {
        // On Windows, python3 and python may be placeholders that open the store. The launcher py comes only with a real Python.
        string python = isWindows ? (isOnPath("py.exe") ? "py" : "python")
            : !isOnPath("python3") && isOnPath("python") ? "python"
            : "python3";
        return
        [
            new("python", "node.py", python, isWindows),
            new("go", "node.go", "go", isWindows),
            new("rust", "node.rs", "rustc", isWindows),
            new("javascript", "node.js", "node", isWindows),
            new("csharp", "node.cs", "dotnet", isWindows),
        ];
    }

    /// <summary>Its text, with the commands for this machine in its comments.</summary>
    public string Read()
    {
        using StreamReader file = new(typeof(NodeTemplate).Assembly.GetManifestResourceStream($"Node/{FileName}")!);
        return file.ReadToEnd()
            .Replace("python3 node.py", $"{Program} node.py", StringComparison.Ordinal)
            .Replace($"--node ./{Compiled}", $"--node ./{Executable}", StringComparison.Ordinal);
    }

    /// <summary>The command that compiles it, or null.</summary>
    public IReadOnlyList<string>? BuildIn(string directory) => Language switch
    {
        "go" => [Program, "build", "-o", PathOf(directory, Executable), PathOf(directory, FileName)],
        "rust" => [Program, "-O", "-o", PathOf(directory, Executable), PathOf(directory, FileName)],
        "csharp" => [Program, "build", PathOf(directory, FileName), "--output", PathOf(directory, Compiled)],
        _ => null,
    };

    /// <summary>The command that starts it.</summary>
    public IReadOnlyList<string> StartIn(string directory) => Language switch
    {
        "go" or "rust" => [directory == "." ? $"./{Executable}" : PathOf(directory, Executable)],
        "csharp" => [Program, $"{PathOf(directory, Compiled)}/node.dll"],
        _ => [Program, PathOf(directory, FileName)],
    };

    /// <summary>A path with forward slashes. Windows accepts them, and no shell takes them for escapes.</summary>
    public string PathOf(string directory, string name) => directory is "." or "" ? name
        : $"{(IsWindows ? directory.Replace('\\', '/') : directory).TrimEnd('/')}/{name}";

    private static bool IsOnPath(string file) =>
        (Environment.GetEnvironmentVariable("PATH") ?? "").Split(Path.PathSeparator).Any(directory => File.Exists(Path.Join(directory, file)));
}
