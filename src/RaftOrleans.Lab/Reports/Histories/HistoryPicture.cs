namespace RaftOrleans.Lab;

/// <summary>
/// A history as a picture: a bar for each operation from call to return, and rows for each client. Ticks show where operations took effect;
/// if no order explains the answers, the smallest inexplicable part stands out.
/// </summary>
internal sealed class HistoryPicture
{
    private const double Left = 90;
    private const double Right = 20;
    private const double SmallestWidth = 1_060;
    private const double LargestWidth = 8_000;

    /// <summary>Room that a bar should have on the average, so that what stands in it can be read.</summary>
    private const double WidthOfOperation = 34;

    private const double BarHeight = 17;
    private const double RowHeight = 22;

    private readonly SvgCanvas _canvas = new();
    private readonly HistoryPictureOptions _options;
    private readonly List<Operation> _operations;
    private readonly HashSet<Operation> _failing;
    private readonly Dictionary<Operation, double> _points = new(ReferenceEqualityComparer.Instance);
    private readonly double _width;
    private readonly double _from;
    private readonly double _to;

    private HistoryPicture(IReadOnlyList<Operation> operations, HistoryPictureOptions options)
    {
        _options = options;

        // The checker gives the operations of the history back, but a caller may have copied them, so they are compared by value.
        _failing = [.. options.Failing];
        _operations = [.. Chosen(operations, options, _failing)];
        foreach (KeyOrder order in options.Orders)
        {
            PlacePoints(order);
        }

        int busiest = _operations.Count == 0 ? 0 : _operations.GroupBy(operation => operation.Client).Max(client => client.Count());
        _width = options.Width ?? Math.Clamp(busiest * WidthOfOperation, SmallestWidth, LargestWidth);
        _from = options.From ?? (_operations.Count == 0 ? 0 : _operations.Min(operation => operation.Call));
        double end = _operations.Count == 0 ? 1 : _operations.Max(operation => operation.Return ?? operation.Call);
        _to = options.To ?? (end > _from ? end + ((end - _from) * 0.02) : _from + 1);
    }

    /// <returns>An element <c>svg</c>, and what was left out, in words; null for nothing.</returns>
    public static (string Svg, string? LeftOut) Draw(IReadOnlyList<Operation> operations, HistoryPictureOptions? options = null)
    {
        options ??= new HistoryPictureOptions();
        var picture = new HistoryPicture(operations, options);
        string svg = picture.Draw();
        int drawn = picture._operations.Count;
        string which = picture._failing.Count > 0 ? "those nearest to the failing ones" : "the first ones";
        return (svg, drawn == operations.Count ? null : $"{drawn} of {operations.Count} operations are drawn; {which}");
    }

    /// <summary>The operations to draw: those nearest to the failing ones, or else the first.</summary>
    private static IEnumerable<Operation> Chosen(
        IReadOnlyList<Operation> operations, HistoryPictureOptions options, HashSet<Operation> failing)
    {
        List<Operation> byCall = [.. operations.OrderBy(operation => operation.Call)];
        if (byCall.Count <= options.MaxOperations)
        {
            return byCall;
        }

        if (failing.Count == 0)
        {
            return byCall.Take(options.MaxOperations);
        }

        long first = failing.Min(operation => operation.Call);
        long last = failing.Max(operation => operation.Return ?? operation.Call);
        HashSet<string> keys = [.. failing.Select(operation => operation.Key)];
        HashSet<Operation> near = new(
            byCall.OrderBy(operation => failing.Contains(operation) ? 0 : keys.Contains(operation.Key) ? 1 : 2)
                .ThenBy(operation => Math.Max(0, Math.Max(first - (operation.Return ?? operation.Call), operation.Call - last)))
                .Take(Math.Max(options.MaxOperations, failing.Count)),
            ReferenceEqualityComparer.Instance);
        return byCall.Where(near.Contains);
    }

    /// <summary>Places each operation as early as the order allows, which is between call and return.</summary>
    private void PlacePoints(KeyOrder order)
    {
        double point = double.NegativeInfinity;
        foreach (Operation operation in order.Operations)
        {
            point = Math.Max(point, operation.Call);
            _points[operation] = point;
        }
    }

