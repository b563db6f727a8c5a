namespace RaftOrleans.Client;

/// <summary>Says in words, and as a document, how a run of nodes in real time has ended.</summary>
internal static class MaelstromTeller
{
    /// <summary>Most faults that are shown with a failure.</summary>
    private const int MostFaults = 6;

    /// <summary>Most messages that are shown of a node that has failed.</summary>
    private const int MostLines = 8;

    /// <summary>The same where several nodes can explain the failure.</summary>
    private const int MostLinesOfEach = 3;

    /// <summary>Runs, with a progress bar on a terminal.</summary>
    public static MaelstromResult Running(Terminal terminal, MaelstromOptions options, Func<Action<TimeSpan>?, MaelstromResult> run) =>
        SearchTeller.WithBar(terminal, "starting", bar => run(bar is null ? null : time =>
        {
            bar.Value = Math.Min(100, 100 * (time / options.Time));
            bar.Description = time < options.Time ? "clients work, faults happen" : "all faults are over";
        }));

    public static void Tell(Terminal terminal, MaelstromResult result, MaelstromOptions options, string file, StandardErrorReport errors)
    {
        terminal.Line(Verdict(result));
        terminal.Line($"{Plural.Of(options.Nodes, "node")}, {Plural.Of(options.Clients, "client")}, {result.Time.TotalSeconds:0.0} s: "
            + $"{Plural.Grouped(result.History.Operations.Count, "operation")}, {result.Served:N0} of them served, "
            + $"{Plural.Grouped(result.Messages, "message")}, "
            + $"{Plural.Of(result.Faults.Count, "fault")}"
            + (result.SkippedFaults > 0 ? $" ({result.SkippedFaults} more could not be applied)" : ""));
        if (result.Check.Violation is { } violation)
        {
            Tell(
                terminal,
                $"no order explains these answers about key {violation.Key}; times are in milliseconds:",
                violation.Operations.Select(result.Describe));
            string value = violation.EndValue == "absent" ? "is absent" : $"holds {violation.EndValue}";
            Tell(terminal, $"after the longest order that fits, the key {value}, which contradicts:", [result.Describe(violation.Blocked)]);
        }

        IReadOnlyList<MaelstromNodeEvidence> nodes = result.Failure?.Nodes ?? [];
        int most = nodes.Count > 1 ? MostLinesOfEach : MostLines;
        foreach (MaelstromNodeEvidence node in nodes)
        {
            Tell(terminal, $"last messages of {node.Name}, in milliseconds:", node.Messages.TakeLast(most));
        }

        if (result.Failure is not null || result.Check.Violation is not null)
        {
            Tell(terminal, "last faults before it, in milliseconds:", result.LastFaults(MostFaults).Select(fault => $"{fault}"));
            terminal.Line();
            TimeSpan? until = result.Failure is null ? result.ViolationTime : null;
            errors.Print(terminal, until, nodes is [var only] ? only.Name : null);
        }
        else
        {
            errors.PrintFile(terminal);
        }

        if (result.History.Operations.Count > 0)
        {
            terminal.Line();
            terminal.Line(Terminal.Clean($"the history has microseconds; check it again with: raft check {ShellWord.Quoted(file)}"));
            terminal.Line($"seed {options.Seed} plans the same faults again, but a run in real time does not repeat: the next one may end differently");
        }
    }

    public static object Document(MaelstromResult result, MaelstromOptions options, string file, StandardErrorReport errors) => new
    {
        HasPassed = result.HasPassed,
        Verdict = Verdict(result),
        Linearizable = CheckCommands.WordOf(result.Check.Verdict),
        options.Seed,
        Seconds = result.Time.TotalSeconds,
        Operations = result.History.Operations.Count,
        result.Served,
        result.Messages,
        History = file,
        StandardError = errors.File,
        Failure = result.Failure is { } failure ? new { failure.Words, AtSeconds = failure.Time?.TotalSeconds, failure.Nodes } : null,
        Violation = result.Check.Violation is null ? null : new
        {
            result.Check.Violation.Key,
            Operations = result.Check.Violation.Operations.Select(result.Describe),
        },
        Faults = result.Faults.Select(fault => fault.ToString()),
        result.SkippedFaults,
    };

    private static string Verdict(MaelstromResult result)
    {
        string answers = result.Check.Verdict switch
        {
            LinearizabilityVerdict.Linearizable => "the answers are linearizable",
            LinearizabilityVerdict.NotLinearizable => "the answers are not linearizable",
            _ => $"the check of the answers was not finished, because {result.Check.UnknownReason}",
        };
        if (result.Failure is { } failure)
        {
            string when = failure.Time is { } time ? $" after {time.TotalSeconds:0.0} s" : "";
            return Terminal.Clean($"FAILED{when}: {failure.Words}") + (result.Served > 0 ? $"; {answers}" : "");
        }

        string state = result.Check.Verdict == LinearizabilityVerdict.NotLinearizable ? "FAILED"
            : result.IsInterrupted ? "interrupted"
            : result.HasPassed ? "passed"
            : "unknown";
        return $"{state}: {answers}";
    }

    private static void Tell(Terminal terminal, string title, IEnumerable<string> lines)
    {
        string text = string.Join('\n', lines);
        if (text.Length > 0)
        {
            terminal.Line();
            terminal.Line(title);
            terminal.Lines(text, "  ");
        }
    }
}
