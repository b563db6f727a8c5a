namespace RaftOrleans.Lab.Dashboard;

/// <summary>
/// The places of moments and nodes in the picture. Moments keep their places while the picture moves on, so that the browser gets only what
/// is new.
/// </summary>
/// <param name="Nodes">A lane per node, from the top.</param>
/// <param name="Origin">The moment at x = 0.</param>
/// <param name="Seconds">Length of time on <see cref="Width"/> pixels.</param>
public sealed record SpaceTimeScale(IReadOnlyList<NodeId> Nodes, TimeSpan Origin, double Seconds)
{
    /// <summary>Usual width of the picture in pixels; browsers show more or less.</summary>
    public const double Width = 1000;

    /// <summary>A <see cref="Lane"/> for pictures that share the window with others.</summary>
    internal const double NarrowLane = 52;

    private const double Top = 40;
    private const double MostHeight = 430;

    private static readonly double[] Steps = [10, 5, 2, 1, 0.5, 0.2, 0.1, 0.05, 0.02, 0.01, 0.005, 0.002, 0.001];

    /// <summary>Pixels from a lane to the next.</summary>
    public double Lane { get; init; } = Math.Clamp(MostHeight / Math.Max(1, Nodes.Count), 30, 78);

    public double Height => Top + (Nodes.Count * Lane);

    /// <summary>Time between two lines of the axis.</summary>
    public TimeSpan Grid => TimeSpan.FromSeconds(Steps.LastOrDefault(step => step >= Seconds / 10, Steps[0]));

    public static double Nearest(double seconds) => Steps.MinBy(step => Math.Abs(Math.Log(step / seconds)));

    /// <summary>The next zoom step.</summary>
    /// <param name="by">How many steps: 1 for closer, -1 for farther away.</param>
    public static double Zoom(double seconds, int by) =>
        Steps[Math.Clamp(Array.IndexOf(Steps, Nearest(seconds)) + by, 0, Steps.Length - 1)];

    public double X(TimeSpan time) => (time - Origin).TotalSeconds * Width / Seconds;

    public double Y(NodeId node)
    {
        int lane = Nodes.TakeWhile(other => other.Number != node.Number).Count();
        return Top + (Math.Min(lane, Nodes.Count - 1) * Lane) + (Lane / 2);
    }

    /// <summary>The arrow of a message as an SVG path, with a head for an arrival and a cross for a loss.</summary>
    /// <param name="now">The end of a message under way.</param>
    public string PathOf(Flight flight, TimeSpan now)
    {
        (double x1, double y1, double x2, double y2) = (X(flight.Sent), Y(flight.Message.From), X(flight.Ended ?? now), Y(flight.Message.To));
        double side = y2 > y1 ? 5 : -5;
        (y1, y2) = (y1 + side, y2 - side);
        if (flight.Loss is not null || flight.Ended is null)
        {
            // It ends between two lanes.
            (x2, y2) = (x1 + ((x2 - x1) * 0.4), y1 + ((y2 - y1) * 0.4));
        }

        string line = $"M{x1:0.#} {y1:0.#}L{x2:0.#} {y2:0.#}";
        if (flight.Loss is not null)
        {
            return line + $"m-4 -4l8 8m0 -8l-8 8";
        }

        if (flight.Ended is null)
        {
            return line;
        }

        double angle = Math.Atan2(y2 - y1, x2 - x1);
        (double ax, double ay) = (-7 * Math.Cos(angle - 0.45), -7 * Math.Sin(angle - 0.45));
        (double bx, double by) = (-7 * Math.Cos(angle + 0.45), -7 * Math.Sin(angle + 0.45));
        return line + $"l{ax:0.#} {ay:0.#}M{x2:0.#} {y2:0.#}l{bx:0.#} {by:0.#}";
    }
}

/// <summary>Finds room for labels, the most important first. Texts without room are tooltips only.</summary>
internal sealed class SpaceTimeLabels
{
    /// <summary>Messages have labels only if the picture shows no more time than this.</summary>
    private const double CloseSeconds = 0.2;

    private const double CharWidth = 6.3;
    private const double LineHeight = 13;

    private readonly SpaceTimeScale _scale;
    private readonly List<SpaceTimeLabel> _labels = [];

    private SpaceTimeLabels(SpaceTimeScale scale) => _scale = scale;

    public static IReadOnlyList<SpaceTimeLabel> Of(SpaceTimeWindow window, SpaceTimeScale scale)
    {
        SpaceTimeLabels labels = new(scale);
        bool isClose = scale.Seconds <= CloseSeconds;
        foreach (Happening happening in window.Happenings.Where(static one => one.IsForAll || one.Class is "leads" or "bad" or "good"))
        {
            labels.Add(happening);
        }

        foreach (LaneSpan span in window.Spans.Where(static span => span is { IsNewTerm: true, Term: > 0 }))
        {
            labels.Add(("term", (span.From.Ticks * 100) + span.Node.Number), scale.X(span.From) + 4, scale.Y(span.Node) - 8, ClusterTexts.Term(span.Term), "term");
        }

        // A message to several nodes at once needs only one label.
        foreach (Flight flight in window.Flights.Where(flight => isClose && !flight.IsRoutine)
            .DistinctBy(static flight => (flight.Message.From, flight.Sent, SpaceTimeTexts.Label(flight.Message))))
        {
            labels.Add(flight, window.To);
        }

        foreach (Happening happening in window.Happenings.Where(one => !one.IsRoutine || isClose))
        {
            labels.Add(happening);
        }

        return labels._labels;
    }

    private void Add(Happening happening)
    {
        double x = _scale.X(happening.Step.Time) + 5;
        double y = happening.IsForAll ? 34 : _scale.Y(happening.Step.Node) + 18;
        Add(("happening", happening.Number), x, y, SpaceTimeTexts.Label(happening), $"happening {happening.Class}");
    }

    private void Add(Flight flight, TimeSpan now)
    {
        string text = SpaceTimeTexts.Label(flight.Message);
        (double x1, double y1) = (_scale.X(flight.Sent), _scale.Y(flight.Message.From));
        (double x2, double y2) = (_scale.X(flight.Ended ?? now), _scale.Y(flight.Message.To));
        foreach (double share in flight.Loss is null ? (ReadOnlySpan<double>)[0.5, 0.3, 0.7, 0.15, 0.85] : [0.2, 0.35])
        {
            if (Add(("flight", flight.Number), x1 + ((x2 - x1) * share) + 5, y1 + ((y2 - y1) * share) + 4, text, $"flight {flight.Class}"))
            {
                return;
            }
        }
    }

    private bool Add((string Kind, long Number) key, double x, double y, string text, string look)
    {
        double end = x + (text.Length * CharWidth);
        bool isFree = text.Length > 0 && !_labels.Exists(other => other.Key == key
            || (Math.Abs(other.Y - y) < LineHeight && other.X < end && other.X + (other.Text.Length * CharWidth) > x));
        if (isFree)
        {
            _labels.Add(new SpaceTimeLabel(key, x, y, text, look));
        }

        return isFree;
    }
}

/// <param name="Y">The base line.</param>
internal sealed record SpaceTimeLabel((string Kind, long Number) Key, double X, double Y, string Text, string Class);
