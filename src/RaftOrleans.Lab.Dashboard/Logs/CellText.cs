using System.Text;

namespace RaftOrleans.Lab.Dashboard;

/// <summary>The text in the cell of an entry. Its tooltip and the entry's card have the whole command.</summary>
/// <param name="Width">In average letters. The style sheets choose the type size by it.</param>
internal readonly record struct CellText(string Text, double Width)
{
    private const string Ellipsis = "…";

    public static CellText Of(string text) => new(text, text.EnumerateRunes().Sum(WidthOf));

    /// <summary>The first text that fits, or else the beginning of the last. Smaller type could not be read.</summary>
    public static CellText Fit(double width, params string[] texts)
    {
        if (texts.Select(Of).FirstOrDefault(one => one.Width <= width) is { Text: not null } whole)
        {
            return whole;
        }

        double room = width - Of(Ellipsis).Width;
        return Of(string.Concat(texts[^1].EnumerateRunes().TakeWhile(letter => (room -= WidthOf(letter)) >= 0)) + Ellipsis);
    }

    private static double WidthOf(Rune letter) => letter.Value switch
    {
        // East Asian scripts and pictures.
        >= 0x2600 => 2,
        'm' or 'w' or 'M' or 'W' or '@' or '%' or '…' => 1.6,
        _ => Rune.IsUpper(letter) ? 1.2 : 1,
    };
}
