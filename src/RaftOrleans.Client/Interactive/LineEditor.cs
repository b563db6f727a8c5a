using System.Text;

namespace RaftOrleans.Client;

/// <summary>
/// Edits one line on a terminal: cursor keys, the usual control keys, history, completion by Tab. A line longer than the terminal is
/// wide scrolls sideways, so that one row is all it ever redraws.
/// </summary>
internal sealed class LineEditor(ConsoleHost host, LineHistory history, Func<string, int, Completion> complete)
{
    private readonly TextWriter _out = host.Out;
    private readonly StringBuilder _text = new();
    private string _prompt = "";
    private string _unsent = "";
    private int _cursor;
    private int _shown;
    private int _recalled;

    private enum Step
    {
        Go,
        Done,
        Cancelled,
        End,
    }

    /// <summary>Whether Ctrl+C has ended the last line.</summary>
    public bool WasCancelled { get; private set; }

    /// <summary>Reads a line.</summary>
    /// <returns>The line, empty when it was cancelled, or null at the end of the input.</returns>
    public string? ReadLine(string prompt)
    {
        _prompt = prompt;
        _recalled = history.Lines.Count;
        _unsent = "";
        Set("");
        while (true)
        {
            Draw();
            Step step = host.Keyboard!.ReadKey() is { } key ? Handle(key) : Step.End;
            if (step == Step.Go)
            {
                continue;
            }

            _cursor = _text.Length;
            Draw();
            WasCancelled = step == Step.Cancelled;
            _out.WriteLine(WasCancelled ? "^C" : "");
            return step switch
            {
                Step.Done => _text.ToString(),
                Step.Cancelled => "",
                _ => null,
            };
        }
    }

    private Step Handle(ConsoleKeyInfo key)
    {
        bool isControl = key.Modifiers.HasFlag(ConsoleModifiers.Control);
        switch (key.Key, isControl)
        {
            case (ConsoleKey.Enter, false) or (ConsoleKey.J or ConsoleKey.M, true):
                return Step.Done;
            case (ConsoleKey.C, true):
                return Step.Cancelled;
            case (ConsoleKey.D, true) when _text.Length == 0:
                return Step.End;
            case (ConsoleKey.Tab, false):
                Complete();
                break;
            case (ConsoleKey.Backspace, false) or (ConsoleKey.H, true):
                Remove(Before(_cursor), _cursor);
                break;
            case (ConsoleKey.Delete, false) or (ConsoleKey.D, true):
                Remove(_cursor, After(_cursor));
                break;
            case (ConsoleKey.LeftArrow, false) or (ConsoleKey.B, true):
                _cursor = Before(_cursor);
                break;
            case (ConsoleKey.RightArrow, false) or (ConsoleKey.F, true):
                _cursor = After(_cursor);
                break;
            case (ConsoleKey.Home, false) or (ConsoleKey.A, true):
                _cursor = 0;
                break;
            case (ConsoleKey.End, false) or (ConsoleKey.E, true):
                _cursor = _text.Length;
                break;
            case (ConsoleKey.UpArrow, false) or (ConsoleKey.P, true):
                Recall(-1);
                break;
            case (ConsoleKey.DownArrow, false) or (ConsoleKey.N, true):
                Recall(1);
                break;
            case (ConsoleKey.K, true):
                Remove(_cursor, _text.Length);
                break;
            case (ConsoleKey.U, true):
                Remove(0, _cursor);
                break;
            case (ConsoleKey.W or ConsoleKey.Backspace, true):
                Remove(WordStart(), _cursor);
                break;
            case (ConsoleKey.L, true):
                _out.Write("\e[2J\e[H");
                break;
            case (_, false) when !char.IsControl(key.KeyChar):
                _text.Insert(_cursor++, key.KeyChar);
                break;
        }

        return Step.Go;
    }

