using System.Collections.Immutable;
using System.Globalization;

namespace RaftOrleans.Consensus;

/// <summary>The decisions about copies, as pure functions from what a leader knows.</summary>
internal static class CopyVerdicts
{
    /// <summary>How long a difference that has vanished by itself is still reported. Its cause is still in the code.</summary>
    public static readonly TimeSpan ReportedFor = TimeSpan.FromMinutes(10);

    /// <summary>For how long after a replacement a new difference counts as one that has come back.</summary>
    public static readonly TimeSpan ComesBackWithin = TimeSpan.FromDays(1);

    private const string Causes = "A handler probably uses the clock, random numbers, the time zone or the default order of text, or a snapshot loses something";

    /// <summary>Compares the digests of one entry.</summary>
    /// <param name="digests">The digests of members, in the order of the nodes.</param>
    /// <returns>Null if no two differ.</returns>
    public static CopyDifference? Compare(Membership members, IReadOnlyList<(NodeId Node, CopyDigest Digest)> digests)
    {
        string? first = null;
        bool hasMajority = true;
        SortedSet<NodeId> differing = [];
        foreach (List<(NodeId Node, CopyPart Part)> holders in PartsOf(digests))
        {
            if (holders.Exists(holder => holder.Part.Hash != holders[0].Part.Hash))
            {
                first ??= holders[0].Part.Name;
                NodeId[]? agreeing = holders.Select(one => holders.Where(other => other.Part.Hash == one.Part.Hash).Select(static other => other.Node).ToArray())
                    .FirstOrDefault(same => IsMajority(members, same));
                hasMajority &= agreeing is not null;
                differing.UnionWith(holders.Select(static holder => holder.Node).Except(agreeing ?? []));
            }
        }

        if (first is null)
        {
            return CompareAnswers(digests);
        }

        hasMajority &= IsMajority(members, [.. digests.Where(static one => !one.Digest.Parts.IsEmpty).Select(static one => one.Node).Except(differing)]);
        string where = Invariant($"{(first.Length == 0 ? "" : $" in '{first}'")} after entry {digests[0].Digest.Index}");
        return hasMajority
            ? new CopyDifference([.. differing], true, $"the copy of {Names(differing)} differs from the majority{where}")
            : new CopyDifference([.. differing], false, $"the copies of {Names(differing)} differ{where}, and no majority agrees");
    }

    /// <summary>What the group reports after a comparison has found a difference.</summary>
    /// <param name="known">What it has reported so far, or null.</param>
    /// <param name="hasComeBack">Whether a node was replaced for its copy within <see cref="ComesBackWithin"/>.</param>
    public static CopyFinding Decide(CopyDifference difference, long index, ulong build, CopyFinding? known, bool hasComeBack)
    {
        bool isKnown = known is not null && (difference.IsOfAnswers || (!known.IsOfAnswers && difference.Nodes.All(known.Differing.Contains)));
        if (isKnown && (known!.IsRepaired || !difference.IsMinority || hasComeBack))
        {
            // A lasting difference is reported once, with the entry at which it was first seen. Answers add nothing to it.
            return known;
        }

        string consequence = !difference.IsMinority ? $". {Causes}"
            : hasComeBack ? $"; a node was replaced before, and the difference has come back. {Causes}"
            : "; it is replaced as soon as the others are a majority without it";
        return new CopyFinding(index, build, difference.Nodes, difference.IsMinority && !hasComeBack, difference.Text + consequence)
        {
            IsOfAnswers = difference.IsOfAnswers,
        };
    }

    /// <summary>Whether a finding ends now that all members agree: a node was replaced, the code is another, or it was reported long enough.</summary>
    public static bool IsOver(CopyFinding finding, Membership members, ulong build, TimeSpan age) =>
        !finding.Differing.All(members.Contains) || finding.Build != build || age >= ReportedFor;

    /// <summary>Whether a node must stop. One that is to be replaced runs on as long as the group needs it for a majority.</summary>
    /// <param name="reachable">The members that the leader hears, and the leader itself.</param>
    /// <param name="stopsAll">See <see cref="RaftOptions.StopWhenCopiesDiffer"/>.</param>
    public static CopyOrder OrderFor(NodeId node, CopyFinding finding, Membership members, IEnumerable<NodeId> reachable, bool stopsAll) =>
        finding.IsRepaired && !finding.Differing.Contains(node) ? CopyOrder.Continue
        : finding.IsRepaired && IsMajority(members, [.. reachable.Except(finding.Differing)]) ? CopyOrder.StopAndBeReplaced
        : stopsAll ? CopyOrder.Stop
        : CopyOrder.Continue;

    public static bool IsMajority(Membership members, NodeId[] nodes) => !members.IsEmpty
        && SafetyRules.Standard.DecidingSets(members).All(voters => voters.Count(nodes.Contains) >= SafetyRules.Standard.Quorum(voters.Length));

    /// <summary>For each part the nodes that have it, in the order of the parts. A whole snapshot is comparable only within one build.</summary>
    private static List<List<(NodeId Node, CopyPart Part)>> PartsOf(IReadOnlyList<(NodeId Node, CopyDigest Digest)> digests)
    {
        List<List<(NodeId Node, CopyPart Part)>> parts = [];
        Dictionary<(string Name, ulong Build), int> places = [];
        foreach ((NodeId node, CopyDigest digest) in digests)
        {
            foreach (CopyPart part in digest.Parts)
            {
                (string, ulong) key = (part.Name, part.Name.Length == 0 ? digest.Build : 0);
                if (places.TryAdd(key, parts.Count))
                {
                    parts.Add([(node, part)]);
                }
                else if (parts[places[key]] is var holders && holders[^1].Node != node)
                {
                    holders.Add((node, part));
                }
            }
        }

        return parts;
    }

    /// <summary>Different answers from equal states are only reported: a new copy would not change them.</summary>
    private static CopyDifference? CompareAnswers(IReadOnlyList<(NodeId Node, CopyDigest Digest)> digests)
    {
        foreach ((_, CopyDigest one) in digests.Where(static one => one.Digest.AnswersAfter >= 0))
        {
            (NodeId Node, CopyDigest Digest)[] alike = [.. digests.Where(other => other.Digest.Build == one.Build && other.Digest.AnswersAfter == one.AnswersAfter)];
            if (Array.Exists(alike, other => other.Digest.Answers != one.Answers))
            {
                ImmutableArray<NodeId> nodes = [.. alike.Select(static other => other.Node)];
                string text = Invariant($"the answers of {Names(nodes)} to the commands in entries {one.AnswersAfter + 1} to {one.Index} differ");
                return new CopyDifference(nodes, IsMinority: false, text, IsOfAnswers: true);
            }
        }

        return null;
    }

    private static string Names(IEnumerable<NodeId> nodes) => string.Join(", ", nodes);

    private static string Invariant(FormattableString text) => text.ToString(CultureInfo.InvariantCulture);
}

/// <summary>The result of a comparison in which digests differ.</summary>
/// <param name="Nodes">The minority; without a majority all nodes that were compared.</param>
/// <param name="IsMinority">Whether a majority of the voters agrees against these nodes.</param>
internal sealed record CopyDifference(ImmutableArray<NodeId> Nodes, bool IsMinority, string Text, bool IsOfAnswers = false);
