using System.Text;
using System.Text.RegularExpressions;

namespace RaftOrleans.Lab;

/// <summary>Draws lines, boxes and texts as SVG. Numbers are rounded to one digit, so the same picture gives the same text.</summary>
internal sealed class SvgCanvas
{
    private readonly StringBuilder _content = new();

    /// <summary>How wide texts of a size are at the most, per character; a browser chooses the font.</summary>
    public const double WidthOfCharacter = 0.6;

    public void Line(double x1, double y1, double x2, double y2, ReportColor color, double width = 1, string? dashes = null) =>
        _content.Append(
            $"<line x1=\"{N(x1)}\" y1=\"{N(y1)}\" x2=\"{N(x2)}\" y2=\"{N(y2)}\" style=\"stroke:{V(color)};stroke-width:{N(width)}"
            + $"{(dashes is null ? "" : $";stroke-dasharray:{dashes}")}\"/>\n");

    public void Arrow(double x1, double y1, double x2, double y2, ReportColor color, double width = 1.2, string? dashes = null)
    {
        Line(x1, y1, x2, y2, color, width, dashes);
        double length = Math.Max(1, Math.Sqrt(((x2 - x1) * (x2 - x1)) + ((y2 - y1) * (y2 - y1))));
        (double dx, double dy) = ((x2 - x1) / length, (y2 - y1) / length);
        const double head = 7;
        const double half = 3;
        (double bx, double by) = (x2 - (head * dx), y2 - (head * dy));
        string points = $"{N(x2)},{N(y2)} {N(bx - (half * dy))},{N(by + (half * dx))} {N(bx + (half * dy))},{N(by - (half * dx))}";
        _content.Append($"<polygon points=\"{points}\" style=\"fill:{V(color)}\"/>\n");
    }

    /// <param name="opacity">Opacity of the filling.</param>
    /// <param name="tip">Tooltip, or null.</param>
    public void Box(
        double x,
        double y,
        double width,
        double height,
        ReportColor? fill,
        ReportColor? stroke = null,
        double opacity = 1,
        double radius = 0,
        string? tip = null)
    {
        string corners = radius == 0 ? "" : $" rx=\"{N(radius)}\"";
        string filled = fill is { } color ? $"fill:{V(color)}{(opacity < 1 ? $";fill-opacity:{F(opacity)}" : "")}" : "fill:none";
        string border = stroke is { } line ? $";stroke:{V(line)}" : "";
        _content.Append(
            $"<rect x=\"{N(x)}\" y=\"{N(y)}\" width=\"{N(Math.Max(0, width))}\" height=\"{N(Math.Max(0, height))}\"{corners} "
            + $"style=\"{filled}{border}\"");
        End("rect", tip);
    }

    public void Dot(double x, double y, double radius, ReportColor color, string? tip = null)
    {
        _content.Append($"<circle cx=\"{N(x)}\" cy=\"{N(y)}\" r=\"{N(radius)}\" style=\"fill:{V(color)}\"");
        End("circle", tip);
    }

    public void Cross(double x, double y, double size, ReportColor color)
    {
        Line(x - size, y - size, x + size, y + size, color, 1.6);
        Line(x - size, y + size, x + size, y - size, color, 1.6);
    }

    /// <param name="x">Its beginning, middle or end, by the anchor.</param>
    /// <param name="anchor"><c>start</c>, <c>middle</c> or <c>end</c>.</param>
    /// <param name="hasHalo">Whether it has a rim of the background's colour, so that it can be read over lines.</param>
    public void Text(
        double x,
        double y,
        string text,
        ReportColor color = ReportColor.Ink,
        double size = 11,
        string anchor = "start",
        bool isBold = false,
        bool hasHalo = false)
    {
        string halo = hasHalo ? $";stroke:{V(ReportColor.Paper)};stroke-width:5;stroke-linejoin:round;paint-order:stroke" : "";
        _content.Append(
            $"<text x=\"{N(x)}\" y=\"{N(y)}\" text-anchor=\"{anchor}\" style=\"fill:{V(color)};font-size:{N(size)}px"
            + $"{(isBold ? ";font-weight:600" : "")}{halo}\">{XmlText.Escape(text)}</text>\n");
    }

