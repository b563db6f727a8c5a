namespace RaftOrleans.Client;

/// <summary>Saves and prints what a user's nodes have written to standard error.</summary>
internal sealed class StandardErrorReport
{
    private const string Ending = ".stderr.log";
    private const int MaxPrintedLines = 10;

    private readonly StandardErrorLog _log;

    private StandardErrorReport(StandardErrorLog log, string? file) => (_log, File) = (log, file);

    /// <summary>The file with all lines; null if there are none, or if it cannot be written.</summary>
    public string? File { get; }

    private string FileLine => $"standard error of all nodes: {Terminal.Clean(File)}";

    /// <summary>Writes the file. An error is only printed, because the result of the run matters more.</summary>
    /// <param name="stem">The path of the file without its ending.</param>
    public static StandardErrorReport Save(Terminal terminal, StandardErrorLog log, string stem)
    {
        string path = stem + Ending;
        try
        {
            FileOutput.Write(path, () => Write(log, path));
            return new StandardErrorReport(log, log.Lines.Count == 0 ? null : path);
        }
        catch (CommandException failure)
        {
            terminal.Complain(failure.Message, null);
            return new StandardErrorReport(log, null);
        }
    }

    /// <summary>Saves and prints the lines. With <c>--json</c> it only names the file, on standard error.</summary>
    public static void Show(Invocation run, StandardErrorLog log, string stem, TimeSpan? until)
    {
        StandardErrorReport report = Save(run.Terminal, log, stem);
        if (!run.Json)
        {
            report.Print(run.Terminal, until);
        }
        else if (report.File is not null)
        {
            run.Terminal.ErrorLine($"note: {report.FileLine}");
        }
    }

    /// <summary>Prints the last lines before a failure, and names the file.</summary>
    /// <param name="until">The time of the failure; null for the end of the run.</param>
    /// <param name="node">The only node whose lines are printed; null for all nodes.</param>
    public void Print(Terminal terminal, TimeSpan? until = null, string? node = null)
    {
        if (_log.Lines.Count == 0)
        {
            terminal.Line("the nodes wrote nothing to standard error; what they print there appears here");
            return;
        }

        StandardErrorLine[] last = [.. _log.Lines.Where(line => !(line.Time > until) && (node ?? line.Node) == line.Node).TakeLast(MaxPrintedLines)];
        if (last.Length > 0)
        {
            terminal.Line($"last lines of {node ?? "the nodes"} on standard error{(until is { } time ? $", up to {time.TotalSeconds:F6} s" : "")}:");
            foreach (StandardErrorLine line in last)
            {
                terminal.Verbatim(Terminal.Clean($"{line}".Replace("\t", "    ", StringComparison.Ordinal)));
            }
        }

        PrintFile(terminal);
    }

    public void PrintFile(Terminal terminal)
    {
        if (File is not null)
        {
            terminal.Line(FileLine);
        }
    }

    private static void Write(StandardErrorLog log, string path)
    {
        if (log.Lines.Count > 0)
        {
            Directory.CreateDirectory(Path.GetDirectoryName(Path.GetFullPath(path))!);
            using StreamWriter text = new(path);
            log.Write(text);
        }
        else if (System.IO.File.Exists(path))
        {
            // The lines of an earlier run would pass for those of this one.
            System.IO.File.Delete(path);
        }
    }
}
