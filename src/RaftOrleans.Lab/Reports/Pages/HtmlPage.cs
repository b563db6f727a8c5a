using System.Text;

namespace RaftOrleans.Lab;

/// <summary>
/// Builds a self-contained HTML page without scripts, whose own policy forbids to load anything. All texts are escaped; pictures are taken
/// as they are. The page is well-formed XML.
/// </summary>
internal sealed class HtmlPage
{
    private readonly StringBuilder _body = new();
    private readonly string _title;
    private int _pictures;
    private bool _isInSection;

    public HtmlPage(string title, string? lead = null)
    {
        _title = title;
        _body.Append($"<header><h1>{XmlText.Escape(title)}</h1>");
        if (lead is not null)
        {
            _body.Append($"<p class=\"lead\">{XmlText.Escape(lead)}</p>");
        }

        _body.Append("</header>\n");
    }

    /// <summary>Begins a section; the one before it ends.</summary>
    public HtmlPage Section(string heading)
    {
        EndSection();
        _body.Append($"<section>\n<h2>{XmlText.Escape(heading)}</h2>\n");
        _isInSection = true;
        return this;
    }

    public HtmlPage Heading(string heading) => Append($"<h3>{XmlText.Escape(heading)}</h3>\n");

    public HtmlPage Paragraph(string text, HtmlTone tone = HtmlTone.Plain) => Append($"<p{Class(tone)}>{XmlText.Escape(text)}</p>\n");

    /// <summary>A verdict or another sentence that must not be missed.</summary>
    public HtmlPage Banner(string text, HtmlTone tone) => Append($"<p class=\"banner {Name(tone)}\">{XmlText.Escape(text)}</p>\n");

    public HtmlPage Facts(IEnumerable<(string Name, string Value)> facts)
    {
        _body.Append("<dl>");
        foreach ((string name, string value) in facts)
        {
            _body.Append($"<div><dt>{XmlText.Escape(name)}</dt><dd>{XmlText.Escape(value)}</dd></div>");
        }

        return Append("</dl>\n");
    }

    /// <summary>Text as it is, in a fixed width: commands, logs, files.</summary>
    public HtmlPage Code(string text) => Append($"<pre>{XmlText.Escape(text)}</pre>\n");

    /// <param name="rows">Its rows, each with a cell for every column.</param>
    /// <exception cref="ArgumentException">A row has more cells, or fewer.</exception>
    public HtmlPage Table(IReadOnlyList<HtmlColumn> columns, IEnumerable<IReadOnlyList<HtmlCell>> rows)
    {
        _body.Append("<div class=\"scroll\"><table><thead><tr>");
        foreach (HtmlColumn column in columns)
        {
            _body.Append($"<th scope=\"col\"{(column.IsNumber ? " class=\"number\"" : "")}>{XmlText.Escape(column.Title)}</th>");
        }

        _body.Append("</tr></thead><tbody>\n");
        foreach (IReadOnlyList<HtmlCell> row in rows)
        {
            AppendRow(columns, row);
        }

        return Append("</tbody></table></div>\n");
    }

    /// <param name="chart">The chart; its title stands above it.</param>
    public HtmlPage Chart(Chart chart, string? caption = null) => Heading(chart.Title).Picture(ChartSvg.Element(chart), caption);

    /// <summary>A chart with a link that saves it. The link holds the file, so it works wherever the page is sent.</summary>
    internal HtmlPage SavableChart(Chart chart, string file)
    {
        string data = Convert.ToBase64String(Encoding.UTF8.GetBytes(ChartSvg.Document(chart)));
        return Chart(chart).Append(
            $"<p><a class=\"muted\" download=\"{XmlText.Escape(file)}\" href=\"data:image/svg+xml;base64,{data}\">Save as SVG</a></p>\n");
    }

    /// <param name="svg">An element <c>svg</c>, taken as it is but for the names in it, which are made unique on the page.</param>
    /// <param name="fitsWidth">Whether it is made smaller where the page is narrow; else it is scrolled.</param>
    public HtmlPage Picture(string svg, string? caption = null, bool fitsWidth = true)
    {
        _pictures++;
        _body.Append($"<figure{(fitsWidth ? " class=\"fits\"" : "")}><div class=\"scroll\">\n");
        _body.Append(SvgText.WithPrefix(svg, $"p{_pictures}-")).Append("\n</div>");
        if (caption is not null)
        {
            _body.Append($"<figcaption>{XmlText.Escape(caption)}</figcaption>");
        }

        return Append("</figure>\n");
    }

    /// <summary>Adds content that the reader can open.</summary>
    /// <param name="content">Adds it; sections cannot begin in it.</param>
    public HtmlPage Details(string summary, Action<HtmlPage> content)
    {
        _body.Append($"<details><summary>{XmlText.Escape(summary)}</summary>\n");
        content(this);
        return Append("</details>\n");
    }

    public override string ToString()
    {
        var page = new StringBuilder();
        page.Append("<!DOCTYPE html>\n<html lang=\"en\">\n<head>\n<meta charset=\"utf-8\" />\n");
        page.Append("<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\" />\n");
        page.Append("<meta http-equiv=\"Content-Security-Policy\" content=\"default-src 'none'; style-src 'unsafe-inline'\" />\n");
        page.Append($"<title>{XmlText.Escape(_title)}</title>\n<style>\n{ReportColors.Css}{HtmlStyle.Css}</style>\n");
        page.Append("</head>\n<body>\n<main>\n");
        page.Append(_body);
        page.Append(_isInSection ? "</section>\n" : "");
        return page.Append("</main>\n</body>\n</html>\n").ToString();
    }

    private static string Name(HtmlTone tone) => tone.ToString().ToLowerInvariant();

    private static string Class(HtmlTone tone) => tone == HtmlTone.Plain ? "" : $" class=\"{Name(tone)}\"";

    private void AppendRow(IReadOnlyList<HtmlColumn> columns, IReadOnlyList<HtmlCell> row)
    {
        if (row.Count != columns.Count)
        {
            throw new ArgumentException($"a row has {row.Count} cells in a table of {columns.Count} columns", nameof(row));
        }

        _body.Append("<tr>");
        for (int i = 0; i < row.Count; i++)
        {
            string classes = $"{(columns[i].IsNumber ? "number " : "")}{(row[i].Tone == HtmlTone.Plain ? "" : Name(row[i].Tone))}".Trim();
            _body.Append($"<td{(classes.Length == 0 ? "" : $" class=\"{classes}\"")}>{XmlText.Escape(row[i].Text)}</td>");
        }

        _body.Append("</tr>\n");
    }

    private HtmlPage Append(string html)
    {
        _body.Append(html);
        return this;
    }

    private void EndSection()
    {
        _body.Append(_isInSection ? "</section>\n" : "");
        _isInSection = false;
    }
}

