using System.Text;
using Spectre.Console;

namespace RaftOrleans.Client;

/// <summary>Measures text in the columns of a terminal. A Chinese character or an emoji takes two, a combining accent none.</summary>
internal static class TextWidth
{
    public static int Of(string text)
    {
        int width = 0;
        foreach (Rune rune in text.EnumerateRunes())
        {
            width += rune.IsAscii ? 1 : Math.Max(0, rune.ToString().GetCellWidth());
        }

        return width;
    }
}
