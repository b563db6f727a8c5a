using System.Globalization;
using System.Text.RegularExpressions;
using OxyPlot;
using OxyPlot.Annotations;
using OxyPlot.Axes;
using OxyPlot.Legends;
using OxyPlot.Series;

namespace RaftOrleans.Lab;

/// <summary>
/// Draws charts as SVG with OxyPlot. It knows only fixed colours, so stand-ins are replaced by CSS variables afterwards: charts follow the
/// page's dark mode.
/// </summary>
internal static partial class ChartSvg
{
    private const string Font = "system-ui, sans-serif";

    private const double RoomForLabels = 0.25;

    // In pixels.
    private const int CompactWidth = 420;
    private const int RoomForAxis = 80;
    private const int LetterWidth = 8;

    private const RegexOptions Plain = RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture;

    // No real colour of a chart has these values, and they differ in the last part only.
    private const byte StandInRed = 7;
    private const byte StandInGreen = 11;

    public static string Element(Chart chart) => Render(chart, withTitle: false);

    /// <summary>A chart that is no wider than its labels need, so that they stay legible on a phone and grow on a projector.</summary>
    public static string Compact(Chart chart)
    {
        IEnumerable<string> ticks = chart.X.Ticks?.Values ?? [];
        int letters = ticks.SelectMany(static tick => tick.Split('\n')).Select(static line => line.Length).DefaultIfEmpty().Max();
        int width = Math.Max(CompactWidth, RoomForAxis + (ticks.Count() * (letters + 1) * LetterWidth));
        return width < chart.Width
            ? Render(chart with { Width = width }, withTitle: false, LegendPosition.BottomLeft)
            : Element(chart);
    }

    public static string Document(Chart chart) => SvgText.Document(Render(chart, withTitle: true));

    private static string Render(Chart chart, bool withTitle, LegendPosition legend = LegendPosition.RightTop)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(chart.Width, 200, nameof(chart));
        ArgumentOutOfRangeException.ThrowIfGreaterThan(chart.Width, 5_000, nameof(chart));
        ArgumentOutOfRangeException.ThrowIfLessThan(chart.Height, 120, nameof(chart));
        ArgumentOutOfRangeException.ThrowIfGreaterThan(chart.Height, 5_000, nameof(chart));
        PlotModel model = Model(chart, withTitle, legend);
        string svg = SvgExporter.ExportToString(model, chart.Width, chart.Height, false, new ChartTextMeasurer());
        svg = svg[svg.IndexOf("<svg", StringComparison.Ordinal)..].Trim().ReplaceLineEndings("\n");
        svg = FillAttribute().Replace(svg, match => $"style=\"fill:{match.Groups["color"].Value}\"");
        svg = StandIn().Replace(svg, match => ReportColors.Variable((ReportColor)Number(match.Groups["number"].Value)));

