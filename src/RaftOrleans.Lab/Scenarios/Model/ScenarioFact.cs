namespace RaftOrleans.Lab;

/// <summary>Something about a group that holds or does not: a condition of a step, or an expectation.</summary>
internal abstract partial record ScenarioFact
{
    /// <summary>The fact in words, as a clause: <c>n3 leads</c>.</summary>
    public abstract string Statement { get; }

    /// <summary>Whether waiting can help. What is judged from the past alone is judged once.</summary>
    public virtual bool CanComeTrue => true;

    /// <summary>Whether it can be seen cheaply from outside. Then the simulated world checks it after every event.</summary>
    public virtual bool IsSeen => false;

    /// <summary>Whether a picture of the logs shows it.</summary>
    internal bool IsAboutEntries => this is Copies or Measure
    {
        Quantity: ScenarioQuantity.Log or ScenarioQuantity.Commit or ScenarioQuantity.Applied or ScenarioQuantity.NextIndex
            or ScenarioQuantity.MatchIndex,
    };

    /// <param name="State">The expectation about the leader.</param>
    /// <param name="Node">The node it is about, where it is about one.</param>
    internal sealed record Leader(LeaderState State, NodeSet? Node) : ScenarioFact
    {
        public override bool IsSeen => true;

        public override string Statement => State switch
        {
            LeaderState.Any => "there is a leader",
            LeaderState.None => "there is no leader",
            LeaderState.Agreed => "all running nodes follow one leader",
            LeaderState.Is => $"{Node} is the leader",
            _ => $"a node other than {Node} is the leader",
        };
    }

    internal sealed record HasRole(NodeSet Of, Role Role) : ScenarioFact
    {
        public override bool IsSeen => true;

        public override string Statement => $"{(Of.IsSeveral ? "each of " : "")}{Of.InWords} is {Prose.Of(Role)}";
    }

    internal sealed record HasHealth(NodeSet Of, NodeHealth Health) : ScenarioFact
    {
        public override string Statement => (Of.Words.Count, Health) switch
        {
            (1, NodeHealth.Crashed) => $"{Of} has crashed",
            (_, NodeHealth.Crashed) => $"the processes of {Of} have crashed",
            (1, _) => $"{Of} is {ScenarioGrammar.Camel(Health.ToString())}",
            _ => $"the processes of {Of} are {ScenarioGrammar.Camel(Health.ToString())}",
        };
    }

    /// <summary>The voters of the group, as its leader knows them: committed, and not on the way to others.</summary>
    internal sealed record Voters(NodeSet Nodes) : ScenarioFact
    {
        public override bool IsSeen => true;

        public override string Statement => $"the voters are {Nodes.InWords}";
    }

    /// <summary>How large something is, or how much it has grown.</summary>
    /// <param name="Of">The nodes whose highest is meant; null for all.</param>
    /// <param name="Since">The mark it is compared with; null for the thing itself.</param>
    internal sealed record Measure(ScenarioQuantity Quantity, NodeSet? Of, string? Since, long? AtLeast, long? AtMost) : ScenarioFact
    {
        public override bool IsSeen => true;

        public override string Statement
        {
            get
            {
                if (Quantity is ScenarioQuantity.Elections or ScenarioQuantity.Acknowledged)
                {
                    (string noun, string verb) = Counted;
                    return $"{(AtMost == 0 ? "no" : Bounds)} {noun}{((AtMost ?? AtLeast) <= 1 ? " is" : "s are")} {verb}{After(Since)}";
                }

                string what = Quantity == ScenarioQuantity.Inflight ? $"the {Noun} to a follower" : OfNodes(Noun);
                return Since is null ? $"{what} is {Bounds}"
                    : AtMost == 0 ? $"{what} does not grow{After(Since)}"
                    : $"{what} grows by {Bounds}{After(Since)}";
            }
        }

        /// <summary>Whether a value that is too large is worth waiting for.</summary>
        internal bool CanFall => Quantity is ScenarioQuantity.NextIndex or ScenarioQuantity.MatchIndex;

        /// <summary>Whether each of the nodes must be in range, and not only the highest.</summary>
        internal bool IsForEach { get; init; }

