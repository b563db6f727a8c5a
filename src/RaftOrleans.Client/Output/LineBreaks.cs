namespace RaftOrleans.Client;

/// <summary>Breaks a text into the lines of a terminal.</summary>
internal static class LineBreaks
{
    /// <summary>Breaks a text at spaces. A word that is longer than the width gets a line of its own.</summary>
    /// <param name="width">The columns of the first line.</param>
    /// <param name="indent">How many columns fewer the other lines have.</param>
    public static IEnumerable<string> Of(string text, int width, int indent = 0)
    {
        string? line = null;
        int room = width;
        int spaces = 0;
        foreach (string piece in Pieces(text, width - indent))
        {
            if (piece.Length == 0)
            {
                spaces++;
                continue;
            }

            string longer = line + new string(' ', spaces) + piece;
            if (line is not null && TextWidth.Of(longer) > room)
            {
                yield return line;
                (longer, room) = (piece, width - indent);
            }

            (line, spaces) = (longer, 1);
        }

        yield return line ?? "";
    }

    /// <summary>
    /// The words, except that a command to copy is one piece. That is one in backticks if it fits a line, and one that ends the text
    /// behind a colon. A break would make two commands of it.
    /// </summary>
    private static IEnumerable<string> Pieces(string text, int width)
    {
        string[] words = text.Split(' ');
        for (int first = 0; first < words.Length; first++)
        {
            int last = first;
            if (words[first] == "raft" && first > 0 && words[first - 1].EndsWith(':'))
            {
                last = words.Length - 1;
            }
            else if (words[first].Count('`') == 1
                && Array.FindIndex(words, first + 1, static word => word.Contains('`', StringComparison.Ordinal)) is > 0 and int end
                && TextWidth.Of(string.Join(' ', words[first..(end + 1)])) <= width)
            {
                last = end;
            }

            yield return string.Join(' ', words[first..(last + 1)]);
            first = last;
        }
    }
}