        // Scales with the page, and has a name for those who do not see it.
        string size = $"<svg width=\"{chart.Width}\" height=\"{chart.Height}\"";
        string scaled = $"<svg role=\"img\" viewBox=\"0 0 {chart.Width} {chart.Height}\" width=\"{chart.Width}\" height=\"{chart.Height}\"";
        svg = svg.Replace(size, scaled, StringComparison.Ordinal);
        return svg.Insert(svg.IndexOf('>', StringComparison.Ordinal) + 1, $"<title>{XmlText.Escape(chart.Title)}</title>");
    }

    private static PlotModel Model(Chart chart, bool withTitle, LegendPosition legend)
    {
        var model = new PlotModel
        {
            Title = withTitle ? XmlClean(chart.Title) : null,
            TitleFontSize = 14,
            TitleFontWeight = 600,
            DefaultFont = Font,
            DefaultFontSize = 12,
            TextColor = Color(ReportColor.Ink),
            PlotAreaBorderColor = Color(ReportColor.Grid),
            PlotAreaBorderThickness = new OxyThickness(0, 0, 0, 1),
        };
        model.Axes.Add(Axis(chart.X, AxisPosition.Bottom));
        Axis y = Axis(chart.Y, AxisPosition.Left);
        if (chart.Bands.Count + chart.Marks.Count > 0)
        {
            // Their labels stand above what is drawn.
            y.MaximumPadding = RoomForLabels;
        }

        model.Axes.Add(y);
        AddBands(model, chart.Bands);
        AddMarks(model, chart.Marks);
        int number = 0;
        foreach (ChartSeries series in chart.Series)
        {
            AddSeries(model, series, series.Color ?? ReportColors.Series(number));
            number++;
        }

        model.Legends.Add(new Legend
        {
            LegendPlacement = LegendPlacement.Outside,
            LegendPosition = legend,
            LegendOrientation = legend == LegendPosition.RightTop ? LegendOrientation.Vertical : LegendOrientation.Horizontal,
            LegendTextColor = Color(ReportColor.Ink),
            LegendBackground = OxyColors.Undefined,
            LegendBorder = OxyColors.Undefined,
            LegendLineSpacing = 4,
        });
        return model;
    }

    private static Axis Axis(ChartAxis axis, AxisPosition position)
    {
        Axis drawn = axis switch
        {
            { Ticks: { } ticks } => new TickedAxis([.. ticks.Keys])
            {
                LabelFormatter = value => string.Join('\n', ticks.GetValueOrDefault(value, "").Split('\n').Select(XmlClean)),
            },
            { IsLogarithmic: true } => new LogarithmicAxis(),
            _ => new LinearAxis(),
        };
        drawn.Position = position;
        drawn.Title = XmlClean(axis.Title);
        drawn.Minimum = axis.Minimum ?? double.NaN;
        drawn.Maximum = axis.Maximum ?? double.NaN;
        drawn.MinimumMajorStep = axis.IsWhole ? 1 : 0;
        drawn.MinimumPadding = axis.Minimum is null && position == AxisPosition.Left ? 0.04 : 0;
        drawn.MaximumPadding = position == AxisPosition.Left ? 0.06 : 0.01;
        drawn.MajorGridlineStyle = LineStyle.Solid;
        drawn.MajorGridlineColor = Color(ReportColor.Grid);
        drawn.TicklineColor = Color(ReportColor.Grid);
        drawn.MinorTickSize = axis.IsLogarithmic ? 3 : 0;
        drawn.MinorTicklineColor = Color(ReportColor.Grid);
        drawn.AxislineColor = Color(ReportColor.Grid);
        drawn.TextColor = Color(ReportColor.Muted);
        drawn.TitleColor = Color(ReportColor.Ink);
        drawn.AxisTitleDistance = 10;
        return drawn;
    }

    private static void AddBands(PlotModel model, IReadOnlyList<ChartBand> bands)
    {
        foreach (ChartBand band in bands)
        {
            model.Annotations.Add(new RectangleAnnotation
            {
                MinimumX = band.From,
                MaximumX = band.To,
                Fill = OxyColor.FromAColor(38, Color(band.Color)),
                Stroke = OxyColors.Undefined,
                Layer = AnnotationLayer.BelowSeries,
            });

            // Its label stands at the top, on a line that cannot be seen.
            model.Annotations.Add(new LineAnnotation
            {
                Type = LineAnnotationType.Vertical,
                X = (band.From + band.To) / 2,
                Color = OxyColors.Transparent,
                Text = XmlClean(band.Label),
                TextLinePosition = 0.95,
                TextColor = Color(ReportColor.Muted),
                TextOrientation = AnnotationTextOrientation.Horizontal,
                TextHorizontalAlignment = HorizontalAlignment.Center,
                TextVerticalAlignment = VerticalAlignment.Top,
                FontSize = 11,
                Layer = AnnotationLayer.BelowSeries,
            });
        }
    }

    private static void AddMarks(PlotModel model, IReadOnlyList<ChartMark> marks)
    {
        foreach (ChartMark mark in marks)
        {
            model.Annotations.Add(new LineAnnotation
            {
                Type = LineAnnotationType.Vertical,
                X = mark.At,
                Color = Color(mark.Color),
                LineStyle = LineStyle.Dash,
                StrokeThickness = 1,
                Text = XmlClean(mark.Label),
                TextLinePosition = 0.92,
                TextColor = Color(ReportColor.Muted),
                FontSize = 11,
                Layer = AnnotationLayer.BelowSeries,
            });
        }
    }

    private static void AddSeries(PlotModel model, ChartSeries series, ReportColor reportColor)
    {
        OxyColor color = Color(reportColor);
        string? name = series.Name.Length == 0 ? null : XmlClean(series.Name);
        if (series.Kind == ChartSeriesKind.Points)
        {
            var points = new ScatterSeries { Title = name, MarkerType = MarkerType.Circle, MarkerSize = 3, MarkerFill = color };
            points.Points.AddRange(series.Points.Select(point => new ScatterPoint(point.X, point.Y)));
            model.Series.Add(points);
        }
        else
        {
            LineSeries line = series.Kind == ChartSeriesKind.Steps ? new StairStepSeries { VerticalStrokeThickness = 2 } : new LineSeries();
            line.Title = name;
            line.Color = color;
            line.StrokeThickness = 2;
            line.LineStyle = series.IsDashed ? LineStyle.Dash : LineStyle.Solid;
            line.Points.AddRange(series.Points.Select(point => new DataPoint(point.X, point.Y)));
            model.Series.Add(line);
        }

        AddIntervals(model, series, color);
    }

    private static void AddIntervals(PlotModel model, ChartSeries series, OxyColor color)
    {
        List<ChartPoint> ranges = [.. series.Points.Where(point => point is { Low: not null, High: not null })];
        if (ranges.Count == 0)
        {
            return;
        }

        // A line from end to end for each, interrupted in between.
        var intervals = new LineSeries { Color = color, StrokeThickness = 1.2, RenderInLegend = false };
        foreach (ChartPoint point in ranges)
        {
            intervals.Points.Add(new DataPoint(point.X, point.Low!.Value));
            intervals.Points.Add(new DataPoint(point.X, point.High!.Value));
            intervals.Points.Add(DataPoint.Undefined);
        }

        model.Series.Add(intervals);
    }

    private static int Number(string text) => int.Parse(text, CultureInfo.InvariantCulture);

    private static OxyColor Color(ReportColor color) => OxyColor.FromRgb(StandInRed, StandInGreen, (byte)color);

    /// <summary>OxyPlot escapes texts, but writes what XML cannot hold.</summary>
    private static string XmlClean(string text) =>
        string.Concat(text.Select(c => c < ' ' || char.IsSurrogate(c) || c >= '\uFFFE' ? '\uFFFD' : c));

    // Variables are for styles; in an attribute of its own not every reader takes them.
    [GeneratedRegex("fill=\"(?<color>rgb\\(7,11,[0-9]+\\))\"", Plain, Timeout.Infinite)]
    private static partial Regex FillAttribute();

    [GeneratedRegex("rgb\\(7,11,(?<number>[0-9]+)\\)", Plain, Timeout.Infinite)]
    private static partial Regex StandIn();

    private sealed class TickedAxis(double[] ticks) : LinearAxis
    {
        public override void GetTickValues(
            out IList<double> majorLabelValues, out IList<double> majorTickValues, out IList<double> minorTickValues) =>
            (majorLabelValues, majorTickValues, minorTickValues) = (ticks, ticks, []);
    }
}

