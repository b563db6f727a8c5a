using System.Text;
using System.Text.Json;
using Spectre.Console;
using Spectre.Console.Rendering;

namespace RaftOrleans.Client;

/// <summary>Writes what commands have to say. On a terminal with colours and borders; into a pipe plain and never wrapped.</summary>
internal sealed class Terminal
{
    private readonly ConsoleHost _host;
    private readonly bool _canRedraw;

    public Terminal(ConsoleHost host)
    {
        _host = host;
        _canRedraw = host.OutputIsTerminal && host.Variable("TERM") != "dumb";
        HasColours = _canRedraw && string.IsNullOrEmpty(host.Variable("NO_COLOR"));
    }

    public IAnsiConsole Ansi => field ??= Make(HasColours);

    public bool HasColours { get; }

    /// <summary>What the user has typed for the current command. A complaint that repeats it keeps it whole.</summary>
    public IReadOnlyList<string> Typed { get; set; } = [];

    /// <summary>What has become of the output of the current command.</summary>
    public CommandOutput Output { get; set; } = new();

    /// <summary>A screen that can be redrawn, or null.</summary>
    public IAnsiConsole? Screen => _canRedraw ? Make(ansi: true, isRedrawn: true) : null;

    public Table NewTable(params Column[] columns) =>
        new Table { Border = _host.OutputIsTerminal ? TableBorder.Rounded : TableBorder.None }.AddColumns(
        [
            .. columns.Where(static column => !column.IsHidden)
                .Select(static column => new TableColumn(Markup.Escape(Clean(column.Title))) { Alignment = column.Alignment }),
        ]);

    /// <summary>Prints a row for each item. Titles and cells are plain text, and may come from a server or a file.</summary>
    /// <param name="cells">The cells of an item, one for each column, also for hidden ones.</param>
    public void Table<T>(Column[] columns, IEnumerable<T> items, Func<T, string?[]> cells)
    {
        Table table = NewTable(columns);
        foreach (T item in items)
        {
            table.AddRow(cells(item).Where((_, place) => !columns[place].IsHidden).Select(static cell => new Text(Clean(cell))));
        }

        Write(table);
    }

    /// <inheritdoc cref="Table{T}"/>
    public void Table(Column[] columns, IEnumerable<string?[]> rows) => Table(columns, rows, static row => row);

    /// <summary>The table as it fits the terminal.</summary>
    public IRenderable Fit(Table table) => TableLayout.Fit(table, Ansi);

    public void Write(Table table)
    {
        if (_host.OutputIsTerminal)
        {
            Ansi.Write(Fit(table));
            return;
        }

        // The last column's padding is of no use in a file.
        using var text = new StringWriter();
        Make(ansi: false, text).Write(table);
        foreach (string line in text.ToString().TrimEnd('\n').Split('\n'))
        {
            Verbatim(line.TrimEnd());
        }
    }

    /// <summary>Writes a line for people. On a terminal it breaks between words, and its further lines are indented.</summary>
    public void Line(string text = "")
    {
        foreach (string line in _host.OutputIsTerminal ? Fitted(text) : [text])
        {
            Verbatim(line);
        }
    }

    /// <summary>Writes what a user may copy or a program may read, such as a value or the text of a file.</summary>
    public void Verbatim(string text)
    {
        Output.NoteLine(isLost: _host.OutputClosed.IsCancellationRequested);
        _host.Out.WriteLine(text);
    }

    /// <summary>Writes a text behind a label. On a terminal it wraps between words, and further lines begin below the first.</summary>
    /// <param name="style">A style of Spectre for the text, or null.</param>
    public void Wrapped(string text, string label = "", string? style = null)
    {
        string indent = new(' ', label.Length);
        foreach (string line in _host.OutputIsTerminal ? LineBreaks.Of(text, _host.Columns - label.Length) : [text])
        {
            if (style is not null && HasColours)
            {
                MarkupLine($"{Markup.Escape(label)}[{style}]{Markup.Escape(line)}[/]");
            }
            else
            {
                Verbatim(label + line);
            }

            label = indent;
        }
    }

    /// <summary>Whether a line is printed without a break.</summary>
    public bool Fits(string line) => !_host.OutputIsTerminal || line.Length <= _host.Columns;

    /// <summary>Writes text from outside, which may have several lines.</summary>
    public void Lines(string text, string indent = "")
    {
        foreach (string line in text.ReplaceLineEndings("\n").Split('\n'))
        {
            Line(indent + Clean(line));
        }
    }

    /// <summary>Writes a question; the answer stands behind it.</summary>
    public void Prompt(string text)
    {
        _host.Out.Write(text);
        _host.Out.Flush();
    }

