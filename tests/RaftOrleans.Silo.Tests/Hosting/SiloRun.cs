namespace RaftOrleans.Silo.Tests;

/// <summary>What became of a host that does not get as far as running: the program's own code, without a process.</summary>
/// <param name="ExitCode">The exit code.</param>
/// <param name="Output">Standard output.</param>
/// <param name="Errors">Standard error.</param>
internal sealed record SiloRun(int ExitCode, string Output, string Errors)
{
    /// <summary>Longest wait for anything, on a busy machine.</summary>
    public static TimeSpan Deadline { get; } = TimeSpan.FromSeconds(60);

    /// <summary>Runs the program.</summary>
    /// <param name="arguments">The command line.</param>
    /// <param name="file">The text of silo.json, or null for the one beside the program.</param>
    public static async Task<SiloRun> RunAsync(string arguments = "", string? file = null)
    {
        string directory = Directory.CreateTempSubdirectory("silo-run-").FullName;
        try
        {
            List<string> line = [.. arguments.Split(' ', StringSplitOptions.RemoveEmptyEntries)];
            if (file is not null)
            {
                string path = Path.Combine(directory, "silo.json");
                await File.WriteAllTextAsync(path, file);
                line.AddRange(["--config", path]);
            }

            using StringWriter output = new();
            using StringWriter errors = new();
            int code = await SiloProgram.RunAsync([.. line], output, errors).WaitAsync(Deadline);
            return new SiloRun(code, TextOf(output), TextOf(errors));
        }
        finally
        {
            Directory.Delete(directory, recursive: true);
        }
    }

    private static string TextOf(StringWriter writer) => writer.ToString().ReplaceLineEndings("\n").TrimEnd('\n');
}