        internal bool IsOfOne { get; init; }

        internal (string Noun, string Verb) Counted =>
            Quantity == ScenarioQuantity.Elections ? ("election", "won") : ("write", "acknowledged");

        /// <summary>The quantity as a property of one node.</summary>
        internal string Noun => Quantity switch
        {
            ScenarioQuantity.Term => "term",
            ScenarioQuantity.Commit => "commit index",
            ScenarioQuantity.Applied => "applied index",
            ScenarioQuantity.NextIndex => "next index",
            ScenarioQuantity.MatchIndex => "match index",
            ScenarioQuantity.Log => "last log index",
            ScenarioQuantity.Snapshot => "snapshot index",
            _ => "number of messages in flight",
        };

        private string Bounds => InWords(AtLeast, AtMost, static number => number.ToString());

        private string OfNodes(string quantity) => this switch
        {
            { Of: null } => $"the highest {quantity}",
            { IsOfOne: true } => $"the {quantity} of {Of.InWords}",
            { IsForEach: true, Of.Words: ["all"] } => $"the {quantity} of each node",
            { IsForEach: true } => $"the {quantity} of each of {Of.InWords}",
            _ => $"the highest {quantity} of {Of.InWords}",
        };
    }

    /// <summary>How many messages the nodes have sent, or how many bytes of commands and snapshots in them.</summary>
    /// <param name="Since">The mark from which on it is counted; null for the beginning.</param>
    internal sealed record Traffic(bool IsBytes, string? Since, long? AtLeast, long? AtMost) : ScenarioFact
    {
        public override string Statement =>
            $"the nodes send {InWords(AtLeast, AtMost, static number => number.ToString())} {Unit}{((AtMost ?? AtLeast) == 1 ? "" : "s")}"
            + After(Since);

        internal string Unit => IsBytes ? "byte" : "message";
    }

    /// <summary>The longest time without an acknowledged write.</summary>
    /// <param name="Since">The mark from which on it is measured; null for the beginning.</param>
    internal sealed record Gap(string? Since, TimeSpan? AtLeast, TimeSpan? AtMost) : ScenarioFact
    {
        public override string Statement =>
            $"the longest pause in writes{After(Since)} is {InWords(AtLeast, AtMost, ScenarioDuration.Format)}";
    }

    /// <summary>How many logs hold an entry.</summary>
    /// <param name="Term">Its term; null for the highest among those at its index.</param>
    internal sealed record Copies(EntryReference Entry, long? AtLeast, long? AtMost, long? Term = null) : ScenarioFact
    {
        public override bool IsSeen => true;

        public override string Statement =>
            $"entry {Entry}{(Term is { } term ? $" of term {term}" : "")} is in "
            + (AtMost == 0 ? "no" : InWords(AtLeast, AtMost, static number => number.ToString()))
            + ((AtMost ?? AtLeast) <= 1 ? " log" : " logs");
    }

    /// <summary>The logs of all running nodes are equal, entry by entry, and known to be committed to their end.</summary>
    internal sealed record EqualLogs : ScenarioFact
    {
        public override string Statement => $"the logs of {Of?.InWords ?? "all running nodes"} are equal and committed";

        /// <summary>Null for all running nodes.</summary>
        internal NodeSet? Of { get; init; }
    }

    /// <param name="Json">The value as JSON text; null for an absent key.</param>
    /// <param name="Of">The nodes whose own state is meant; null for a linearizable read.</param>
    internal sealed record HasValue(string Key, string? Json, NodeSet? Of) : ScenarioFact
    {
        public override string Statement =>
            $"key '{Key}' {(Json is null ? "is absent" : $"holds {Json}")}{(Of is null ? "" : $" on {Of.InWords}")}";
    }

    /// <summary>Every acknowledged write is committed in the log of every running node, at the index at which it was acknowledged.</summary>
    internal sealed record WritesAreKept : ScenarioFact
    {
        public override string Statement => "every acknowledged write is in the log of every running node";
    }

    internal sealed record IsLinearizable : ScenarioFact
    {
        public override string Statement => "the history is linearizable";

        public override bool CanComeTrue => false;
    }

    internal sealed record IsSafe : ScenarioFact
    {
        public override string Statement => "no safety property is violated";

