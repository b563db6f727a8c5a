using System.Text;

namespace RaftOrleans.Lab.Dashboard;

/// <summary>
/// Draws a part of a run as an SVG file that plays by itself, again and again: nodes on a ring, messages between them, and what happened. It
/// needs no script and no other file.
/// </summary>
internal sealed class RunAnimation
{
    private const double Size = RingLayout.Size;
    private const double TextHeight = 70;

    /// <summary>A message is visible for at least this long, in seconds of the animation.</summary>
    private const double ShortestFlight = 0.4;

    /// <summary>Usual duration of a flight, in the same seconds.</summary>
    private const double UsualFlight = 0.7;

    /// <summary>Longest time in which nothing moves: quiet times are shortened.</summary>
    private const double LongestRest = 0.7;

    private const double Shortest = 4;
    private const double Longest = 45;
    private const int Clocks = 40;

    private readonly StringBuilder _svg = new();
    private readonly SpaceTimeWindow _window;
    private readonly RingLayout _layout;
    private readonly IReadOnlyList<NodeId> _nodes;
    private readonly double _seconds;

    /// <summary>The moments at which something happens, and when the animation shows them, in shares of its duration.</summary>
    private readonly List<(TimeSpan Time, double At)> _moments = [];

    private RunAnimation(SpaceTimeWindow window, IReadOnlyList<NodeId> nodes)
    {
        _window = window;
        _nodes = nodes;
        _layout = new RingLayout([nodes]);
        _seconds = Pace();
    }

    /// <returns>The text of the file.</returns>
    public static string Draw(SpaceTimeWindow window, IReadOnlyList<NodeId> nodes, NodeNames names) =>
        new RunAnimation(window, nodes) { Names = names }.Draw();

    private NodeNames Names { get; init; }

    private string Draw()
    {
        _svg.Append($"""
            <svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {N(Size)} {N(Size + TextHeight)}" font-family="sans-serif" text-anchor="middle">
            <title>{PictureTexts.Animation}</title>
            <style>
              .link {"{"} stroke: #dde3ea; stroke-width: 1.6 {"}"} .name {"{"} font-size: 21px; font-weight: 700 {"}"} .term {"{"} font-size: 13px {"}"}
              .follower, .paused {"{"} fill: #e4eaf1; stroke: #5a6878 {"}"} .crashed {"{"} fill: #ffffff; stroke: #5a6878; stroke-dasharray: 5 5 {"}"}
              .leader {"{"} fill: #1f6cb5 {"}"} .candidate {"{"} fill: #e08a1e {"}"} .leader + text, .leader + text + text {"{"} fill: #ffffff {"}"}
              .vote {"{"} fill: #e08a1e {"}"} .granted {"{"} fill: #1d8a6b {"}"} .refused, .lost {"{"} fill: #ffffff; stroke: #c2402e; stroke-width: 2.5 {"}"}
              .entries, .snapshot {"{"} fill: #1f6cb5 {"}"} .routine {"{"} fill: #97a5b4 {"}"}
            </style>
            <rect width="100%" height="100%" fill="#ffffff"/>

            """);
        foreach ((NodeId a, int place) in _nodes.Select(static (node, place) => (node, place)))
        {
            foreach (NodeId b in _nodes.Skip(place + 1))
            {
                ((double x1, double y1), (double x2, double y2)) = (_layout.Of(a), _layout.Of(b));
                _svg.Append($"<line class=\"link\" x1=\"{N(x1)}\" y1=\"{N(y1)}\" x2=\"{N(x2)}\" y2=\"{N(y2)}\"/>\n");
            }
        }

        foreach (Flight flight in _window.Flights)
        {
            Draw(flight);
        }

        foreach (LaneSpan span in _window.Spans)
        {
            Draw(span);
        }

        DrawTexts();
        return _svg.Append("</svg>\n").ToString();
    }

    /// <summary>Places all moments, so that messages are slow enough to see.</summary>
    /// <returns>The duration of the animation.</returns>
    private double Pace()
    {
        TimeSpan[] flights = [.. _window.Flights.Where(static flight => flight.Ended > flight.Sent).Select(static flight => flight.Ended!.Value - flight.Sent).Order()];
        TimeSpan usual = flights.Length == 0 ? _window.To - _window.From : flights[flights.Length / 2];
        double seconds = 0;
        TimeSpan before = _window.From;
        foreach (TimeSpan time in _window.Flights.SelectMany(static flight => new[] { flight.Sent, flight.Ended ?? flight.Sent })
            .Concat(_window.Happenings.Select(static happening => happening.Step.Time))
            .Where(time => time > _window.From && time < _window.To).Append(_window.To).Prepend(_window.From).Order().Distinct())
        {
            seconds += Math.Min(LongestRest, (time - before) / usual * UsualFlight);
            _moments.Add((time, seconds));
            before = time;
        }

        for (int i = 0; i < _moments.Count; i++)
        {
            _moments[i] = (_moments[i].Time, _moments[i].At / seconds);
        }

        return Math.Clamp(seconds, Shortest, Longest);
    }

