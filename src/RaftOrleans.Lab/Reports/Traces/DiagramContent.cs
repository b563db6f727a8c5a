namespace RaftOrleans.Lab;

/// <summary>The content of a trace's diagram: nodes, important steps, messages, and what was left out.</summary>
/// <param name="Steps">The whole trace.</param>
/// <param name="Nodes">The nodes that get a lane.</param>
/// <param name="Flights">The messages that are drawn, by their sending.</param>
/// <param name="Marks">Steps that are drawn by themselves: elections, commits, processes, faults. By their places in the trace.</param>
/// <param name="LeftOut">Describes what was left out; empty for nothing.</param>
internal sealed record DiagramContent(
    IReadOnlyList<TraceStep> Steps,
    IReadOnlyList<NodeId> Nodes,
    IReadOnlyList<TraceFlight> Flights,
    IReadOnlyList<int> Marks,
    IReadOnlyList<string> LeftOut)
{
    public static DiagramContent Of(IReadOnlyList<TraceStep> steps, DiagramOptions options)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(options.MaxMessages, 1, nameof(options));
        ArgumentOutOfRangeException.ThrowIfGreaterThan(options.MaxMessages, DiagramOptions.LargestMaxMessages, nameof(options));
        int first = steps.TakeWhile(step => step.Time < options.From).Count();
        int end = steps.TakeWhile(step => options.To is null || step.Time <= options.To).Count();
        var leftOut = new List<string>();
        if (first > 0 || end < steps.Count)
        {
            leftOut.Add($"{Words(first, "step")} before and {Words(steps.Count - end, "step")} after the part that is shown");
        }

        List<TraceFlight> flights =
        [
            .. TraceFlight.Of(steps).Where(flight =>
                (flight.Sent >= first && flight.Sent < end) || (flight.Ended >= first && flight.Ended < end)),
        ];
        if (flights.Count > options.MaxMessages)
        {
            int all = flights.Count;
            flights = [.. flights.Where(flight => !IsIdle(flight.Message))];
            leftOut.Add($"{Words(all - flights.Count, "heartbeat and answer", "heartbeats and answers")}");
        }

        if (flights.Count > options.MaxMessages)
        {
            TimeSpan last = steps[flights[options.MaxMessages - 1].Sent].Time;
            int from = flights[options.MaxMessages].Sent;
            leftOut.Add(
                $"{Words(flights.Count - options.MaxMessages, "message")} and {Words(end - from, "step")} after {Seconds(last)}; "
                + $"show them with --from {Seconds(last).Replace(" ", "", StringComparison.Ordinal)}, or more with --messages");
            flights.RemoveRange(options.MaxMessages, flights.Count - options.MaxMessages);
            end = Math.Min(end, from);
        }

        List<int> marks = [.. Enumerable.Range(first, Math.Max(0, end - first)).Where(i => IsMark(steps[i]))];
        NodeId[] nodes =
        [
            .. steps.SelectMany(step => step.Message is { } message ? new[] { step.Node, message.From, message.To } : [step.Node])
                .Where(node => node.IsMember).Select(node => node.WithoutIncarnation()).Distinct().Order(),
        ];
        flights.RemoveAll(flight => !flight.Message.From.IsMember || !flight.Message.To.IsMember);
        return new DiagramContent(steps, nodes, flights, marks, leftOut);
    }

    public static string Seconds(TimeSpan time) => $"{time.TotalSeconds:0.######} s";

    private static bool IsMark(TraceStep step) => step.Event is TraceEvents.Timeout or TraceEvents.Leader or TraceEvents.Role or TraceEvents.Commit
        or TraceEvents.Start or TraceEvents.Restart or TraceEvents.Crash or TraceEvents.Pause or TraceEvents.Resume or TraceEvents.Wipe
        or TraceEvents.Network or TraceEvents.Disk or TraceEvents.Clock or TraceEvents.Speed
        or TraceEvents.Violation or TraceEvents.Client or TraceEvents.Control
        or nameof(TraceKind.LogTruncated) or nameof(TraceKind.SnapshotTaken) or nameof(TraceKind.SnapshotInstalled);

    private static bool IsIdle(TraceMessage message) => message is { Type: "AE", Count: 0 } or { Type: "AER", Ok: true };

    private static string Words(int count, string one, string? many = null) => $"{count} {(count == 1 ? one : many ?? one + "s")}";
}

