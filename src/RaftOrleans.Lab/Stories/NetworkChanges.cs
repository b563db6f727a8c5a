using System.Text.RegularExpressions;

namespace RaftOrleans.Lab;

/// <summary>Clauses about changes of the simulated network. Stored traces have the simulator's notation, so it is translated here.</summary>
internal static partial class NetworkChanges
{
    public static string Describe(TraceStep step) => Describe([step])[0];

    /// <summary>Describes the steps of one moment in their order. Links that leave one node and change alike share a clause.</summary>
    public static IReadOnlyList<string> Describe(IEnumerable<TraceStep> atOnce)
    {
        List<string> clauses = [];
        List<string> targets = [];
        (string From, string Change)? previous = null;
        foreach (string recorded in atOnce.Select(static step => step.Why ?? ""))
        {
            if (OneLink().Match(recorded) is not { Success: true, Groups: var link })
            {
                clauses.Add(OfNetwork(recorded));
                previous = null;
                continue;
            }

            (string from, string change) = (link["from"].Value, link["change"].Value);
            if (previous == (from, change))
            {
                clauses.RemoveAt(clauses.Count - 1);
            }
            else
            {
                targets.Clear();
            }

            targets.Add(link["to"].Value);
            clauses.Add(OfLinks(from, targets, change));
            previous = (from, change);
        }

        return clauses;
    }

    private static string OfNetwork(string recorded) => recorded.Split(' ', 2) switch
    {
        ["heal"] => "all links are restored",
        ["isolate", var node] => CutOff([node]),
        ["partition", { Length: > 0 } side] when !side.Contains(' ', StringComparison.Ordinal) => CutOff(side.Split(',')),
        ["partition", var sides] => $"the network is partitioned ({sides})",
        _ => $"the network changes ({recorded})",
    };

    private static string CutOff(string[] nodes) =>
        $"{Prose.List(nodes)} {(nodes.Length == 1 ? "is" : "are")} cut off from the other nodes";

    private static string OfLinks(string from, List<string> targets, string change)
    {
        string state = change switch
        {
            "cut" or "restored" or "clogged" or "released" => change,
            "no faults" => "no longer disturbed",
            _ => $"disturbed ({change})",
        };
        return targets.Count == 1
            ? $"the link from {from} to {targets[0]} is {state}"
            : $"the links from {from} to {Prose.List(targets)} are {state}";
    }

    [GeneratedRegex(@"^(?<from>[^\s:]+): link to (?<to>[^\s:]+):? (?<change>.+)$", RegexOptions.ExplicitCapture, Timeout.Infinite)]
    private static partial Regex OneLink();
}