    private string Draw()
    {
        List<(long Client, int Lane, Operation Operation)> placed = PlaceRows(out List<(long Client, int Row)> names, out int rows);
        double top = _options.Bands.Count > 0 ? 44 : 26;
        double bottom = top + (rows * RowHeight) + 6;
        DrawBands(bottom);
        DrawAxis(bottom);
        foreach ((long client, int row) in names)
        {
            _canvas.Line(0, top + (row * RowHeight) - 2, _width, top + (row * RowHeight) - 2, ReportColor.Grid);
            _canvas.Text(8, top + (row * RowHeight) + 13, _options.NameOf(client), ReportColor.Ink, 12, isBold: true);
        }

        foreach ((_, int row, Operation operation) in placed)
        {
            DrawBar(operation, top + (row * RowHeight));
        }

        foreach (ChartMark mark in _options.Marks.Where(mark => mark.At >= _from && mark.At <= _to))
        {
            _canvas.Line(X(mark.At), top - 6, X(mark.At), bottom, mark.Color, 2);
            bool isLeft = X(mark.At) > _width / 2;
            _canvas.Text(X(mark.At) + (isLeft ? -5 : 5), bottom - 4, mark.Label, mark.Color, 12, isLeft ? "end" : "start", isBold: true, hasHalo: true);
        }

        return _canvas.Element(_width, bottom + 30, "Operations of clients over time");
    }

    /// <summary>A client does one thing at a time, but for those it gave up waiting for: they get rows of their own.</summary>
    private List<(long Client, int Row, Operation Operation)> PlaceRows(out List<(long Client, int Row)> names, out int rows)
    {
        List<(long, int, Operation)> placed = [];
        names = [];
        rows = 0;
        foreach (IGrouping<long, Operation> client in _operations.GroupBy(operation => operation.Client).OrderBy(group => group.Key))
        {
            names.Add((client.Key, rows));
            List<double> ends = [];
            foreach (Operation operation in client)
            {
                double begin = X(operation.Call);
                int lane = ends.FindIndex(end => end <= begin);
                if (lane < 0)
                {
                    lane = ends.Count;
                    ends.Add(0);
                }

                // Open ones end nowhere; the next one may stand on their tail.
                ends[lane] = operation.IsOpen ? begin + 30 : X(operation.Return ?? operation.Call);
                placed.Add((client.Key, rows + lane, operation));
            }

            rows += ends.Count;
        }

        return placed;
    }

    private void DrawBands(double bottom)
    {
        double free = double.NegativeInfinity;
        double[] elected = [.. _options.Bands.Where(static band => band.Color == ReportColor.Leader).Select(band => X(band.From)).Order()];
        foreach (ChartBand band in _options.Bands)
        {
            double left = Math.Max(Left, X(band.From));
            double right = Math.Min(_width - Right, X(band.To));
            if (right <= left)
            {
                continue;
            }

            bool isLeader = band.Color == ReportColor.Leader;
            double y = isLeader ? 4 : 20;
            double height = isLeader ? 13 : bottom - y;
            _canvas.Box(left, y, right - left, height, band.Color, null, isLeader ? 0.25 : 0.1, tip: band.Label);
            if (isLeader)
            {
                // A deposed leader may not know it yet: then the next one's band begins within this one.
                double end = elected.Where(next => next > left && next < right).DefaultIfEmpty(right).Min();
                _canvas.Text(left + 3, y + 10, SvgCanvas.Fit(band.Label, end - left - 6, 10), ReportColor.Ink, 10);
            }
            else if (left >= free)
            {
                double room = Math.Min(260, _width - Right - left);
                _canvas.Text(left + 3, 31, SvgCanvas.Fit(band.Label, room, 10), band.Color, 10, hasHalo: true);
                free = left + Math.Min(room, (band.Label.Length * 6) + 8);
            }
        }
    }

    private void DrawAxis(double bottom)
    {
        _canvas.Line(Left, bottom, _width - Right, bottom, ReportColor.Muted);
        double first = (_from - _options.Zero) * _options.UnitsPerTick;
        double last = (_to - _options.Zero) * _options.UnitsPerTick;
        double step = NiceStep((last - first) / 8);
        for (double tick = Math.Ceiling(first / step) * step; tick <= last; tick += step)
        {
            double x = X((tick / _options.UnitsPerTick) + _options.Zero);
            _canvas.Line(x, bottom, x, bottom + 4, ReportColor.Muted);
            string label = Math.Round(tick, 7).ToString("0.######");
            _canvas.Text(x, bottom + 16, label, ReportColor.Muted, 10, "middle");
        }

        _canvas.Text(8, bottom + 16, _options.Unit, ReportColor.Muted, 10);
    }

