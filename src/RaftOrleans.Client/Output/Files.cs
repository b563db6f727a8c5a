using System.CommandLine;
using System.CommandLine.Parsing;

namespace RaftOrleans.Client;

/// <summary>Files that commands write: where one cannot be written, the command says so in one line.</summary>
internal static class FileOutput
{
    /// <summary>Writes.</summary>
    /// <param name="path">The path, for the message.</param>
    /// <param name="write">Writes it and gives something back.</param>
    /// <exception cref="CommandException">It cannot be written.</exception>
    public static T Write<T>(string path, Func<T> write)
    {
        try
        {
            return write();
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or ArgumentException or NotSupportedException)
        {
            throw CommandException.Failed(Diagnostic.Because($"cannot write {path}", failure.Message));
        }
    }

    public static void Write(string path, Action write) => Write(path, () =>
    {
        write();
        return true;
    });

    /// <summary>Writes text.</summary>
    /// <param name="path">Where to.</param>
    /// <param name="write">Writes it.</param>
    /// <param name="input">The file that the command has read, which is never overwritten; null where there is none.</param>
    /// <exception cref="CommandException">It cannot be written, or is the input.</exception>
    public static void WriteText(string path, Action<TextWriter> write, string? input = null)
    {
        KeepInput(path, input);
        Write(path, () =>
        {
            using var text = new StreamWriter(path);
            write(text);
        });
    }

    /// <summary>Refuses an option that would write to a file which another part of the command line names.</summary>
    /// <inheritdoc cref="KeepInput"/>
    public static void KeepInputs(ParseResult parsed)
    {
        IEnumerable<Token> outputs = parsed.CommandResult.Children.OfType<OptionResult>()
            .Where(static result => result.Option is { HelpName: "file", Recursive: false, Name: not "--to" })
            .SelectMany(static result => result.Tokens);
        foreach (Token output in outputs)
        {
            // The words of a value may be a program and its script.
            IEnumerable<string> others = parsed.Tokens.Where(other => other.Type == TokenType.Argument && !ReferenceEquals(other, output))
                .SelectMany(static other => other.Value.Split(' ').Append(other.Value));
            KeepInput(output.Value, others.FirstOrDefault(other => AreSame(output.Value, other)));
        }
    }

    /// <exception cref="CommandException">The path names the file on standard input.</exception>
    public static void KeepScript(string path)
    {
        if (AreSame(path, "/dev/stdin"))
        {
            throw CommandException.Usage($"{path} is the running script, and writing to it would destroy it", "choose another name");
        }
    }

    /// <summary>Refuses to write to the file that a command reads, or over a scenario.</summary>
    /// <exception cref="CommandException">The path names such a file.</exception>
    private static void KeepInput(string path, string? input)
    {
        KeepScript(path);
        string? victim = IsScenario(path) ? "a scenario" : null;
        if ((input is not null && AreSame(path, input) ? "the input file" : victim) is { } what)
        {
            throw CommandException.Usage($"{path} is {what}, and writing to it would destroy it", "choose another name");
        }
    }

    /// <summary>Paths cannot show this, because of links and case. .NET has no identity of files, so size and times stand for it.</summary>
    private static bool AreSame(string one, string other)
    {
        return File.Exists(one) && File.Exists(other) && MarkOf(one) is { Length: > 0 } mark && mark == MarkOf(other);

        static (long Length, DateTime, DateTime)? MarkOf(string path) =>
            (File.ResolveLinkTarget(Path.GetFullPath(path), returnFinalTarget: true) ?? new FileInfo(path))
                is FileInfo { Exists: true } file
                ? (file.Length, file.CreationTimeUtc, file.LastWriteTimeUtc)
                : null;
    }

    private static bool IsScenario(string path)
    {
        try
        {
            return Path.GetExtension(path) is ".yaml" or ".yml" && File.Exists(path) && ScenarioFile.LoadDraft(path) is not null;
        }
        catch (ScenarioFormatException)
        {
            return false;
        }
    }
}

/// <summary>Files that commands read: where one cannot be read, the command says so in one line.</summary>
internal static class FileInput
{
    /// <summary>Reads.</summary>
    /// <param name="path">The path, as the user wrote it.</param>
    /// <param name="read">Reads it.</param>
    /// <exception cref="CommandException">It cannot be read.</exception>
    public static T Read<T>(string path, Func<T> read)
    {
        try
        {
            return read();
        }
        catch (Exception failure) when (failure is FileNotFoundException or DirectoryNotFoundException)
        {
            throw CommandException.Usage($"there is no file '{path}'", HiddenEnding(path));
        }
        catch (Exception failure) when (failure is TextFormatException or HistoryFormatException or TraceFormatException)
        {
            throw CommandException.Usage($"{path}: {failure.Message}");
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or ArgumentException or NotSupportedException)
        {
            throw CommandException.Usage(Directory.Exists(path)
                ? $"'{path}' is a directory, not a file"
                : Diagnostic.Because($"cannot read '{path}'", failure.Message));
        }
    }

    /// <summary>Reads text.</summary>
    /// <exception cref="CommandException">It cannot be read.</exception>
    public static string ReadText(string path) => Read(path, () => TextFile.Read(path));

    /// <summary>Windows hides the ending that its editors add, so people do not know it.</summary>
    private static string? HiddenEnding(string path) => File.Exists(path + ".txt") ? $"there is '{path}.txt'" : null;
}

/// <summary>What a run leaves behind where it was asked for: a report, a trace.</summary>
/// <param name="report">Directory of the report, or null.</param>
/// <param name="trace">File of the trace, or null.</param>
internal sealed class RunOutputFiles(string? report, string? trace)
{
    public bool AreWanted => report is not null || trace is not null;

    /// <summary>Finds out before the run whether they can be written.</summary>
    /// <exception cref="CommandException">They cannot.</exception>
    public void Prepare()
    {
        if (report is not null)
        {
            FileOutput.Write(report, () => Directory.CreateDirectory(report));
        }

        if (trace is not null)
        {
            FileOutput.WriteText(trace, static _ => { });
        }
    }

    /// <summary>Writes them, and says where.</summary>
    /// <param name="run">Where to say it; not where a JSON document is wanted.</param>
    /// <param name="evidence">What the report is made of, given the name that its files get.</param>
    /// <param name="name">Beginning of the names of the report's files.</param>
    /// <param name="variant">What distinguishes this run from others of that name.</param>
    /// <param name="steps">The trace.</param>
    public void Write(Invocation run, Func<string, RunEvidence> evidence, string name, string variant, IReadOnlyList<TraceStep> steps)
    {
        if (trace is not null)
        {
            FileOutput.WriteText(trace, text => TraceWriter.Write(steps, text));
            run.Narration.Line(Terminal.Clean($"trace: {trace}"));
        }

        if (report is not null)
        {
            string chosen = ReportName.Choose(report, name, variant);
            string page = Path.Combine(report, $"{chosen}.html");

            // Drawing takes a while, and another variant may run in parallel. The first mark reserves the name.
            ReportName.Mark(page, variant);
            FileOutput.Write(report, () => new RunReport(evidence(chosen)).Write(report, chosen));
            ReportName.Mark(page, variant);
            if (run.Json && chosen != name)
            {
                run.Terminal.ErrorLine(Terminal.Clean($"report: {page}"));
            }

            run.Narration.Line(Terminal.Clean($"report: {page}"));
        }
    }
}