    private void Complete()
    {
        string line = _text.ToString();
        Completion found = complete(line, _cursor);
        if (found.Candidates.Count == 0)
        {
            return;
        }

        string word = line[found.Start.._cursor];
        string common = CommonStart(found.Candidates);
        if (found.Candidates.Count == 1)
        {
            Replace(found.Start, common + " ");
        }
        else if (common.Length > word.Length)
        {
            Replace(found.Start, common);
        }
        else
        {
            _out.WriteLine();
            _out.WriteLine(string.Join("  ", found.Candidates));
        }
    }

    private void Replace(int start, string with)
    {
        Remove(start, _cursor);
        _text.Insert(start, with);
        _cursor = start + with.Length;
    }

    private static string CommonStart(IReadOnlyList<string> words) => words[0][..words.Min(word => word.AsSpan().CommonPrefixLength(words[0]))];

    private void Recall(int by)
    {
        int wanted = _recalled + by;
        if (wanted < 0 || wanted > history.Lines.Count)
        {
            return;
        }

        if (_recalled == history.Lines.Count)
        {
            _unsent = _text.ToString();
        }

        _recalled = wanted;
        Set(wanted == history.Lines.Count ? _unsent : history.Lines[wanted]);
    }

    private void Set(string text)
    {
        _text.Clear().Append(text);
        _cursor = text.Length;
        _shown = 0;
    }

    private void Remove(int from, int to)
    {
        _text.Remove(from, to - from);
        _cursor = from;
    }

    // A character outside the basic plane is two of the buffer's, and never taken apart.
    private int Before(int at) => at == 0 ? 0 : at > 1 && char.IsLowSurrogate(_text[at - 1]) ? at - 2 : at - 1;

    private int After(int at) => at == _text.Length ? at : char.IsHighSurrogate(_text[at]) && at + 1 < _text.Length ? at + 2 : at + 1;

    private int WordStart()
    {
        int at = _cursor;
        while (at > 0 && char.IsWhiteSpace(_text[at - 1]))
        {
            at--;
        }

        while (at > 0 && !char.IsWhiteSpace(_text[at - 1]))
        {
            at--;
        }

        return at;
    }

    private int WidthOf(int from, int to) => TextWidth.Of(_text.ToString(from, to - from));

    private void Draw()
    {
        int prompt = TextWidth.Of(_prompt);
        int room = Math.Max(10, host.Columns - prompt - 1);

        // Counted in columns: a row that overflows would wrap, and the next redraw would repeat the prompt below it.
        int start = _cursor;
        int taken = 0;
        while (start > Math.Min(_shown, _cursor) && taken + WidthOf(Before(start), start) <= room)
        {
            taken += WidthOf(Before(start), start);
            start = Before(start);
        }

        (_shown, int column, int end) = (start, prompt + taken, _cursor);
        while (end < _text.Length && taken + WidthOf(end, After(end)) <= room)
        {
            taken += WidthOf(end, After(end));
            end = After(end);
        }

        _out.Write($"\r{_prompt}{_text.ToString(start, end - start)}\e[K\r\e[{column}C");
        _out.Flush();
    }
}

/// <summary>The lines of a session, the newest last. Lines with a token or a secret are not kept.</summary>
internal sealed class LineHistory
{
    private const int MaxLines = 1_000;

    private readonly List<string> _lines = [];

    public IReadOnlyList<string> Lines => _lines;

    public static bool IsConfidential(string line) =>
        line.Contains("--token", StringComparison.Ordinal) || line.Contains("--secret", StringComparison.Ordinal);

    /// <summary>Keeps a line, unless it is empty or the one before.</summary>
    public void Add(string line)
    {
        string trimmed = line.Trim();
        if (trimmed.Length == 0 || IsConfidential(trimmed) || (_lines.Count > 0 && _lines[^1] == trimmed))
        {
            return;
        }

        _lines.Add(trimmed);
        if (_lines.Count > MaxLines)
        {
            _lines.RemoveAt(0);
        }
    }
}
