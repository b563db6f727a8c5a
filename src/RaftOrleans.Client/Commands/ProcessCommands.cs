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
                IReadOnlyList<string> names = NodeArgument.WithoutRepeats(NodeArgument.ParseList(run.Get(_nodes)));
                if (names.Contains(NodeArgument.Others))
                {
                    // The host needs the whole list to know the others.
                    names = [string.Join(',', names)];
                }

                List<Answer<ControlAnswer>> answers = await ChangeEachAsync(run, action, names, cancellation);
                if (run.Json)
                {
                    // From the documents, where numbered nodes are numbers.
                    var nodes = answers.SelectMany(static answer => answer.Document.GetProperty("nodes").EnumerateArray());
                    run.Terminal.Json(new { action, nodes, success = true });
                }

                return ExitCode.Done;
            });

    /// <summary>A node that refuses does not keep the command from the later ones. The last refusal ends the command.</summary>
    private static async Task<List<Answer<ControlAnswer>>> ChangeEachAsync(
        Invocation run, string action, IReadOnlyList<string> names, CancellationToken cancellation)
    {
        RaftConnection connection = await run.ConnectAsync(cancellation);
        List<Answer<ControlAnswer>> answers = [];
        RequestException? refusal = null;
        foreach (string name in names)
        {
            try
            {
                answers.Add(await new ElectionWait(run, connection).ControlAsync(action, new NodeRequest(name), cancellation));

                // At once: a later node may fail.
                run.Narration.Line(Terminal.Clean(answers[^1].Value.Message));
            }
            catch (RequestException failure)
            {
                if (refusal is not null)
                {
                    run.Terminal.Complain(refusal);
                }

                refusal = failure;
                if (failure.Reason is not (RequestFailure.Conflict or RequestFailure.Unavailable))
                {
                    throw;
                }
            }
        }

        return refusal is null ? answers : throw refusal;
    }
}