        public override bool CanComeTrue => false;
    }

    /// <summary>A safety property was violated: what follows where a rule is broken.</summary>
    internal sealed record IsViolated(SafetyProperty Property) : ScenarioFact
    {
        public override string Statement => $"{Property} is violated";

        public override bool IsSeen => true;
    }

    private static string After(string? mark) => mark is null ? "" : $" after the mark '{mark}'";

    private static string InWords<T>(T? least, T? most, Func<T, string> format)
        where T : struct, IEquatable<T> => (least, most) switch
        {
            ({ } from, { } to) when from.Equals(to) => $"exactly {format(from)}",
            ({ } from, { } to) => $"{format(from)} to {format(to)}",
            ({ } from, null) => $"at least {format(from)}",
            _ => $"at most {format(most!.Value)}",
        };
}

internal enum LeaderState
{
    Any,

    None,

    /// <summary>One running node leads, and all that run are in its term and follow it.</summary>
    Agreed,

    Is,

    /// <summary>Some node leads, and it is not a certain one.</summary>
    IsNot,
}

/// <summary>Something that is counted; only what a leader keeps about its followers can fall while nodes run.</summary>
internal enum ScenarioQuantity
{
    Term,

    Commit,

    Log,

    /// <summary>The last index that a snapshot stands for.</summary>
    Snapshot,

    /// <summary>Most messages with entries that a leader has sent one follower and that are not acknowledged.</summary>
    Inflight,

    Elections,

    Acknowledged,

    /// <summary>The last index that a state machine has applied.</summary>
    Applied,

    /// <summary>The next entry that the leader will send to a follower.</summary>
    NextIndex,

    /// <summary>The last entry that the leader knows a follower to hold.</summary>
    MatchIndex,
}

/// <summary>An entry of the log: by its index, or as the n-th after the end of the longest log at a mark.</summary>
/// <param name="Mark">The mark, or null for an index.</param>
/// <param name="Number">The index, or the distance from the mark.</param>
internal sealed record EntryReference(string? Mark, long Number)
{
    public override string ToString() => $"{(Mark is null ? "" : $"{Mark}+")}{Number}";
}

/// <summary>
/// Nodes in a scenario: <c>n3</c>, a current role (<c>leader</c>, <c>follower</c>, <c>random</c>, <c>all</c>), a name from an earlier step,
/// or <c>others</c> for those that the step has not mentioned.
/// </summary>
internal sealed record NodeSet(IReadOnlyList<string> Words)
{
    /// <summary>The word for those that are not mentioned yet.</summary>
    public const string Others = "others";

    /// <summary>The word for the leader and its followers, however many there are.</summary>
    internal const string Members = "members";

    /// <summary>The word for the <see cref="RemovedNodes"/>.</summary>
    internal const string Removed = "removed";

    /// <summary>The words that only scenarios know.</summary>
    internal static string[] OwnWords { get; } = [Others, Members, Removed];

    public static IReadOnlyList<string> Parts { get; } = ["leader", "follower", "random", "all"];

    /// <summary>The words that stand for the nodes of a region.</summary>
    internal IReadOnlyList<string> Regions { get; init; } = [];

    internal bool IsSeveral => Words.Count > 1 || Words.Any(MeansSeveral) || Regions.Count > 0;

    internal string InWords => Prose.List(Words.Select(word => word switch
    {
        _ when Regions.Contains(word) => $"the nodes in {word}",
        "all" => "all nodes",
        "leader" or "followers" or Others or Members => $"the {word}",
        Removed => "the removed nodes",
        "follower" => "a follower",

        // A name such as rest or top would read as a part of the sentence.
        [>= 'a' and <= 'z', >= 'a' and <= 'z', ..] => $"'{word}'",
        _ => word,
    }));

    internal static bool MeansSeveral(string word) => OwnWords.Contains(word) || NodeSelector.TryParse(word)?.IsMany == true;

    public override string ToString() => string.Join(", ", Words);

    public bool Equals(NodeSet? other) => other is not null && Words.SequenceEqual(other.Words);

    public override int GetHashCode() => Words.Aggregate(0, HashCode.Combine);
}
