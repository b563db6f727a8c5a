using System.CommandLine;
using System.Globalization;

namespace RaftOrleans.Client;

/// <summary>
/// Faults of the network: <c>partition</c>, <c>isolate</c>, <c>cut</c>, <c>mend</c>, <c>link</c>, <c>clog</c>, <c>release</c>, <c>heal</c>.
/// </summary>
internal sealed class NetworkCommands : ICommandGroup
{
    private const int MostLinks = 10_000;

    private readonly Argument<string[]> _sides = new("side")
    {
        Description = "Nodes of one side, separated by commas; unlisted nodes form one more side",
        Arity = ArgumentArity.ZeroOrMore,
        HelpName = "side",
    };
    private readonly Option<string?> _shape = new("--shape")
    {
        Description = $"Instead of sides: {string.Join(", ", ShapeNames.All)}",
        HelpName = "shape",
    };
    private readonly Option<string?> _around = new("--around")
    {
        Description = "The node that a shape is arranged around [default: leader]",
        HelpName = "node",
    };

    private readonly Argument<string[]> _nodes = new("node") { Description = NodeArgument.Several, Arity = ArgumentArity.OneOrMore };
    private readonly Argument<string> _from = new("from") { Description = $"One end: {NodeArgument.Several}", HelpName = "from" };
    private readonly Argument<string> _to = new("to") { Description = "The other end", HelpName = "to" };
    private readonly Option<bool> _oneWay = new("--one-way") { Description = "Only messages from the first end to the second" };
    private readonly Option<string[]> _messages = new("--messages")
    {
        Description = $"Only these kinds, separated by commas: {string.Join(", ", MessageFilter.Names)}",
        HelpName = "kinds",
    };

    private readonly Option<string?> _drop = new("--drop")
    {
        Description = "Share of messages that are lost: 0.3 or 30%",
        HelpName = "share",
    };
    private readonly Option<string?> _duplicate = new("--duplicate")
    {
        Description = "Share of messages that are duplicated",
        HelpName = "share",
    };
    private readonly Option<string?> _reorder = new("--reorder")
    {
        Description = "Share of messages that are reordered",
        HelpName = "share",
    };
    private readonly Option<string?> _delay = new("--delay") { Description = "Added to every message: 50 or 50ms, 1s", HelpName = "time" };
    private readonly Option<string?> _jitter = new("--jitter")
    {
        Description = "Random extra delay: its maximum if uniform, otherwise twice its mean",
        HelpName = "time",
    };
    private readonly Option<string?> _distribution = new("--distribution")
    {
        Description = "Distribution of the jitter: uniform, exponential, heavy-tail [default: uniform]",
        HelpName = "name",
    };

    private readonly Argument<string?> _oneEnd = new("from")
    {
        Description = $"One end: {NodeArgument.Several}",
        Arity = ArgumentArity.ZeroOrOne,
        HelpName = "from",
    };
    private readonly Argument<string?> _otherEnd = new("to") { Description = "The other end", Arity = ArgumentArity.ZeroOrOne, HelpName = "to" };
    private readonly Option<string?> _random = new("--random")
    {
        Description = "Instead of the ends: this many random one-way links",
        HelpName = "n",
    };
    private readonly Option<bool> _all = new("--all") { Description = "All clogged links, in random order" };

    public IEnumerable<Command> Create(CommandScope scope)
    {
        foreach (Argument node in (Argument[])[_nodes, _sides, _from, _to, _oneEnd, _otherEnd])
        {
            node.CompletionSources.Add(_ => [.. scope.KnownNodes, .. NodeArgument.AllWords]);
        }

        _around.CompletionSources.Add(_ => [.. scope.KnownNodes, .. NodeArgument.Words]);
        _messages.CompletionSources.Add([.. MessageFilter.Names]);
        _shape.AcceptOnly([.. ShapeNames.All]);
        _distribution.AcceptOnly("uniform", "exponential", "heavy-tail");
        yield return scope.Handle(
            new Command("partition", "Split the network into sides: raft partition n1,n2 n3,n4,n5, or --shape ring") { _sides, _shape, _around },
            PartitionAsync);
        yield return scope.Handle(
            new Command("isolate", "Cut all links of nodes") { _nodes },
            (run, cancellation) => run.ControlAsync("isolate", new NodeRequest(NodeArgument.ParseSeveral(run.Get(_nodes))), cancellation));
        yield return scope.Handle(
            new Command("cut", "Cut the links between nodes") { _from, _to, _oneWay, _messages },
            (run, cancellation) => run.ControlAsync("cut", Link(run), cancellation));
        yield return scope.Handle(
            new Command("mend", "Remove all faults from the links between nodes") { _from, _to, _oneWay, _messages },
            (run, cancellation) => run.ControlAsync("mend", Link(run), cancellation));
        yield return scope.Handle(
            new Command("link", "Set the faults of links; without options, clear them. For example: raft link all all --delay 10ms")
            {
                _from, _to, _drop, _delay, _jitter, _distribution, _duplicate, _reorder, _oneWay, _messages,
            },
            SetLinkAsync);
        yield return scope.Handle(
            new Command("heal", "Remove all cuts and link faults, and release clogged links"),
            static (run, cancellation) => run.ControlAsync("heal", new { }, cancellation));
        yield return scope.Handle(
            new Command("clog", "Hold messages on links until the links are released")
            {
                _oneEnd, _otherEnd, _oneWay, _messages, _random,
            },
            (run, cancellation) => ClogAsync(run, "clog", cancellation));
        yield return scope.Handle(
            new Command("release", "Release clogged links and deliver their messages")
            {
                _oneEnd, _otherEnd, _oneWay, _messages, _random, _all,
            },
            (run, cancellation) => ClogAsync(run, "release", cancellation));
    }

