using System.CommandLine;
using Spectre.Console;

namespace RaftOrleans.Client;

/// <summary>Judges histories: <c>check</c>. It needs no server.</summary>
internal sealed class CheckCommands : ICommandGroup
{
    private static readonly TimeSpan MaxTimeout = TimeSpan.FromDays(1);

    private readonly Argument<string> _file = new("history") { Description = "A history: a JSON array or NDJSON, or what Jepsen, Knossos, Maelstrom or Porcupine recorded", HelpName = "history" };

    private readonly Option<string> _timeout = new("--timeout")
    {
        Description = "How long to search for an order, in seconds or with a unit, such as 60 or 2m",
        DefaultValueFactory = _ => "60",
        HelpName = "time",
    };

    private readonly Option<string?> _html = new("--html")
    {
        Description = "Write a page with the verdict and a picture to this file",
        HelpName = "file",
    };

    public IEnumerable<Command> Create(CommandScope scope)
    {
        yield return scope.Handle(
            new Command(
                "check",
                "Check a recorded history: linearizable (exit code 0), not (1), no verdict (4). No server is needed")
            {
                _file, _timeout, _html,
            },
            (run, cancellation) => Task.FromResult(Run(run, cancellation)));
    }

    /// <summary>The verdict as JSON documents give it.</summary>
    public static string WordOf(LinearizabilityVerdict verdict) => verdict switch
    {
        LinearizabilityVerdict.Linearizable => "yes",
        LinearizabilityVerdict.NotLinearizable => "no",
        _ => "unknown",
    };

    private int Run(Invocation run, CancellationToken cancellation)
    {
        string path = run.Get(_file);
        TimeSpan timeout = DurationArgument.Parse(
            _timeout.Name, run.Get(_timeout)!, "s", "above 0 and at most 24h, for example 60 or 2m", DurationArgument.UpTo(MaxTimeout));

        long began = run.Time.GetTimestamp();
        OperationHistory history = Read(path);
        if (history.Operations.Count == 0)
        {
            throw CommandException.Usage($"{path}: it has no client operations, so there is nothing to check");
        }

        (LinearizabilityResult check, IReadOnlyList<GuaranteeResult> guarantees) =
            WithSign(run.Terminal, () => Judge(run, history, timeout, cancellation));
        cancellation.ThrowIfCancellationRequested();
        TimeSpan elapsed = run.Time.GetElapsedTime(began);
        if (run.Get(_html) is { } page)
        {
            FileOutput.WriteText(page, file => file.Write(HistoryReport.Page(Path.GetFileName(path), history, check, guarantees)));
        }

        run.Show(Document(history, check, guarantees, elapsed), () => Tell(run.Terminal, history, check, guarantees, elapsed));
        return check.Verdict == LinearizabilityVerdict.NotLinearizable || guarantees.Any(guarantee => !guarantee.Holds) ? ExitCode.Failed
            : check.Verdict == LinearizabilityVerdict.Unknown ? ExitCode.Unknown
            : ExitCode.Done;
    }

    private static (LinearizabilityResult Check, IReadOnlyList<GuaranteeResult> Guarantees) Judge(
        Invocation run, OperationHistory history, TimeSpan timeout, CancellationToken cancellation)
    {
        // Neither needs the other, and both only read.
        Task<IReadOnlyList<GuaranteeResult>> guarantees = Task.Run(() => GuaranteeChecker.Check(history), CancellationToken.None);
        long began = run.Time.GetTimestamp();
        LinearizabilityResult check = HistoryReport.Check(history, new LinearizabilityOptions
        {
            OutOfBudget = () => cancellation.IsCancellationRequested || run.Time.GetElapsedTime(began) >= timeout,
        });
        return (check, guarantees.GetAwaiter().GetResult());
    }

    private static OperationHistory Read(string path) => FileInput.Read(path, () =>
    {
        using FileStream file = File.OpenRead(path);
        return HistoryReader.Read(file);
    });

    private static T WithSign<T>(Terminal terminal, Func<T> work) =>
        terminal.Screen is { } screen ? screen.Status().Start("searching for an order", _ => work()) : work();

    private static void Tell(
        Terminal terminal,
        OperationHistory history,
        LinearizabilityResult check,
        IReadOnlyList<GuaranteeResult> guarantees,
        TimeSpan elapsed)
    {
        string verdict = check.Verdict switch
        {
            LinearizabilityVerdict.Linearizable => "linearizable",
            LinearizabilityVerdict.NotLinearizable => "not linearizable",
            _ => $"unknown: {check.UnknownReason}",
        };
        int clients = history.Operations.Select(operation => operation.Client).Distinct().Count();
        int keys = history.Operations.Select(operation => operation.Key).Distinct(StringComparer.Ordinal).Count();
        terminal.Line(verdict);
        terminal.Line($"{Plural.Of(history.Operations.Count, "operation")}, {Plural.Of(clients, "client")}, {Plural.Of(keys, "key")}, "
            + $"{elapsed.TotalSeconds:0.00} s");
        if (check.UnknownKeys.Count > 0)
        {
            string keysLeft = Plural.Of(check.UnknownKeys.Count, "key");
            terminal.Line(Terminal.Clean($"no order was found for {keysLeft}, {check.UnknownKeys[0]} among them"));
        }

        if (check.Violation is { } violation)
        {
            terminal.Lines(violation.ToString());
        }

        terminal.Line();
        foreach (GuaranteeResult guarantee in guarantees)
        {
            string found = guarantee.Judged == 0 ? "nothing to check" : guarantee.Holds ? "holds" : "VIOLATED";
            terminal.Line(
                $"{HistoryReport.Words(guarantee.Guarantee),-20} {found,-17} {guarantee.Judged,10:N0} "
                + $"{(guarantee.Judged == 1 ? "case" : "cases")} checked");
            if (guarantee.Violation is { } broken)
            {
                terminal.Lines(broken.ToString(), "  ");
            }
        }
    }

    private static object Document(
        OperationHistory history, LinearizabilityResult check, IReadOnlyList<GuaranteeResult> guarantees, TimeSpan elapsed) => new
        {
            Verdict = WordOf(check.Verdict),
            Operations = history.Operations.Count,
            ElapsedSeconds = elapsed.TotalSeconds,
            check.Steps,
            check.UnknownReason,
            check.UnknownKeys,
            Violation = check.Violation is null ? null : new
            {
                check.Violation.Key,
                check.Violation.IsMinimal,
                Operations = check.Violation.Operations.Select(operation => operation.ToString()),
                Blocked = check.Violation.Blocked.ToString(),
            },
            Guarantees = guarantees.Select(guarantee => new
            {
                Name = HistoryReport.Words(guarantee.Guarantee),
                Verdict = guarantee.Judged == 0 ? "nothing to check" : guarantee.Holds ? "holds" : "violated",
                guarantee.Judged,
                guarantee.Violation?.Why,
                Operations = guarantee.Violation?.Operations.Select(operation => operation.ToString()),
            }),
        };
}
