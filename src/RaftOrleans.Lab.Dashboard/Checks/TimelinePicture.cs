namespace RaftOrleans.Lab.Dashboard;

/// <summary>The operations of clients, with leaders, faults and violations on the same axis.</summary>
internal sealed record TimelinePicture(string Svg, int Answered, int Failed, int Unknown)
{
    private const double Width = 1_400;

    /// <summary>More operations are cut to the last ones.</summary>
    private const int MaxOperations = 700;

    public bool IsEmpty => Answered + Failed + Unknown == 0;

    /// <param name="length">Length of the time shown, in the world's time.</param>
    /// <param name="moment">The middle of the time shown; null if it ends now.</param>
    /// <param name="isVirtual">Whether the axis shows virtual time instead of seconds before now.</param>
    /// <param name="watchedSince">The beginning of the known past; null if all of it is known.</param>
    public static TimelinePicture Draw(
        ActivityReport report, GroupPast past, TimeSpan length, TimeSpan? moment, bool isVirtual, TimeSpan? watchedSince = null)
    {
        (long from, long to) = Stretch(report, length, moment);
        List<Operation> shown =
        [
            .. report.Clients.Operations.Where(operation => operation.Call <= to && (operation.Return ?? operation.Call) >= from).TakeLast(MaxOperations),
        ];
        bool hasFailing = moment is not null && report.Clients.Failing.Any(operation => operation.Call <= to && operation.Call >= from);
        (string svg, _) = HistoryPicture.Draw(shown, new HistoryPictureOptions
        {
            From = from,
            To = to,
            Width = Width,
            Zero = isVirtual ? 0 : to,
            UnitsPerTick = 1.0 / TimeSpan.TicksPerSecond,
            Unit = isVirtual ? TimelineTexts.Axis : TimelineTexts.AxisBefore,
            Orders = report.Clients.Orders,
            Failing = hasFailing ? report.Clients.Failing : [],
            Bands = [.. watchedSince?.Ticks is { } since && since > from ? [new ChartBand(from, since, TimelineTexts.NotWatched, ReportColor.Muted)] : Array.Empty<ChartBand>(), .. Bands(past)],
            Marks =
            [
                .. report.Checks.Where(check => check.Violation is not null).Select(check =>
                    new ChartMark(check.Violation!.Time.Ticks, ChecksTexts.Name(check.Property), ReportColor.Bad)),
            ],
            NameOf = static client => client == LiveClients.ByHand ? TimelineTexts.ByHand : $"client {client}",
            NameOfKey = LiveClients.ShortNameOf,
        });
        int failed = shown.Count(operation => operation.Outcome == OperationOutcome.Fail);
        int unknown = shown.Count(operation => operation.IsOpen);
        return new TimelinePicture(svg, shown.Count - failed - unknown, failed, unknown);
    }

    private static (long From, long To) Stretch(ActivityReport report, TimeSpan length, TimeSpan? moment)
    {
        if (moment is not { } middle)
        {
            return ((report.Time - length).Ticks, report.Time.Ticks);
        }

        (long from, long to) = ((middle - (length / 2)).Ticks, (middle + (length / 2)).Ticks);
        IReadOnlyList<Operation> failing = report.Clients.Failing;
        if (failing.Count > 0 && failing.Any(operation => operation.Return == middle.Ticks))
        {
            // Shows the whole contradiction, with some room around it.
            long first = failing.Min(operation => operation.Call);
            long last = failing.Max(operation => operation.Return ?? operation.Call);
            long room = Math.Max((last - first) / 8, TimeSpan.TicksPerMillisecond);
            (from, to) = (first - room, last + room);
        }

        return (from, to);
    }

    private static IEnumerable<ChartBand> Bands(GroupPast past) =>
    [
        .. past.Reigns.Select(reign => new ChartBand(
            reign.From.Ticks, reign.To.Ticks, past.Names.In($"{reign.Node} leads term {reign.Term}"), ReportColor.Leader)),
        .. past.Faults.Select(fault => new ChartBand(fault.From.Ticks, fault.To.Ticks, past.Names.In(GroupPast.Describe(fault)))),
    ];
}