    /// <summary>Writes a line with Spectre's markup; what comes from outside must be escaped.</summary>
    public void MarkupLine(string markup) => Ansi.MarkupLine(markup);

    /// <summary>Writes the command's one JSON document.</summary>
    public void Json<T>(T document) => Verbatim(JsonSerializer.Serialize(document, WireJson.Indented));

    /// <summary>Writes one of many JSON documents, each on a line of its own.</summary>
    public void JsonLine<T>(T document) => Verbatim(JsonSerializer.Serialize(document, WireJson.Compact));

    /// <summary>As <see cref="Line"/>, to standard error.</summary>
    public void ErrorLine(string text)
    {
        foreach (string line in _host.ErrorIsTerminal ? Fitted(text) : [text])
        {
            _host.Error.WriteLine(line);
        }
    }

    /// <summary>Prints what is wrong, its cause and what to do, a line each.</summary>
    public void Complain(string message, string? advice = null) => Complain(Diagnostic.Parse(message, Typed), advice);

    internal void Complain(Exception failure) => Complain(Diagnostic.Of(failure, Typed), (failure as CommandException)?.Advice);

    private void Complain(Diagnostic error, string? advice)
    {
        Output.Errors.Add(error with { Hint = (error.Hint ?? advice) is null ? null : Prose.Sentences(error.Hint, advice) });
        Print("error", error, advice);
    }

    /// <summary>Prints the errors of a failed command as its JSON document, unless it has printed one.</summary>
    public void ErrorsAsJson(int exitCode)
    {
        if (Output is { HasLines: false, Errors: [var first, ..] all })
        {
            Json(new { Error = first.What, first.Cause, first.Hint, ExitCode = exitCode, Errors = all.Select(static one => $"{one}") });
        }
    }

    private void Print(string severity, Diagnostic message, string? advice)
    {
        foreach (string line in message.Lines(severity, advice))
        {
            ErrorLine(Clean(line));
        }
    }

    public void Warn(string message, string? advice = null) => Print("warning", Diagnostic.Parse(message, Typed), advice);

    /// <summary>
    /// Text from outside, without control characters, which could drive the terminal, and without what is no character at all: half a
    /// surrogate pair, U+FFFE and U+FFFF.
    /// </summary>
    public static string Clean(string? text) => text is null ? ""
        : !text.AsSpan().ContainsAnyExceptInRange(' ', '~') ? text
        : string.Concat(text.EnumerateRunes().Select(static rune =>
            Rune.IsControl(rune) || rune.Value is 0xFFFE or 0xFFFF ? Rune.ReplacementChar : rune));

    private IEnumerable<string> Fitted(string text) => text.Split('\n').SelectMany(paragraph =>
    {
        // Deeper than a line that belongs to this one, such as the cause of an error.
        string indent = new(' ', paragraph.Length - paragraph.TrimStart(' ').Length + 4);
        return TextWidth.Of(paragraph) <= _host.Columns
            ? [paragraph]
            : LineBreaks.Of(paragraph, _host.Columns, indent.Length).Select((line, place) => place == 0 ? line : indent + line);
    });

    private IAnsiConsole Make(bool ansi, TextWriter? writer = null, bool isRedrawn = false) => AnsiConsole.Create(new AnsiConsoleSettings
    {
        Ansi = ansi ? AnsiSupport.Yes : AnsiSupport.No,
        ColorSystem = HasColours ? ColorSystemSupport.Standard : ColorSystemSupport.NoColors,

        // Without it, a progress bar is printed only when its percentage passes a mark.
        Interactive = isRedrawn ? InteractionSupport.Yes : InteractionSupport.No,
        Out = new HostOutput(_host, writer ?? _host.Out),
        Enrichment = new ProfileEnrichment { UseDefaultEnrichers = false },
    });

    private sealed class HostOutput(ConsoleHost host, TextWriter writer) : IAnsiConsoleOutput
    {
        public TextWriter Writer => writer;

        public bool IsTerminal => host.OutputIsTerminal;

        public int Width => host.OutputIsTerminal ? Math.Max(20, host.Columns) : ConsoleHost.UnlimitedWidth;

        public int Height => 50;

        public void SetEncoding(System.Text.Encoding encoding)
        {
            // The host's writer has its encoding.
        }
    }
}

/// <summary>A column of a table. A plain title converts to a column that is aligned left.</summary>
internal readonly record struct Column(string Title, Justify? Alignment = null, bool IsHidden = false)
{
    public static implicit operator Column(string title) => new(title);

    public static Column Right(string title) => new(title, Justify.Right);

    public Column OnlyIf(bool isShown) => this with { IsHidden = !isShown };
}
