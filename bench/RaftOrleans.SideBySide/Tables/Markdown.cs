namespace RaftOrleans.SideBySide;

/// <summary>Prints tables to standard output.</summary>
internal static class Markdown
{
    /// <summary>Prints the caption and the head of a table, whose first columns hold text and whose others hold numbers.</summary>
    public static void Head(string caption, string[] texts, params string[] numbers)
    {
        Console.WriteLine($"\n{caption}\n");
        Line([.. texts, .. numbers]);
        Console.WriteLine($"|{string.Concat(texts.Select(static _ => "---|"))}{string.Concat(numbers.Select(static _ => "---:|"))}");
    }

    public static void Line(params string[] cells) => Console.WriteLine($"| {string.Join(" | ", cells)} |");

    public static void Notes(IReadOnlyList<string> notes)
    {
        if (notes.Count > 0)
        {
            Console.WriteLine(string.Concat(notes.Select(static note => $"\n- {note}")));
        }
    }

    /// <summary>Formats a figure, which is missing if there was nothing to measure.</summary>
    public static string Figure(double value, int decimals) => double.IsFinite(value) ? value.ToString($"N{decimals}") : "-";

    public static string Rounds(int count) => count == 1 ? "one round" : $"medians of {count} rounds";
}
