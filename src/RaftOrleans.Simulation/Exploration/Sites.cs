using System.Collections.Concurrent;

namespace RaftOrleans.Simulation;

/// <summary>A node with the messages that may still reach it. Equal ones are one object.</summary>
/// <remarks>
/// A message stays after its delivery, because the network may duplicate it. A lost message is one that is never delivered. So no step
/// takes a message away, and nothing is lost if a message is there earlier than it could be.
/// </remarks>
internal sealed record Site(ExploredNode Node, KnownMessage[] Inbox, UInt128[] Fingerprints, int Number)
{
    /// <summary>Everything that can happen to the node next; null until the search asks.</summary>
    public SiteMove[]? Moves { get; set; }
}

/// <summary>A step of a node at a site.</summary>
/// <param name="Sent">The messages of the step, and the answers of the node to messages that have no other effect on it now.</param>
internal sealed record SiteMove(NodeStep Step, Site Next, KnownMessage[] Sent);

/// <summary>All sites that were met. Several threads may use them.</summary>
/// <param name="mayCrash">Whether nodes can still crash.</param>
internal sealed class Sites(ExplorationBounds bounds, ExploredNodes nodes, bool mayCrash)
{
    private readonly Pool<Site> _sites = new();
    private readonly ConcurrentDictionary<(int Site, int Message), (Site Next, KnownMessage[] Answers)> _arrivals = new();
    private readonly MessageEffects? _effects = bounds.SkipsDetours ? new MessageEffects(bounds, nodes, mayCrash) : null;

    public Site this[int number] => _sites[number];

    /// <summary>The site of a node that has never run.</summary>
    public Site Start(NodeId id) => Know(nodes.Start(id), []);

    /// <summary>Continues with a site of before the last crash.</summary>
    public Site Continue(Site site) => With(site.Node, site.Inbox, []).Next;

    /// <summary>Adds a message to those that may reach a node.</summary>
    public (Site Next, KnownMessage[] Answers) Arrive(Site site, KnownMessage message)
    {
        if (Array.IndexOf(site.Inbox, message) >= 0)
        {
            return (site, []);
        }

        return _arrivals.TryGetValue((site.Number, message.Number), out (Site, KnownMessage[]) known)
            ? known
            : _arrivals.GetOrAdd((site.Number, message.Number), With(site.Node, [.. site.Inbox, message], [message]));
    }

    /// <summary>Everything that can happen to the node next.</summary>
    public SiteMove[] MovesOf(Site site) => site.Moves ??=
    [
        .. site.Inbox.Select(message => nodes.Receive(site.Node, message))
            .Concat(OtherInputs(site.Node).Select(input => nodes.Step(site.Node, input)))
            .Where(step => !step.IsSilent || (!bounds.AnswersAtOnce && step.Sent.Length > 0))
            .Select(step => Move(site, step)),
    ];

    private IEnumerable<NodeInput> OtherInputs(ExploredNode node)
    {
        if (node.Role != Role.Leader && node.Term < bounds.Terms)
        {
            yield return new NodeInput(InputKind.ElectionTimeout);
        }

        for (int write = 1; write <= bounds.Writes; write++)
        {
            yield return new NodeInput(InputKind.Write, null, write);
        }

        if (node.IsDiskBusy)
        {
            yield return new NodeInput(InputKind.DiskWrite);
        }

        for (int kept = 0; mayCrash && kept <= node.RecordsUnderWay; kept++)
        {
            yield return new NodeInput(InputKind.Crash, null, kept);
        }

        if (mayCrash && !bounds.Host.RenamesWiped())
        {
            yield return new NodeInput(InputKind.Wipe);
        }
    }

    private SiteMove Move(Site site, NodeStep step)
    {
        if (step.To is null)
        {
            return new SiteMove(step, site, []);
        }

        (Site next, KnownMessage[] answers) = With(step.To, site.Inbox, site.Inbox);
        return new SiteMove(step, next, answers.Length == 0 ? step.Sent : [.. step.Sent.Union(answers)]);
    }

    /// <summary>The site of a node, which at once answers those messages that do not change it.</summary>
    private (Site Next, KnownMessage[] Answers) With(ExploredNode node, KnownMessage[] inbox, KnownMessage[] unanswered)
    {
        KnownMessage[] answers = !bounds.AnswersAtOnce
            ? []
            :
            [
                .. unanswered.Select(message => nodes.Receive(node, message))
                    .Where(step => step.IsSilent).SelectMany(step => step.Sent).Distinct(),
            ];
        return (Know(node, _effects?.Reduce(node, inbox) ?? inbox), answers);
    }

    private Site Know(ExploredNode node, KnownMessage[] inbox)
    {
        UInt128[] fingerprints = [.. node.Fingerprints];
        foreach (KnownMessage message in inbox)
        {
            for (int i = 0; i < fingerprints.Length; i++)
            {
                fingerprints[i] += message.Fingerprints[i];
            }
        }

        return _sites.Get(fingerprints[0], number => new Site(node, inbox, fingerprints, number));
    }
}