/// <summary>Which part of a trace a diagram shows, and how much of it.</summary>
internal sealed record DiagramOptions
{
    public const int DefaultMaxMessages = 300;

    public const int LargestMaxMessages = 10_000;

    /// <summary>Its beginning; null for that of the trace.</summary>
    public TimeSpan? From { get; init; }

    /// <summary>Its end; null for that of the trace.</summary>
    public TimeSpan? To { get; init; }

    /// <summary>Most messages that are drawn, 1 to 10,000. Heartbeats and answers are left out first, then the latest ones.</summary>
    public int MaxMessages { get; init; } = DefaultMaxMessages;
}

/// <summary>One copy of a message from its sending to its arrival.</summary>
/// <param name="Sent">The step that sends it, by its place in the trace.</param>
/// <param name="Ended">The step that receives or loses it; null while it is under way.</param>
/// <param name="IsCopy">Whether another copy of it has ended before.</param>
internal sealed record TraceFlight(TraceMessage Message, int Sent, int? Ended, bool IsLost, bool IsCopy)
{
    /// <summary>Pairs sendings and arrivals: the oldest equal message under way arrives first.</summary>
    public static IReadOnlyList<TraceFlight> Of(IReadOnlyList<TraceStep> steps)
    {
        var flights = new List<TraceFlight>();
        var underWay = new Dictionary<TraceMessage, Queue<int>>();
        var copies = new HashSet<TraceMessage>();
        for (int i = 0; i < steps.Count; i++)
        {
            if (steps[i].Message is not { } message)
            {
                continue;
            }

            if (!underWay.TryGetValue(message, out Queue<int>? sent))
            {
                underWay.Add(message, sent = new Queue<int>());
            }

            switch (steps[i].Event)
            {
                case TraceEvents.Send:
                    sent.Enqueue(i);
                    break;
                case TraceEvents.Dup when sent.Count > 0:
                    sent.Enqueue(sent.Peek());
                    break;
                case TraceEvents.Recv or TraceEvents.Drop when sent.TryDequeue(out int from):
                    flights.Add(new TraceFlight(message, from, i, steps[i].Event == TraceEvents.Drop, !copies.Add(message)));
                    break;
                default:
                    break;
            }
        }

        foreach ((TraceMessage message, Queue<int> sent) in underWay)
        {
            flights.AddRange(sent.Select(from => new TraceFlight(message, from, null, false, false)));
        }

        return [.. flights.OrderBy(flight => flight.Sent).ThenBy(flight => flight.Ended ?? int.MaxValue)];
    }

    /// <summary>The message in a few characters, as it stands on its arrow.</summary>
    public string Label() => Message.Type switch
    {
        "RV" or "PV" => $"{Message.Type} t{Message.Term} log {Message.LastLogIndex}@{Message.LastLogTerm}",
        "RVR" or "PVR" => $"{Message.Type} t{Message.Term} {(Message.Ok == true ? "yes" : "no")}",
        "AE" when Message.Count > 0 => $"AE t{Message.Term} {Message.Previous + 1}..{Message.Previous + Message.Count} ci {Message.Commit}",
        "AE" => $"AE t{Message.Term} ci {Message.Commit}",
        "AER" => Message.Ok == true ? $"AER t{Message.Term} match {Message.Match}" : $"AER t{Message.Term} no at {Message.Previous}",
        "IS" => $"IS t{Message.Term} to {Message.LastLogIndex}",
        "ISR" => $"ISR t{Message.Term} {(Message.Ok == true ? "installed" : $"{Message.Bytes} bytes")}",
        "RIR" => Message.Ok == true ? $"RIR t{Message.Term} at {Message.Commit}" : $"RIR t{Message.Term} no",
        _ => $"{Message.Type} t{Message.Term}",
    };
}