    private Task<int> PartitionAsync(Invocation run, CancellationToken cancellation)
    {
        string[] sides = run.Get(_sides);
        if (run.Get(_shape) is { } shape)
        {
            return sides.Length > 0
                ? throw CommandException.Usage("sides and --shape cannot be combined")
                : run.ControlAsync(
                    "partition",
                    new PartitionRequest(Shape: shape, Around: run.Get(_around) is { } node ? NodeArgument.Parse(node) : null),
                    cancellation);
        }

        return sides.Length == 0 || run.IsGiven(_around)
            ? throw CommandException.Usage(
                run.IsGiven(_around) ? "--around requires --shape" : "a partition needs its sides or --shape",
                "try `raft partition n1 n2,n3` or `raft partition --shape halves`")
            : run.ControlAsync("partition", new PartitionRequest(NodeArgument.ParseSides(sides)), cancellation);
    }

    private Task<int> SetLinkAsync(Invocation run, CancellationToken cancellation)
    {
        (TimeSpan delay, TimeSpan jitter) = (DiskCommands.Time(run, _delay, "1h"), DiskCommands.Time(run, _jitter, "1h"));
        LinkFaults faults = new(Share(run, _drop), Share(run, _duplicate), Share(run, _reorder), delay, jitter)
        {
            Distribution = run.Get(_distribution) switch
            {
                "exponential" => LatencyDistribution.Exponential,
                "heavy-tail" => LatencyDistribution.HeavyTail,
                _ => LatencyDistribution.Uniform,
            },
        };
        if (faults.Validate() is [var error, ..])
        {
            throw CommandException.Usage(error);
        }

        CutRequest link = Link(run);
        LinkRequest request = LinkRequest.Of(link.From, link.To, faults, link.OneWay) with { Messages = link.Messages };
        return run.ControlAsync("link", request, cancellation);
    }

    private Task<int> ClogAsync(Invocation run, string name, CancellationToken cancellation)
    {
        bool isRelease = name == "release";
        bool? isAll = isRelease && run.Get(_all) ? true : null;
        int? count = Count(run);
        (string? from, string? to) = (run.Get(_oneEnd), run.Get(_otherEnd));
        int ways = (from is null ? 0 : 1) + (count is null ? 0 : 1) + (isAll is null ? 0 : 1);
        if (ways != 1 || (from is not null && to is null) || (from is null && run.Get(_oneWay)))
        {
            throw CommandException.Usage(
                $"specify the links: two ends, or --random with a count{(isRelease ? ", or --all" : "")}",
                $"try `raft {name} n1 n2 --one-way` or `raft {name} --random 4`");
        }

        if (from is null && run.IsGiven(_messages))
        {
            throw CommandException.Usage("--messages needs the two ends", $"try `raft {name} all all --messages {Messages(run)}`");
        }

        CutRequest? link = from is null ? null : Link(from, to!, run.Get(_oneWay));
        return run.ControlAsync(name, new ReleaseRequest(link?.From, link?.To, link?.OneWay, count, isAll, Messages(run)), cancellation);
    }

    private CutRequest Link(Invocation run) => Link(run.Get(_from), run.Get(_to), run.Get(_oneWay)) with { Messages = Messages(run) };

    private string? Messages(Invocation run)
    {
        if (!run.IsGiven(_messages))
        {
            return null;
        }

        string text = string.Join(',', run.Get(_messages)!);
        return MessageFilter.TryParse(text) is null
            ? throw CommandException.Usage($"--messages is '{text}'; it must be {MessageFilter.Allowed}")
            : text;
    }

    private static CutRequest Link(string one, string other, bool isOneWay)
    {
        (string from, string to) = (NodeArgument.ParseSeveral(one), NodeArgument.ParseSeveral(other));

        // 'follower follower' means two of them.
        return from == to && NodeId.TryParse(from, out _)
            ? throw CommandException.Usage($"both ends of the link are {from}: a link joins two nodes")
            : new CutRequest(from, to, isOneWay);
    }

    private int? Count(Invocation run) => run.Get(_random) switch
    {
        null => null,
        var text when int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out int count)
            && count is >= 1 and <= MostLinks => count,
        var text => throw CommandException.Usage($"--random is '{text}'; it must be 1 to {MostLinks}"),
    };

    private static double Share(Invocation run, Option<string?> option) => run.Get(option) switch
    {
        null => 0,
        var text when ValueText.Share(text) is { } share => share,
        var text => throw CommandException.Usage($"{option.Name} is '{text}'; it must be 0 to 1, or 0% to 100%"),
    };
}
