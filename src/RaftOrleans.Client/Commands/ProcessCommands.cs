using System.CommandLine;

namespace RaftOrleans.Client;

/// <summary>
/// Processes and roles: <c>force</c>, <c>crash</c>, <c>restart</c>, <c>pause</c>, <c>resume</c>, <c>wipe</c>, <c>snapshot</c>.
/// </summary>
internal sealed class ProcessCommands : ICommandGroup
{
    private readonly Argument<string[]> _nodes = new("node")
    {
        Description = NodeArgument.Several,
        Arity = ArgumentArity.OneOrMore,
        HelpName = "node",
    };

    private readonly Argument<string> _node = new("node") { Description = "n1, or leader, follower, random", HelpName = "node" };

    private readonly Argument<string> _role = new("role")
    {
        Description = "follower: step down; candidate: start an election; leader: take over",
        HelpName = "follower|candidate|leader",
    };

    public IEnumerable<Command> Create(CommandScope scope)
    {
        _nodes.CompletionSources.Add(_ => [.. scope.KnownNodes, .. NodeArgument.AllWords]);
        _node.CompletionSources.Add(_ => [.. scope.KnownNodes, .. NodeArgument.Words]);
        _role.AcceptOnly("follower", "candidate", "leader");
        yield return scope.Handle(
            new Command("force", "Make a node step down, start an election or take over") { _node, _role },
            (run, cancellation) => run.ControlAsync("force", new ForceRequest(NodeArgument.Parse(run.Get(_node)), run.Get(_role)), cancellation));
        yield return Process(scope, "crash", "Crash nodes: unsynced data is lost");
        yield return Process(scope, "restart", "Start nodes from their disks");
        yield return Process(scope, "pause", "Freeze nodes: they keep their memory and do nothing");
        yield return Process(scope, "resume", "Resume paused nodes");
        yield return Process(scope, "wipe", "Crash nodes and erase their disks; each returns as a new member");
        yield return Process(scope, "snapshot", "Make nodes take a snapshot and compact their logs");
    }

    private Command Process(CommandScope scope, string action, string description) =>
        scope.Handle(
            new Command(action, description) { _nodes },
            async (run, cancellation) =>
            {
                // One request, so that the host checks all names before it changes a node.
                NodeRequest request = new(string.Join(',', NodeArgument.WithoutRepeats(NodeArgument.ParseList(run.Get(_nodes)))));
                ElectionWait wait = new(run, await run.ConnectAsync(cancellation));
                Answer<ControlAnswer> answer = await wait.ControlAsync(action, request, cancellation);
                run.Narration.Line(Terminal.Clean(answer.Value.Message));
                if (run.Json)
                {
                    // From the document, where numbered nodes are numbers.
                    run.Terminal.Json(new { action, nodes = answer.Document.GetProperty("nodes"), success = true });
                }

                return ExitCode.Done;
            });
}
