using System.Globalization;

namespace RaftOrleans.Core;

/// <summary>Writes and reads <see cref="TraceStep.Faults"/>, so that the traces of both worlds name each fault alike.</summary>
internal static class TracedFaults
{
    public const string Cut = "cut";
    public const string Clogged = "clogged";
    public const string Disk = "disk";

    private const string None = "ok";

    public static string OfLinks(IEnumerable<LinkStatus> links) =>
        string.Join("; ", links.Select(static link => Part($"{link.From}>{link.To}", link.Describe())));

    /// <summary>Changes links, and adds that to a trace if there is one.</summary>
    public static void Apply(this LinkTable links, NetworkFault fault, StepRecorder? trace, TimeSpan time)
    {
        LinkStatus[] before = trace is null ? [] : [.. links.Faulty];
        links.Apply(fault);
        if (trace is not null)
        {
            LinkStatus[] after = [.. links.Faulty];
            string why = fault is NetworkFault.Heal ? RecordedNotes.Heal : $"{fault.EventName}: {fault.Details}";
            trace.Changed(time, NodeId.None, TraceEvents.Network, why, after.Length > 0, OfChange(before, after));
        }
    }

    /// <summary>The links that differ between two lists of faulty links.</summary>
    public static string OfChange(IReadOnlyList<LinkStatus> before, IReadOnlyList<LinkStatus> after)
    {
        IEnumerable<LinkStatus> repaired = before
            .ExceptBy(after.Select(static link => (link.From, link.To)), static link => (link.From, link.To))
            .Select(static link => new LinkStatus(link.From, link.To, IsCut: false, LinkFaults.None));
        return OfLinks([.. repaired, .. after.Except(before)]);
    }

    /// <param name="slowness">How many times as long as usual a sync takes.</param>
    public static string OfDisk(DiskFaults disk, int slowness = 1)
    {
        DiskFaults[] each =
            [new(Fail: disk.Fail), new(Full: disk.Full), new(Lie: disk.Lie), new(Corrupt: disk.Corrupt), new(Unsynced: disk.Unsynced)];
        string limit = disk.Stall == DiskFaults.UntilMended ? "" : $" @ {disk.Stall:c}";
        return Part(Disk,
        [
            disk.Latency == TimeSpan.Zero ? null : new DiskFaults(Latency: disk.Latency).Describe(),
            disk.Stall == TimeSpan.Zero ? null : $"stalls{limit}",
            slowness == 1 ? null : FormattableString.Invariant($"takes {slowness} times as long"),
            .. each.Where(static fault => fault != DiskFaults.None).Select(static fault => fault.Describe()),
        ]);
    }

    public static string OfClock(ClockFaults clock) => Part(
        "clock",
        clock.Offset == TimeSpan.Zero ? null : new ClockFaults(clock.Offset).Describe(),
        clock.DriftMillionths == 0 ? null : new ClockFaults(Drift: clock.Drift).Describe());

    public static void SpeedChanged(this StepRecorder recorder, TimeSpan time, NodeId node, TimeSpan step)
    {
        string? fault = step == TimeSpan.Zero ? null : $"takes {ScenarioDuration.Format(step)} per input";
        recorder.Changed(time, node, TraceEvents.Speed, fault ?? "runs at normal speed", fault is not null, Part("process", fault));
    }

    public static string Part(string name, params IEnumerable<string?> faults) =>
        $"{name}: {string.Join(" + ", faults.OfType<string>().DefaultIfEmpty(None))}";

    /// <summary>Each part with its faults. A fault that ends by itself has a duration.</summary>
    public static IEnumerable<(string Part, (string What, TimeSpan? Duration)[] Faults)> Parse(string text) => text.Split("; ")
        .Select(static part => part.Split(": ", 2))
        .Where(static part => part.Length == 2)
        .Select(static part => (part[0], part[1].Split(" + ").Where(static fault => fault != None).Select(ParseFault).ToArray()));

    /// <summary>The ends of a part that is a link; otherwise null.</summary>
    public static (NodeId From, NodeId To)? LinkOf(string part) =>
        part.Split('>') is [var one, var other] && NodeId.TryParse(one, out NodeId from) && NodeId.TryParse(other, out NodeId to)
            ? (from, to)
            : null;

    private static (string What, TimeSpan? Duration) ParseFault(string fault) =>
        fault.Split(" @ ") is [var what, var limit] && TimeSpan.TryParse(limit, CultureInfo.InvariantCulture, out TimeSpan duration)
            ? (what, duration)
            : (fault, null);
}
