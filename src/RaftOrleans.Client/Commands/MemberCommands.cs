using System.CommandLine;

namespace RaftOrleans.Client;

/// <summary>Who belongs to the group, and who leads it: <c>members</c>, <c>replace</c>, <c>transfer</c>.</summary>
internal sealed class MemberCommands : ICommandGroup
{
    private readonly Argument<string[]> _nodes = new("node") { Description = "n4, or several", Arity = ArgumentArity.ZeroOrMore };
    private readonly Argument<string[]> _named = new("node") { Description = "n4, or several", Arity = ArgumentArity.OneOrMore };
    private readonly Argument<string> _target = new("node") { Description = "n2, or leader, follower, random" };
    private readonly Option<bool> _atOnce = new("--at-once") { Description = "Let new nodes vote before they have caught up" };
    private readonly Option<bool> _joint = new("--joint") { Description = "Go through a joint membership even for one voter" };

    private readonly Option<long?> _expected = new("--expected-index")
    {
        Description = "Only if the membership is still that of this entry",
        HelpName = "index",
    };

    public IEnumerable<Command> Create(CommandScope scope)
    {
        _named.CompletionSources.Add(_ => scope.KnownNodes);
        _nodes.CompletionSources.Add(_ => scope.KnownNodes);
        _target.CompletionSources.Add(_ => [.. scope.KnownNodes, .. NodeArgument.Words]);
        Command members = scope.Handle(new Command("members", "Show the members of the group"), ShowAsync);
        members.Add(scope.Handle(
            new Command("add", "Make nodes voters, after they have caught up; without a node a new one is started")
            {
                _nodes, _atOnce, _joint, _expected,
            },
            AddAsync));
        members.Add(scope.Handle(
            new Command("learn", "Make nodes learners: they get the log and do not vote") { _named, _joint, _expected },
            (run, cancellation) => ChangeAsync(run, new MembersRequest(Learners: Nodes(run, _named)), cancellation)));
        members.Add(scope.Handle(
            new Command("promote", "Make learners voters, after they have caught up") { _named, _atOnce, _joint, _expected },
            (run, cancellation) => ChangeAsync(run, new MembersRequest(Voters: Nodes(run, _named)), cancellation)));
        members.Add(scope.Handle(
            new Command("remove", "Remove nodes from the group") { _named, _joint, _expected },
            (run, cancellation) => ChangeAsync(run, new MembersRequest(Removed: Nodes(run, _named)), cancellation)));
        members.Add(scope.Handle(
            new Command("new", "Start one more node, which is not a member yet"),
            static (run, cancellation) => run.ControlAsync("add-node", new { }, cancellation)));
        yield return members;
        yield return scope.Handle(
            new Command("replace", "Replace a node whose disk is lost or damaged with a new member") { _target },
            ReplaceAsync);
        yield return scope.Handle(
            new Command("transfer", "Transfer the leadership to a node") { _target },
            (run, cancellation) => run.ControlAsync("transfer", new NodeRequest(NodeArgument.Parse(run.Get(_target))), cancellation));
    }

    private static Task<int> ShowAsync(Invocation run, CancellationToken cancellation) =>
        run.ShowAsync<MembersAnswer>("members", members => Print(run.Terminal, members), cancellation);

    private static void Print(Terminal terminal, MembersAnswer members)
    {
        string origin = members.Index == 0 ? "as created" : $"of entry {members.Index}";
        terminal.Line($"membership {origin}, {(members.IsCommitted ? "committed" : "not committed yet")}");
        (IReadOnlyList<string> Nodes, string Name)[] parts =
        [
            (members.Voters, members.Outgoing.Count == 0 ? "voter" : "voter of the new membership"),
            (members.Outgoing, "voter of the old membership"),
            (members.Learners, "learner"),
            (members.Joining, "learner, votes when it has caught up"),
            (members.Strangers, "not a member"),
        ];
        terminal.Table(["node", "part"], parts.SelectMany(static part => part.Nodes.Select(node => new[] { node, part.Name })));
        FaultLines.Print(terminal, members.Faults);
    }

    private static IReadOnlyList<string> Nodes(Invocation run, Argument<string[]> nodes) =>
        NodeArgument.ParseList(run.Get(nodes));

    private async Task<int> AddAsync(Invocation run, CancellationToken cancellation)
    {
        IReadOnlyList<string> nodes = Nodes(run, _nodes);
        if (nodes.Count == 0)
        {
            RaftConnection connection = await run.ConnectAsync(cancellation);
            ControlAnswer started = (await connection.PostAsync<ControlAnswer>("control/add-node", new { }, cancellation)).Value;
            run.Narration.Line(Terminal.Clean(started.Message));
            nodes = started.Nodes;
        }

        return await ChangeAsync(run, new MembersRequest(Voters: nodes), cancellation);
    }

    private Task<int> ChangeAsync(Invocation run, MembersRequest change, CancellationToken cancellation) => run.ControlAsync(
        "members", change with { AtOnce = run.Get(_atOnce), Joint = run.Get(_joint), ExpectedIndex = run.Get(_expected) }, cancellation);

    private async Task<int> ReplaceAsync(Invocation run, CancellationToken cancellation)
    {
        NodeRequest request = new(NodeArgument.Parse(run.Get(_target)));
        RaftConnection connection = await run.ConnectAsync(cancellation);

        // A host gives up before, and says how far it came; behind a gateway nothing else ends the wait.
        TimeSpan longer = TimeSpan.FromMinutes(run.Settings.Gateway is null ? 10 : 1);
        Answer<ControlAnswer> answer = await new ElectionWait(run, connection).ControlAsync("replace", request, cancellation, longer);
        return run.Done(Terminal.Clean(answer.Value.Message), answer);
    }
}
