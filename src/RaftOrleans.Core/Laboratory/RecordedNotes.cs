using System.Text.RegularExpressions;

namespace RaftOrleans.Core;

/// <summary>Writes and reads the notes of faults and violations in a run. The event hash of a saved run fixes their words.</summary>
internal static partial class RecordedNotes
{
    public const string Heal = "heal";
    public const string LinkWithoutFaults = "no faults";
    public const string DiskContinues = "disk goes on";
    public const string DiskAtUsualSpeed = "disk is as fast as usual";
    public const string DiskReplaced = "its disk is another";

    private static readonly (string Recorded, string Meaning)[] DiskTroubles =
    [
        ("Fails = True", "fails every write"),
        ("IsFull = True", "is full"),
        ("Lies = True", "acknowledges writes without syncing them"),
        ("IsRotten = True", "has a corrupt record"),
        ("Unsynced = Everything", "will lose all unsynced writes in a crash"),
        ("Unsynced = Nothing", "will keep all unsynced writes in a crash"),
        ("Unsynced = Torn", "will tear a record in a crash"),
    ];

    private static readonly (string Recorded, string Meaning)[] ViolationPhrases =
    [
        ("clients were answered as they were", "clients got their answers"),
        ("not every client was answered a read and a write", "not every client has completed a read and a write"),
        ("the membership is still under way", "the membership change is still in progress"),
        ("the nodes have not come to agree", "the nodes have not converged"),
        ("it writes down a snapshot to", "it takes a snapshot up to"),
    ];

    /// <summary>The change that the note of a trace's step of the network stands for.</summary>
    public static NetworkNote NetworkNoteOf(string? note)
    {
        if (OneLink().Match(note ??= "") is not { Success: true, Groups: var link })
        {
            return note.Split(' ', 2) switch
            {
                [Heal] => new(NetworkChange.Healed, []),
                ["isolate", var node] => new(NetworkChange.CutOff, [node]),
                ["partition", { Length: > 0 } side] when !side.Contains(' ') => new(NetworkChange.CutOff, side.Split(',')),
                ["partition", var sides] => new(NetworkChange.Partitioned, [], sides),
                _ => new(NetworkChange.Other, [], note),
            };
        }

        NetworkChange change = link["change"].Value switch
        {
            "cut" => NetworkChange.Cut,
            "restored" => NetworkChange.Restored,
            "clogged" => NetworkChange.Clogged,
            "released" => NetworkChange.Released,
            LinkWithoutFaults => NetworkChange.Undisturbed,
            _ => NetworkChange.Disturbed,
        };
        return new NetworkNote(change, [link["from"].Value, link["to"].Value], link["change"].Value);
    }

    /// <summary>Translates the note of a change of a disk. Other notes are readable as they are.</summary>
    public static string? MeaningOfMachineNote(string? note) => note switch
    {
        DiskContinues => "disk recovers",
        DiskAtUsualSpeed => "disk runs at normal speed",
        DiskReplaced => "disk is replaced",
        not null when note.StartsWith("disk: ", StringComparison.Ordinal) => "disk " + string.Join(" and ", DiskTroubles
            .Where(trouble => note.Contains(trouble.Recorded, StringComparison.Ordinal))
            .Select(static trouble => trouble.Meaning).DefaultIfEmpty("stores writes correctly again")),
        _ when note == FormattableString.Invariant($"disk stalls for {TimeSpan.MaxValue.TotalMilliseconds} ms") =>
            "disk stalls indefinitely",
        _ => note,
    };

    /// <summary>Translates the violation of a saved run, without the standard phrases that are untrue of that run.</summary>
    /// <param name="hasKnownBug">Then the usual causes of differing copies, which are in the user's class, do not apply.</param>
    public static Violation MeaningOf(Violation violation, bool hasKnownBug, bool hasStuckDisk)
    {
        int guess = hasKnownBug ? violation.Conflict.IndexOf(". A handler probably", StringComparison.Ordinal) : -1;
        return violation with
        {
            Fact = violation.Fact.Split(' ') is ["all", "faults", "were", "healed", var seconds, "s", "ago"]
                ? $"the group has had no fault{(hasStuckDisk ? " except one stalled disk" : "")} for the last {seconds} s"
                : Reword(violation.Fact),
            Conflict = Reword(guess < 0 ? violation.Conflict : violation.Conflict[..guess]),
        };

        static string Reword(string recorded) => ViolationPhrases.Aggregate(
            MeaningOfCommit(recorded), static (text, one) => text.Replace(one.Recorded, one.Meaning, StringComparison.Ordinal));
    }

    /// <summary>Translates a violation's <c>n1 takes 3@2 for committed</c>.</summary>
    public static string MeaningOfCommit(string recorded) => recorded.Split(' ') is [var node, "takes", .., var entry, "for", "committed"]
        ? $"{node} treats entry {entry} as committed"
        : recorded;

    [GeneratedRegex(@"^(?<from>[^\s:]+): link to (?<to>[^\s:]+):? (?<change>.+)$", RegexOptions.ExplicitCapture, Timeout.Infinite)]
    private static partial Regex OneLink();
}
