namespace RaftOrleans.Client;

/// <summary>Prints the lines that tell a scenario or a failed course test.</summary>
internal static class TranscriptPrinter
{
    public static void Print(Terminal terminal, IEnumerable<TranscriptLine> lines)
    {
        foreach (TranscriptLine line in lines)
        {
            string margin = line.Margin;
            foreach (string text in line.Text.ReplaceLineEndings("\n").Split('\n').Select(Terminal.Clean))
            {
                if (line.Kind == LineKind.Picture)
                {
                    terminal.Line(margin + text);
                }
                else
                {
                    terminal.Wrapped(text, margin, StyleOf(line.Kind));
                }

                margin = new string(' ', margin.Length);
            }
        }
    }

    private static string? StyleOf(LineKind kind) => kind switch
    {
        LineKind.Question => "bold",
        LineKind.Broken => "bold red",
        LineKind.Hint => "yellow",
        _ => null,
    };
}