/// <param name="Text">Any text; line breaks are kept.</param>
internal readonly record struct HtmlCell(string Text, HtmlTone Tone = HtmlTone.Plain)
{
    public static implicit operator HtmlCell(string text) => new(text);

    public static HtmlCell FromString(string text) => new(text);
}

/// <param name="IsNumber">Whether it holds numbers, which stand at the right.</param>
internal readonly record struct HtmlColumn(string Title, bool IsNumber = false)
{
    public static implicit operator HtmlColumn(string title) => new(title);

    public static HtmlColumn FromString(string title) => new(title);
}

internal enum HtmlTone
{
    Plain,

    Good,

    Bad,

    Unsure,

    Muted,
}

internal static class HtmlStyle
{
    public const string Css =
        """
        *{box-sizing:border-box}
        body{margin:0;background:var(--paper);color:var(--ink);font:15px/1.5 system-ui,-apple-system,"Segoe UI",sans-serif}
        main{max-width:1100px;margin:0 auto;padding:28px 24px 64px}
        h1{font-size:1.7rem;line-height:1.25;margin:0 0 .4rem}
        h2{font-size:1.2rem;margin:2.4rem 0 .7rem;padding-bottom:.3rem;border-bottom:1px solid var(--grid)}
        h3{font-size:1rem;margin:1.4rem 0 .4rem}
        p{margin:.5rem 0;max-width:75ch;white-space:pre-line}
        .lead{font-size:1.05rem;color:var(--muted)}
        dl{display:flex;flex-wrap:wrap;gap:.9rem 2rem;margin:.8rem 0}
        dt{font-size:.78rem;color:var(--muted)}
        dd{margin:0;font-weight:600;font-variant-numeric:tabular-nums;overflow-wrap:anywhere}
        .scroll{overflow-x:auto}
        table{border-collapse:collapse;margin:.6rem 0;font-size:.92rem}
        th,td{text-align:left;vertical-align:top;padding:.3rem .9rem .3rem 0;border-bottom:1px solid var(--grid)}
        td{white-space:pre-line;overflow-wrap:break-word}
        th{font-weight:600;color:var(--muted);font-size:.82rem;white-space:nowrap}
        .number{text-align:right;font-variant-numeric:tabular-nums;white-space:nowrap}
        pre{background:var(--panel);border:1px solid var(--grid);border-radius:6px;padding:.7rem .9rem;margin:.6rem 0;
          overflow-x:auto;font:13px/1.5 ui-monospace,Menlo,Consolas,monospace}
        figure{margin:.8rem 0 1.2rem}
        figure svg{display:block}
        figure.fits svg{max-width:100%;height:auto}
        figcaption{font-size:.86rem;color:var(--muted);margin-top:.3rem;max-width:85ch}
        details{margin:.6rem 0}
        summary{cursor:pointer;color:var(--muted)}
        .good{color:var(--good)}
        .bad{color:var(--bad)}
        .unsure{color:var(--unsure)}
        .muted{color:var(--muted)}
        td.good,td.bad,td.unsure{font-weight:600}
        .banner{max-width:none;border-left:4px solid currentColor;background:var(--panel);padding:.6rem .9rem;
          border-radius:0 6px 6px 0;font-weight:600}
        @media print{main{max-width:none;padding:0}section{break-inside:avoid-page}}

        """;
}