    /// <param name="title">Description for screen readers.</param>
    public string Element(double width, double height, string title) =>
        $"<svg xmlns=\"http://www.w3.org/2000/svg\" role=\"img\" viewBox=\"0 0 {N(width)} {N(height)}\" "
        + $"width=\"{N(width)}\" height=\"{N(height)}\" "
        + $"font-family=\"system-ui, sans-serif\"><title>{XmlText.Escape(title)}</title>\n{_content}</svg>";

    /// <summary>A text that is no longer than there is room for.</summary>
    /// <returns>The text, shortened with an ellipsis; empty where there is room for nothing.</returns>
    public static string Fit(string text, double room, double size)
    {
        int most = (int)(room / (size * WidthOfCharacter));
        return text.Length <= most ? text : most < 3 ? "" : Excerpt.Of(text, most - 1, "…");
    }

    private static string V(ReportColor color) => ReportColors.Variable(color);

    private static string N(double number) => Math.Round(number, 1).ToString("0.#");

    private static string F(double number) => number.ToString("0.##");

    private void End(string element, string? tip) =>
        _content.Append(tip is null ? "/>\n" : $"><title>{XmlText.Escape(tip)}</title></{element}>\n");
}

/// <summary>Makes a file of a picture, or prepares several for one page.</summary>
internal static partial class SvgText
{
    private const RegexOptions Plain = RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture;

    /// <summary>A picture as a file of its own: with the colours, light or dark as the reader has chosen, and a background.</summary>
    /// <param name="svg">An element <c>svg</c> whose colours are those of <see cref="ReportColors"/>.</param>
    public static string Document(string svg)
    {
        int end = EndOfStartTag(svg);
        string style = $"<style>{ReportColors.Css}svg{{background:{ReportColors.Variable(ReportColor.Paper)}}}</style>";
        return string.Concat(svg.AsSpan(0, end), "\n", style, svg.AsSpan(end)) + "\n";
    }

    /// <summary>Gives the names inside a picture a prefix, because two pictures on one page must not share them.</summary>
    /// <param name="prefix">The prefix; a letter first.</param>
    public static string WithPrefix(string svg, string prefix)
    {
        string named = IdAttribute().Replace(svg, $" id=\"{prefix}${{name}}\"");
        named = UrlReference().Replace(named, $"=\"url(#{prefix}${{name}})\"");
        return HrefReference().Replace(named, $" href=\"#{prefix}${{name}}\"");
    }

    private static int EndOfStartTag(string svg)
    {
        if (!svg.StartsWith("<svg", StringComparison.Ordinal))
        {
            throw new ArgumentException("the picture does not begin with <svg", nameof(svg));
        }

        return svg.IndexOf('>', StringComparison.Ordinal) + 1;
    }

    [GeneratedRegex(" id=\"(?<name>[^\"]*)\"", Plain, Timeout.Infinite)]
    private static partial Regex IdAttribute();

    [GeneratedRegex("=\"url\\(#(?<name>[^)]*)\\)\"", Plain, Timeout.Infinite)]
    private static partial Regex UrlReference();

    [GeneratedRegex(" href=\"#(?<name>[^\"]*)\"", Plain, Timeout.Infinite)]
    private static partial Regex HrefReference();
}

/// <summary>Any text as a part of an HTML page or an SVG picture.</summary>
internal static class XmlText
{
    /// <summary>Escapes text for XML content and quoted attributes. Characters that XML cannot hold become U+FFFD.</summary>
    public static string Escape(string text) => string.Concat(text.EnumerateRunes().Select(Escape));

    // Half a surrogate pair arrives here as U+FFFD.
    private static string Escape(Rune rune) => rune.Value switch
    {
        '<' => "&lt;",
        '>' => "&gt;",
        '&' => "&amp;",
        '"' => "&quot;",
        '\'' => "&#39;",
        (< ' ' and not ('\t' or '\n' or '\r')) or '\uFFFE' or '\uFFFF' => "\uFFFD",
        _ => rune.ToString(),
    };
}