    private void DrawBar(Operation operation, double y)
    {
        double left = Math.Max(Left, X(operation.Call));
        double right = Math.Min(_width - Right, X(operation.Return ?? operation.Call));
        right = operation.IsOpen ? Math.Max(left + 28, right) : right;
        bool isFailing = _failing.Contains(operation);
        bool isDimmed = _failing.Count > 0 && !isFailing;
        ReportColor color = operation.Outcome == OperationOutcome.Fail ? ReportColor.Down
            : operation.Function == OperationFunction.Read ? ReportColor.Series1
            : ReportColor.Series2;
        double opacity = isDimmed ? 0.12 : operation.IsOpen ? 0.18 : 0.3;
        ReportColor border = isFailing ? ReportColor.Bad : color;
        _canvas.Box(left, y, Math.Max(2, right - left), BarHeight, color, border, opacity, 3, operation.ToString());
        if (operation.IsOpen)
        {
            _canvas.Line(right, y + (BarHeight / 2), right + 14, y + (BarHeight / 2), color, 1.4, "3 3");
        }

        if (isFailing)
        {
            _canvas.Box(left - 1.5, y - 1.5, Math.Max(2, right - left) + 3, BarHeight + 3, null, ReportColor.Bad, radius: 4);
        }

        string label = SvgCanvas.Fit(Label(operation), right - left - 6, 10);
        if (isFailing && label.Length == 0)
        {
            label = Label(operation);
        }

        _canvas.Text(left + 4, y + 12.5, label, isDimmed ? ReportColor.Muted : ReportColor.Ink, 10);
        if (_points.TryGetValue(operation, out double point))
        {
            double x = Math.Clamp(X(point), left, Math.Max(left, right));
            _canvas.Line(x, y - 2, x, y + BarHeight + 2, ReportColor.Good, 2);
        }
    }

    private string Label(Operation operation)
    {
        string key = _options.NameOfKey(operation.Key);
        string what = operation.Function switch
        {
            OperationFunction.Read => $"{key} = {(operation.IsOpen ? "?" : operation.Output ?? "absent")}",
            OperationFunction.Write => $"{key} := {operation.Value}",
            OperationFunction.Cas when operation.Output == "false" => $"{key}: {operation.From ?? "absent"} → {operation.Value} no",
            OperationFunction.Cas => $"{key}: {operation.From ?? "absent"} → {operation.Value}",
            OperationFunction.Append => $"{key} += {operation.Value}",
            _ => $"delete {key}",
        };
        return operation.Outcome == OperationOutcome.Fail ? $"{what} failed" : operation.IsOpen ? $"{what} ?" : what;
    }

    private double X(double time) => Left + ((time - _from) / (_to - _from) * (_width - Left - Right));

    private static double NiceStep(double rough)
    {
        double power = Math.Pow(10, Math.Floor(Math.Log10(rough)));
        double share = rough / power;
        return power * (share <= 1 ? 1 : share <= 2 ? 2 : share <= 5 ? 5 : 10);
    }
}

internal sealed record HistoryPictureOptions
{
    /// <summary>Orders that explain the answers, of some keys or all: where each operation took effect.</summary>
    public IReadOnlyList<KeyOrder> Orders { get; init; } = [];

    public IReadOnlyList<Operation> Failing { get; init; } = [];

    /// <summary>Faults and leaders, in the times of the history. Leaders stand above the bars, faults behind them.</summary>
    public IReadOnlyList<ChartBand> Bands { get; init; } = [];

    /// <summary>Most operations that are drawn, 1 or more; the caller learns whether there are more.</summary>
    public int MaxOperations { get; init; } = 600;

    public string Unit { get; init; } = "time";

    /// <summary>The time of the history that the axis calls 0.</summary>
    public long Zero { get; init; }

    /// <summary>By what the times of the history are multiplied for the axis.</summary>
    public double UnitsPerTick { get; init; } = 1;

    /// <summary>The beginning of the picture, in the times of the history; null for the first operation.</summary>
    public long? From { get; init; }

    /// <summary>The end of the picture, in the times of the history; null for the last operation.</summary>
    public long? To { get; init; }

    /// <summary>Width in pixels; as wide as the operations ask for where null.</summary>
    public double? Width { get; init; }

    public IReadOnlyList<ChartMark> Marks { get; init; } = [];

    public Func<long, string> NameOf { get; init; } = static client => $"client {client}";

    /// <summary>Shortens a key for its bar; the tooltip has the whole name.</summary>
    public Func<string, string> NameOfKey { get; init; } = static key => key;
}
