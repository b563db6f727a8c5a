using Spectre.Console;
using Spectre.Console.Rendering;

namespace RaftOrleans.Client;

/// <summary>
/// Fits a table into a terminal without breaking words, which Spectre.Console does in every column of a table that is too wide. First the
/// borders go, then cells wrap between words, and then the last columns move to a table of their own.
/// </summary>
internal sealed class TableLayout
{
    private readonly Table _table;
    private readonly int _width;

    /// <summary>For each column, the width of its longest word and of its longest line.</summary>
    private readonly (int Word, int Line)[] _needs;

    private TableLayout(Table table, RenderOptions options, int width)
    {
        (_table, _width) = (table, width);
        _needs = new (int, int)[table.Columns.Count];
        for (int i = 0; i < _needs.Length; i++)
        {
            string[] lines = [.. table.Rows.Select(row => row[i]).Append(table.Columns[i].Header).SelectMany(cell => LinesOf(cell, options))];

            // Only a word that is longer than the room beside the first column is broken.
            int room = i == 0 ? width / 2 : width - _needs[0].Word - 1;
            int word = lines.SelectMany(static line => line.Split(' ')).Max(TextWidth.Of);
            _needs[i] = (Math.Clamp(word, 1, room), Math.Max(1, lines.Max(TextWidth.Of)));
        }
    }

    public static IRenderable Fit(Table table, IAnsiConsole console)
    {
        TableLayout layout = new(table, RenderOptions.Create(console), console.Profile.Width);
        return layout._needs.Sum(static need => need.Line + 3) + 1 <= layout._width
            ? table
            : new Rows(layout.Parts().SelectMany(part => (IRenderable[])[new Text(" "), layout.WithoutBorders(part)]).Skip(1));
    }

    private static string[] LinesOf(IRenderable cell, RenderOptions options) =>
        string.Concat(cell.Render(options, ConsoleHost.UnlimitedWidth).Select(static segment => segment.Text)).ReplaceLineEndings("\n").Split('\n');

    /// <summary>The columns of each table. The first column names the rows, so every table repeats it.</summary>
    private IEnumerable<List<int>> Parts()
    {
        List<int> part = [0];
        for (int column = 1; column < _needs.Length; column++)
        {
            if (part.Sum(i => _needs[i].Word + 1) + _needs[column].Word > _width)
            {
                yield return part;
                part = [0];
            }

            part.Add(column);
        }

        yield return part;
    }

    private Table WithoutBorders(List<int> columns)
    {
        int[] widths = [.. columns.Select(i => _needs[i].Word)];
        int gaps = columns.Count - 1;
        int spare = _width - widths.Sum() - gaps;

        // Wider gaps are easier to read, but not worth a wrapped line.
        int missing = columns.Sum(i => _needs[i].Line - _needs[i].Word);
        int gap = spare >= missing + gaps || (spare < missing && spare >= 4 * gaps) ? 2 : 1;
        for (spare -= (gap - 1) * gaps; spare > 0; spare--)
        {
            int[] wrapping = [.. Enumerable.Range(0, widths.Length).Where(at => widths[at] < _needs[columns[at]].Line)];
            if (wrapping.Length > 0)
            {
                widths[wrapping.MinBy(at => widths[at])]++;
            }
        }

        Table part = new() { Border = TableBorder.None };
        foreach ((int at, int column) in columns.Index())
        {
            TableColumn whole = _table.Columns[column];
            part.AddColumn(new TableColumn(whole.Header)
            {
                Alignment = whole.Alignment,
                Width = widths[at],
                Padding = new Padding(0, 0, at < gaps ? gap : 0, 0),
            });
        }

        foreach (TableRow row in _table.Rows)
        {
            part.AddRow(columns.Select(i => row[i]));
        }

        return part;
    }
}
