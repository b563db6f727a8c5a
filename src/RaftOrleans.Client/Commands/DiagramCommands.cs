using System.CommandLine;
using System.Text;

namespace RaftOrleans.Client;

/// <summary>Draws traces: <c>diagram</c>. It needs no server.</summary>
internal sealed class DiagramCommands : ICommandGroup
{
    private const string Svg = "svg";
    private const string Mermaid = "mermaid";

    private readonly Argument<string> _file = new("trace")
    {
        Description = "A trace that --trace or --report has written, or a run that fuzz, shrink or a test has written",
        HelpName = "trace",
    };

    private readonly Option<string?> _from = new("--from")
    {
        Description = "Begin at this time of the trace, such as 1.2s",
        HelpName = "time",
    };

    private readonly Option<string?> _to = new("--to") { Description = "End at this time of the trace", HelpName = "time" };

    private readonly Option<string?> _format = new("--format")
    {
        Description =
            "svg (a space-time diagram) or mermaid (a sequence diagram as text) [default: from the extension of --out, otherwise svg]",
        HelpName = "svg|mermaid",
    };

    private readonly Option<string?> _out = new("--out", "-o")
    {
        Description = "Write to this file instead of standard output",
        HelpName = "file",
    };

    private readonly Option<int> _messages = new("--messages")
    {
        Description = $"Maximum number of messages to draw, 1 to {DiagramOptions.LargestMaxMessages}",
        DefaultValueFactory = _ => DiagramOptions.DefaultMaxMessages,
        HelpName = "n",
    };

    private readonly Option<string?> _node = NodeProgramOption.Create();

    public IEnumerable<Command> Create(CommandScope scope)
    {
        _format.AcceptOnly(Svg, Mermaid);
        yield return scope.Handle(
            new Command("diagram", "Draw a trace: who sent what to whom, and what became of it. No server is needed")
            {
                _file, _from, _to, _format, _out, _messages, _node, NodeProgramOption.CreateLag(), VariantOptions.CreateFile(),
            },
            (run, cancellation) => Task.FromResult(Run(run, cancellation)));
    }

    private int Run(Invocation run, CancellationToken cancellation)
    {
        DiagramOptions options = Options(run);
        string? path = run.Get(_out);
        string format = run.Get(_format) ?? (Path.GetExtension(path) is ".mmd" or ".md" or ".mermaid" ? Mermaid : Svg);
        IReadOnlyList<TraceStep> steps = Steps(run, cancellation);
        string text = format == Svg ? SvgText.Document(SpaceTimeDiagram.Draw(steps, options)) : MermaidDiagram.Write(steps, options);
        IReadOnlyList<string> leftOut = SpaceTimeDiagram.LeftOut(steps, options);
        if (path is not null)
        {
            FileOutput.WriteText(path, file => file.Write(text));
        }

        if (run.Json)
        {
            string? printed = path is null ? text : null;
            run.Terminal.Json(new { Format = format, File = path, Steps = steps.Count, LeftOut = leftOut, Text = printed });
        }
        else if (path is null)
        {
            run.Terminal.Verbatim(text.TrimEnd('\n'));
        }
        else
        {
            run.Terminal.Line($"wrote {Terminal.Clean(path)}");
            foreach (string words in leftOut)
            {
                run.Terminal.Line($"  left out: {words}");
            }
        }

        return ExitCode.Done;
    }

    private DiagramOptions Options(Invocation run)
    {
        int messages = run.InRange(_messages, 1, DiagramOptions.LargestMaxMessages);

        const string allowed = "of 0 or more, for example 1.2s or 350ms";
        var options = new DiagramOptions
        {
            From = run.Duration(_from, "s", allowed),
            To = run.Duration(_to, "s", allowed),
            MaxMessages = messages,
        };
        return options.From > options.To
            ? throw CommandException.Usage($"--from {run.Get(_from)} is after --to {run.Get(_to)}")
            : options;
    }

    /// <summary>The steps of a trace, or of a run, which is made again for them.</summary>
    private IReadOnlyList<TraceStep> Steps(Invocation run, CancellationToken cancellation)
    {
        string path = run.Get(_file);
        FailingRun? recorded = Path.GetExtension(path) == ".json" ? SearchCommands.Load(path) : null;
        using NodePool? nodes = NodeProgramOption.Open(run, _node, cancellation);
        return recorded is null && nodes is not null ? throw CommandException.Usage($"--node replays a run, but {path} is a trace")
            : recorded is null ? Read(path)
            : (nodes is null ? recorded : new GuestSearch(nodes).Examine(recorded.Plan, 0).Run).Record().Trace;
    }

    private static IReadOnlyList<TraceStep> Read(string path) => FileInput.Read(path, () =>
    {
        using FileStream file = File.OpenRead(path);
        using var text = new StreamReader(TextFile.ToUtf8(file), new UTF8Encoding(false, throwOnInvalidBytes: true));
        try
        {
            return TraceReader.Read(text) is { Count: > 0 } steps ? steps : throw CommandException.Usage($"{path}: it has no steps");
        }
        catch (DecoderFallbackException)
        {
            // Reading it as a whole tells where the bytes are that are no text.
            _ = TextFile.Read(path);
            throw;
        }
    });
}
