using System.Text;

namespace RaftOrleans.Client;

/// <summary>Runs the commands on standard input as they arrive, and stops at the first one that fails.</summary>
internal static class Script
{
    /// <summary>Reads UTF-8, or the encoding that a byte order mark names: Windows PowerShell writes files in UTF-16.</summary>
    public static TextReader Decode(Stream input) => TextReader.Synchronized(
        new StreamReader(input, new UTF8Encoding(encoderShouldEmitUTF8Identifier: false), detectEncodingFromByteOrderMarks: true));

    /// <returns>The exit code; null if the input is empty or blank.</returns>
    public static async Task<int?> RunAsync(Invocation run, CancellationToken cancellation)
    {
        using HttpHandlers handlers = new();
        Interpreter? interpreter = null;
        int number = 0;

        // A read of standard input cannot be cancelled.
        while (interpreter?.HasExited != true && await Task.Run(run.Host.In.ReadLine, cancellation).WaitAsync(cancellation) is { } text)
        {
            number++;

            // Each of several concatenated files may begin with a byte order mark.
            string line = text.TrimStart('\uFEFF').TrimStart();
            if (line.Length == 0)
            {
                continue;
            }

            // Each line prints its own document, so the script adds none.
            run.Terminal.Output.NoteLine(isLost: false);
            interpreter ??= NewInterpreter(run, handlers);
            int exitCode = await interpreter.RunAsync(line, Split, cancellation);
            if (interpreter.Scope.Terminal.Output.IsLost)
            {
                return ExitCode.Failed;
            }

            // Commands such as watch succeed when Ctrl+C ends them.
            if (exitCode != ExitCode.Done || cancellation.IsCancellationRequested)
            {
                string shown = LineHistory.IsConfidential(line) ? "" : $": {Excerpt.Of(line, 100, "...")}";
                run.Terminal.Typed = [shown];
                throw new CommandException(Math.Max(exitCode, ExitCode.Failed), $"the script stopped at line {number}{shown}");
            }
        }

        return interpreter is null ? null : ExitCode.Done;
    }

    private static Interpreter NewInterpreter(Invocation run, HttpHandlers handlers)
    {
        // Read first, or the handover warns that it has no effect.
        bool json = run.Json;
        return new Interpreter(run.Host.WithoutInput(), run.HandOverSettings() with { Handlers = handlers }, sessions: null) { Json = json };
    }

    private static IReadOnlyList<string> Split(string line)
    {
        IReadOnlyList<string> words = LineTokenizer.SplitScript(line);
        return line.Contains('\0', StringComparison.Ordinal) || words.Any(static word => word.Contains('\uFFFD', StringComparison.Ordinal))
            ? throw CommandException.Usage("the line is not valid UTF-8; save the script as UTF-8")
            : words;
    }
}
