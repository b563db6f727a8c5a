using System.Text.Json;

namespace RaftOrleans.Client;

/// <content>The output.</content>
internal sealed partial class OpenedSession
{
    private int _told;

    /// <summary>Prints new answers and violations, and where the run stands.</summary>
    private void Tell()
    {
        for (; _told < _answers.Count; _told++)
        {
            terminal.Line(Terminal.Clean(_answers[_told]));
        }

        string[] violations =
            [.. run.Groups.Values.SelectMany(static group => group.Violations).Select(static violation => violation.ToString())];
        for (; _violations < violations.Length; _violations++)
        {
            terminal.Line($"violation of {Terminal.Clean(violations[_violations])}");
        }

        terminal.Line(Where());
    }

    private void Status()
    {
        terminal.Line($"group {Terminal.Clean(_group)}: {Where()}");
        terminal.Table(
            ["node", "role", Column.Right("term"), "vote", "status", Column.Right("log"), Column.Right("commit"), Column.Right("applied")],
            run.Status(_group),
            node =>
            [
                $"{node.Id}",
                Word($"{node.Role}"),
                $"{node.Term}",
                node.VotedFor.IsNone ? "-" : $"{node.VotedFor}",
                Word($"{node.Health}"),
                $"{node.LastIndex}",
                $"{node.CommitIndex}",
                $"{node.LastApplied}",
            ]);
        FaultLines.Print(terminal, FaultsOf(_group));
        Tell();
    }

    private IReadOnlyList<string> FaultsOf(string group) =>
        FaultsInForce.Of(new GroupStatus(group, run.World.Now, run.Status(group)), SimulatedStatus.NetworkOf(run.Group(group)));

    private void Log(NodeId node) => LogTable.Print(terminal, run.Log(_group, node).Select(LogFileEntry.From));

    private void Events(long count)
    {
        foreach (string line in events.Lines.TakeLast((int)count))
        {
            terminal.Line(Terminal.Clean(line));
        }
    }

    private void Help()
    {
        terminal.Line("pending                  list pending events: messages in flight, timers, writes");
        terminal.Line("deliver <event> ...      deliver messages or complete writes now");
        terminal.Line("drop <event> ...         drop messages");
        terminal.Line("delay <event> [time]     delay a message");
        terminal.Line("duplicate <event> ...    send messages twice");
        terminal.Line("fire <node>              fire a node's timer now: its clock jumps ahead");
        terminal.Line("step [n]                 handle the next events");
        terminal.Line("step message             until a message has arrived");
        terminal.Line("step <node>              until something has happened to a node");
        terminal.Line("until <time>             run until a moment");
        terminal.Line("status, log <node>, events [n]");
        terminal.Line("set <key> <value> [node], get <key> [node]   answers appear as the run advances");
        terminal.Line("crash, restart, pause, resume, isolate, campaign, stepdown, snapshot <node>");
        terminal.Line("partition n1,n2 n3, cut <node> <node>, mend <node> <node>, heal");
        terminal.Line("group <name>, save <file>, exit");
    }

    private static string Word(string name) => JsonNamingPolicy.KebabCaseLower.ConvertName(name);
}
