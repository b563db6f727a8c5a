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

    /// <summary>Breaks a text at spaces. A word that is longer than the width gets a line of its own.</summary>
    public static IEnumerable<string> Wrap(string text, int width)
    {
        List<string> line = [];
        int taken = 0;
        foreach (string word in text.Split(' '))
        {
            if (line.Count > 0 && taken + Of(word) > width)
            {
                yield return string.Join(' ', line);
                (line, taken) = ([], 0);
            }

            line.Add(word);
            taken += Of(word) + 1;
        }

        yield return string.Join(' ', line);
    }
}