    private void Draw(Flight flight)
    {
        ((double x1, double y1), (double x2, double y2)) = (_layout.Of(flight.Message.From.WithoutIncarnation()), _layout.Of(flight.Message.To.WithoutIncarnation()));
        double begin = At(flight.Sent);
        double end = Math.Min(1, Math.Max(flight.Ended is { } ended ? At(ended) : 1, begin + (ShortestFlight / _seconds)));

        // A lost message ends on its way. Each direction has its side of the link.
        double way = flight.Loss is null ? 1 : 0.45;
        double length = Math.Max(1, Math.Sqrt(((x2 - x1) * (x2 - x1)) + ((y2 - y1) * (y2 - y1))));
        (double aside, double up) = (-(y2 - y1) / length * 8, (x2 - x1) / length * 8);
        string path = $"M{N(x1 + aside)} {N(y1 + up)}L{N(x1 + ((x2 - x1) * way) + aside)} {N(y1 + ((y2 - y1) * way) + up)}";
        _svg.Append($"<path class=\"{flight.Class}\" d=\"{ShapeOf(flight)}\" opacity=\"{(begin <= 0 ? 1 : 0)}\">")
            .Append($"<animateMotion path=\"{path}\" {Timing} keyPoints=\"0;0;1;1\" keyTimes=\"0;{N(begin)};{N(end)};1\" calcMode=\"linear\"/>")
            .Append($"{Visible(begin, end)}</path>\n");
    }

    private void Draw(LaneSpan span)
    {
        (double begin, double end) = (At(span.From), span.To is { } to ? At(to) : 1);
        (double x, double y) = _layout.Of(span.Node);
        int corners = span.Class switch
        {
            "leader" => NodeAppearance.LeaderCorners,
            "candidate" => NodeAppearance.CandidateCorners,
            _ => 0,
        };
        string body = $"<path class=\"{span.Class}\" d=\"{NodeAppearance.OutlineOf(corners, _layout.NodeRadius)}\"/>";
        _svg.Append($"<g transform=\"translate({N(x)} {N(y)})\" opacity=\"{(begin <= 0 ? 1 : 0)}\">{body}")
            .Append($"<text class=\"name\" y=\"-1\">{Names.Name(span.Node)}</text><text class=\"term\" y=\"17\">{(span.Class is "crashed" or "paused" ? span.Class : ClusterTexts.Term(span.Term))}</text>")
            .Append($"{Visible(begin, end)}</g>\n");
    }

    /// <summary>The latest event, the time, and how much is over.</summary>
    private void DrawTexts()
    {
        Happening[] told = [.. _window.Happenings.Where(static happening => !happening.IsRoutine)];
        foreach ((Happening happening, int place) in told.Select(static (happening, place) => (happening, place)))
        {
            double end = place + 1 < told.Length ? At(told[place + 1].Step.Time) : 1;
            Text(Size / 2, Size + 14, "18", Names.In(SpaceTimeTexts.Describe(happening)), At(happening.Step.Time), end);
        }

        for (int i = 0; i < Clocks; i++)
        {
            (double begin, double end) = (i / (double)Clocks, (i + 1) / (double)Clocks);
            Text(Size / 2, Size + 42, "14", Words.Seconds(_moments.FindLast(moment => moment.At <= begin).Time), begin, end);
        }

        _svg.Append($"<rect y=\"{N(Size + TextHeight - 6)}\" height=\"6\" width=\"0\" fill=\"#1f6cb5\"><animate attributeName=\"width\" {Timing} values=\"0;{N(Size)}\"/></rect>\n");
    }

    private void Text(double x, double y, string size, string text, double begin, double end)
    {
        if (end > begin)
        {
            _svg.Append($"<text x=\"{N(x)}\" y=\"{N(y)}\" font-size=\"{size}\" opacity=\"{(begin <= 0 ? 1 : 0)}\">{XmlText.Escape(text)}{Visible(begin, end)}</text>\n");
        }
    }

    private string Timing => $"dur=\"{N(_seconds)}s\" repeatCount=\"indefinite\"";

    /// <summary>Shows an element for a part of the animation, in shares of its duration.</summary>
    private string Visible(double begin, double end)
    {
        List<(double At, int Opacity)> keys = [(0, begin <= 0 ? 1 : 0)];
        if (begin > 0)
        {
            keys.Add((begin, 1));
        }

        if (end < 1)
        {
            keys.Add((Math.Max(begin, end), 0));
        }

        return keys.Count == 1 ? ""
            : $"<animate attributeName=\"opacity\" {Timing} calcMode=\"discrete\" values=\"{string.Join(';', keys.Select(static key => key.Opacity))}\" keyTimes=\"{string.Join(';', keys.Select(static key => N(key.At)))}\"/>";
    }

    private static string ShapeOf(Flight flight) => flight.Message.Type switch
    {
        "RV" or "RVR" or "PV" or "PVR" => "M0 -9L9 0L0 9L-9 0Z",
        "AE" when flight.Message.Count > 0 => "M-8 -6H8V6H-8Z",
        "IS" => "M-11 -11H11V11H-11Z",
        "TN" => "M-8 8L0 -10L8 8Z",
        _ => "M4.5 0A4.5 4.5 0 1 1 -4.5 0A4.5 4.5 0 1 1 4.5 0Z",
    };

    private double At(TimeSpan time)
    {
        int next = _moments.FindIndex(moment => moment.Time >= time);
        if (next <= 0)
        {
            return next < 0 ? 1 : 0;
        }

        ((TimeSpan from, double begin), (TimeSpan to, double end)) = (_moments[next - 1], _moments[next]);
        return begin + ((end - begin) * ((time - from) / (to - from)));
    }

    private static string N(double number) => Words.Number(number);
}
