using System.Runtime.CompilerServices;

namespace RaftOrleans.Simulation;

/// <summary>A state of the whole group, as the numbers of its parts.</summary>
internal struct GroupState
{
    public SiteNumbers Sites;
    public int History;
    public byte Writes;
    public byte Crashes;

    /// <summary>The state's number among all that were visited.</summary>
    public uint Number;

    [InlineArray(ExplorationBounds.MaxNodes)]
    internal struct SiteNumbers
    {
        private int _first;
    }
}

/// <summary>The states of a group, and how one follows another. Several threads may use it.</summary>
internal sealed class ExploredGroup
{
    private readonly ExplorationBounds _bounds;
    private readonly Renamings _renamings;
    private readonly Histories _histories;
    private readonly Sites _before; // while nodes can still crash
    private readonly Sites _after;

    public ExploredGroup(ExplorationBounds bounds)
    {
        _bounds = bounds;
        _renamings = new Renamings(bounds.Nodes, bounds.MergesRenamed);
        Nodes = new ExploredNodes(bounds, _renamings);
        _histories = new Histories(bounds, _renamings);
        _before = new Sites(bounds, Nodes, mayCrash: true);
        _after = new Sites(bounds, Nodes, mayCrash: false);
    }

    public ExploredNodes Nodes { get; }

    /// <summary>After a complete search: tests on the real node what its shortcuts have assumed.</summary>
    /// <returns>The first shortcut that is wrong for this node, or null.</returns>
    public ExplorationDoubt? FindDoubt(CancellationToken cancellation)
    {
        StepGraph graph = new(Nodes);
        if (_bounds.SkipsDetours && new DetourAudit(Nodes, graph, cancellation).FindDoubt() is { } step)
        {
            return new ExplorationDoubt(SearchShortcut.Detours, step);
        }

        return new SamenessAudit(_bounds, _renamings, graph, cancellation).FindDoubt();
    }

    /// <summary>The group before its first step.</summary>
    public GroupState Start()
    {
        GroupState start = new() { History = _histories.Start().Number };
        for (int i = 0; i < _bounds.Nodes; i++)
        {
            start.Sites[i] = SitesOf(start).Start(NodeId.Of(i + 1)).Number;
        }

        return start;
    }

    /// <summary>The highest term of the nodes, and how much has happened.</summary>
    public ReachedBounds ReachedBy(GroupState state)
    {
        long term = 0;
        for (int i = 0; i < _bounds.Nodes; i++)
        {
            term = Math.Max(term, NodeOf(state, i).Term);
        }

        return new ReachedBounds(term, state.Writes, state.Crashes, _histories[state.History].Invariants.CommittedIndex);
    }

    /// <summary>A node in a state of the group.</summary>
    public ExploredNode NodeOf(GroupState state, int place) => SitesOf(state)[state.Sites[place]].Node;

    /// <summary>Finds all states that can follow.</summary>
    /// <param name="found">
    /// Called for each. It gets the property that the last step violates, or null, and the steps, if they are wanted: one, and those that
    /// only inform nodes.
    /// </param>
    public void Next(GroupState state, bool wantsSteps, NextState found)
    {
        Sites sites = SitesOf(state);
        for (int i = 0; i < _bounds.Nodes; i++)
        {
            foreach (SiteMove move in sites.MovesOf(sites[state.Sites[i]]))
            {
                NodeInput input = move.Step.Input;
                if (input.Kind == InputKind.Write && input.Number != state.Writes + 1)
                {
                    // The writes come in order.
                    continue;
                }

                GroupState next = state;
                List<NodeStep>? steps = wantsSteps ? [] : null;
                Violation? violation = Take(ref next, i, move, steps) ?? (_bounds.SkipsDetours ? Inform(ref next, steps) : null);
                found(next, violation, steps);
            }
        }
    }

    /// <summary>The fingerprint of a state: the lowest of those under each renaming of the nodes.</summary>
    public UInt128 FingerprintOf(GroupState state)
    {
        Sites sites = SitesOf(state);
        UInt128[] history = _histories[state.History].Fingerprints;
        UInt128 lowest = UInt128.MaxValue;
        for (int renaming = 0; renaming < _renamings.Count; renaming++)
        {
            UInt128 sum = history[renaming];
            for (int i = 0; i < _bounds.Nodes; i++)
            {
                sum += sites[state.Sites[i]].Fingerprints[renaming];
            }

            lowest = sum < lowest ? sum : lowest;
        }

        return Renamings.Combine(lowest, (UInt128)((state.Writes << 8) + state.Crashes));
    }

    private Sites SitesOf(GroupState state) => state.Crashes < _bounds.Crashes ? _before : _after;

    private Violation? Take(ref GroupState state, int place, SiteMove move, List<NodeStep>? steps)
    {
        steps?.Add(move.Step);
        Sites sites = SitesOf(state);
        ExploredNode[] group = new ExploredNode[_bounds.Nodes];
        for (int i = 0; i < group.Length; i++)
        {
            group[i] = sites[state.Sites[i]].Node;
        }

        Verdict verdict = _histories.Judge(_histories[state.History], move.Step, group);
        state.History = verdict.Next.Number;
        state.Sites[place] = move.Next.Number;
        state.Writes += (byte)(move.Step.Input.Kind == InputKind.Write ? 1 : 0);
        if (move.Step.Input.IsStart && ++state.Crashes == _bounds.Crashes)
        {
            for (int i = 0; i < group.Length; i++)
            {
                state.Sites[i] = _after.Continue(_before[state.Sites[i]]).Number;
            }
        }

        Send(ref state, move.Sent);
        return verdict.Violation;
    }

    /// <summary>Delivers what only informs nodes.</summary>
    private Violation? Inform(ref GroupState state, List<NodeStep>? steps)
    {
        Sites sites = SitesOf(state);
        for (int i = 0; i < _bounds.Nodes; i++)
        {
            if (Array.Find(sites.MovesOf(sites[state.Sites[i]]), move => move.Step.OnlyInforms) is { } move)
            {
                if (Take(ref state, i, move, steps) is { } violation)
                {
                    return violation;
                }

                // The answers may inform others.
                i = -1;
            }
        }

        return null;
    }

    private void Send(ref GroupState state, KnownMessage[] sent)
    {
        Sites sites = SitesOf(state);
        foreach (KnownMessage message in sent)
        {
            ref int receiver = ref state.Sites[message.Receiver];
            (Site next, KnownMessage[] answers) = sites.Arrive(sites[receiver], message);
            receiver = next.Number;
            Send(ref state, answers);
        }
    }
}

/// <summary>Gets a state that can follow another.</summary>
internal delegate void NextState(GroupState next, Violation? violation, IReadOnlyList<NodeStep>? steps);