/// <summary>Estimates the size of texts for OxyPlot as that of a wide sans serif, because the browser chooses the font.</summary>
internal sealed class ChartTextMeasurer : RenderContextBase
{
    private const double WidthOfCharacter = 0.62;
    private const double HeightOfLine = 1.3;

    public override int ClipCount => 0;

    public override OxySize MeasureText(string text, string fontFamily, double fontSize, double fontWeight)
    {
        if (string.IsNullOrEmpty(text))
        {
            return OxySize.Empty;
        }

        string[] lines = text.Split('\n');
        return new OxySize(lines.Max(line => line.Length) * WidthOfCharacter * fontSize, lines.Length * HeightOfLine * fontSize);
    }

    public override void DrawLine(
        IList<ScreenPoint> points,
        OxyColor stroke,
        double thickness,
        EdgeRenderingMode edgeRenderingMode,
        double[] dashArray,
        LineJoin lineJoin)
    {
        // Only for measuring.
    }

    public override void DrawPolygon(
        IList<ScreenPoint> points,
        OxyColor fill,
        OxyColor stroke,
        double thickness,
        EdgeRenderingMode edgeRenderingMode,
        double[] dashArray,
        LineJoin lineJoin)
    {
        // Only for measuring.
    }

    public override void DrawText(
        ScreenPoint p,
        string text,
        OxyColor fill,
        string fontFamily,
        double fontSize,
        double fontWeight,
        double rotate,
        HorizontalAlignment horizontalAlignment,
        VerticalAlignment verticalAlignment,
        OxySize? maxSize)
    {
        // Only for measuring.
    }

    public override void PushClip(OxyRect clippingRectangle)
    {
        // Only for measuring.
    }

    public override void PopClip()
    {
        // Only for measuring.
    }
}
