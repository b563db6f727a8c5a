namespace RaftOrleans.Client;

/// <summary>Prints the lines that tell a scenario or a failed course test.</summary>
internal static class TranscriptPrinter
{
    /// <summary>The width of the time before an event in a picture, with its indent.</summary>
    private const int EventMargin = 13;

    public static void Print(Terminal terminal, IEnumerable<TranscriptLine> lines)
    {
        TranscriptLine[] all = [.. lines];

        // Rows that wrap are no picture any more, so they give up their margin first.
        bool isTight = all.Any(line => line.Kind == LineKind.Picture && !terminal.Fits(line.Margin + line.Text));
        foreach (TranscriptLine line in all)
        {
            bool isDrawn = line.Kind is LineKind.Picture or LineKind.Legend;
            string margin = isDrawn && isTight ? "" : line.Margin;
            foreach (string text in line.Text.ReplaceLineEndings("\n").Split('\n').Select(Terminal.Clean))
            {
                if (isDrawn && terminal.Fits(margin + text))
                {
                    terminal.Line(margin + text);
                }
                else
                {
                    int indent = IndentOf(line.Kind, text);
                    terminal.Wrapped(text[indent..], margin + text[..indent], StyleOf(line.Kind));
                }

                margin = new string(' ', margin.Length);
            }
        }
    }

    /// <summary>How much of a text's beginning its further lines leave free.</summary>
    private static int IndentOf(LineKind kind, string text) => kind switch
    {
        LineKind.Picture => Math.Min(EventMargin, text.Length),
        LineKind.Legend => text.Length - text.TrimStart().Length,
        _ => 0,
    };

    private static string? StyleOf(LineKind kind) => kind switch
    {
        LineKind.Question => "bold",
        LineKind.Broken => "bold red",
        LineKind.Hint => "yellow",
        _ => null,
    };
}
