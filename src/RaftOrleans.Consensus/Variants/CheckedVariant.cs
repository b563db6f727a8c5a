using System.Collections.Concurrent;
using System.Collections.Immutable;

namespace RaftOrleans.Consensus;

/// <summary>Asks a user's variant, and reports an exception or a wrong answer by the variant's name.</summary>
/// <remarks>Its failures are <see cref="InvalidOperationException"/>s, which end a node like a failure of its own code.</remarks>
internal sealed class CheckedVariant
{
    /// <summary>A long search meets ever new sets of voters.</summary>
    private const int MaxKeptQuorums = 4_096;

    /// <summary>Texts from requests must not fill the memory.</summary>
    private const int MaxKeptCopies = 1_024;

    private const int MarkedSizes = 10;

    private readonly RaftVariant _variant;
    private readonly ConcurrentDictionary<string, CheckedVariant> _copies = new(StringComparer.Ordinal);

    /// <summary>For each member, whether it still answers its first question as it did then. A clock needs time to show.</summary>
    private readonly ConcurrentDictionary<string, Func<bool>> _repeatsFirstAnswer = new(StringComparer.Ordinal);
    private ImmutableDictionary<Membership, VariantQuorums> _quorums = ImmutableDictionary<Membership, VariantQuorums>.Empty;

    /// <summary>The member that once gave two answers. No run can be repeated then, so every later question fails too.</summary>
    private volatile string? _wavering;

    /// <param name="name">With the parameters that were changed; null for its own.</param>
    public CheckedVariant(RaftVariant variant, string? name = null)
    {
        (_variant, Class) = (variant, variant.GetType().FullName!);

        // Until its name is known, an error names its class.
        Name = Class;
        Name = name ?? Ask(nameof(RaftVariant.Name), () => variant.Name);
        HasOwnTimeouts = IsOwn(variant.ElectionTimeout);
        HandsOver = IsOwn(variant.HandsOverTo);
        ChoosesLeaders = HandsOver || IsOwn(variant.Stands) || IsOwn(new Func<VariantNode, NodeId, bool>(variant.Votes))
            || IsOwn(new Func<VariantNode, NodeId, LogPosition, bool>(variant.Votes));

        static bool IsOwn(Delegate hook) => hook.Method.DeclaringType != typeof(RaftVariant);
    }

    public string Name { get; }

    /// <summary>Its name with all parameters, also those that have their defaults.</summary>
    public string FullName =>
        KnownVariants.BareName(Name) + string.Concat(Parameters.Select(static one => VariantParameters.Format(one.Name, one.Value)));

    public (string Name, object Value)[] Parameters => VariantParameters.Of(_variant);

    public string Class { get; }

    /// <summary>Identifies its compiled code.</summary>
    public string Build => _variant.GetType().Module.ModuleVersionId.ToString("N")[..8];

    /// <summary>The file from which it was loaded, or null.</summary>
    public string? File { get; init; }

    public bool HasOwnTimeouts { get; }

    public bool HandsOver { get; }

    /// <summary>Whether it decides who stands, who votes or who leads.</summary>
    public bool ChoosesLeaders { get; }

    /// <summary>Whether it can differ from Raft in more than its quorums.</summary>
    public bool SeesNodes => HasOwnTimeouts || ChoosesLeaders;

    /// <summary>Whether a candidacy or a vote has depended on <see cref="VariantNode.WasHistoryRead"/>.</summary>
    public bool HasChosenByHistory { get; private set; }

    /// <summary>Whether it has ever kept a node from standing or voting.</summary>
    public bool HasDeclined { get; private set; }

    /// <summary>Why a part of its code could not be loaded when it was first needed, or null. That is no fault of its rules.</summary>
    public string? LoadFailure { get; private set; }

    /// <summary>Null unless it has given two answers to one question.</summary>
    public InvalidOperationException? Wavering => _wavering is { } member
        ? Failure($"gave two answers in {member} for the same arguments, so it uses a clock, a field or its own random numbers")
        : null;

    /// <summary>The same variant with the parameters of a name.</summary>
    /// <inheritdoc cref="VariantParameters.Apply" path="/exception"/>
    public CheckedVariant As(string name)
    {
        if (!_copies.TryGetValue(name, out CheckedVariant? copy))
        {
            RaftVariant changed = VariantParameters.Apply(_variant, name.Split(VariantParameters.Separator)[1..]);
            if (_copies.Count > MaxKeptCopies)
            {
                _copies.Clear();
            }

            copy = _copies.GetOrAdd(name, new CheckedVariant(changed, name) { File = File });
        }

        return copy;
    }

    public VariantQuorums QuorumsOf(ImmutableArray<NodeId> voters)
    {
        if (_quorums.Count > MaxKeptQuorums)
        {
            _quorums = _quorums.Clear();
        }

        return ImmutableInterlocked.GetOrAdd(ref _quorums, new Membership(voters, [], [], []), _ => new VariantQuorums(this, voters));
    }

    /// <summary>Stands for its quorums among n1 alone up to n1 to n10. Groups store it, so its formula must stay.</summary>
    public ulong Mark() =>
        CopyHash.Of(string.Concat(Enumerable.Range(1, MarkedSizes).Select(size => QuorumsOf(QuorumProof.First(size)).Answers)));

    public bool Elects(NodeId[] nodes, ImmutableArray<NodeId> voters) => Ask(nameof(Elects), () => _variant.Elects(nodes, voters));

    public bool Commits(NodeId[] nodes, ImmutableArray<NodeId> voters) => Ask(nameof(Commits), () => _variant.Commits(nodes, voters));

    public bool Stands(VariantNode node) => Choose(nameof(Stands), node, () => _variant.Stands(node));

    public bool Votes(VariantNode node, NodeId candidate, LogPosition log) =>
        Choose(nameof(Votes), node, () => _variant.Votes(node, candidate, log));

    public long? Tells(VariantNode node, NodeId peer) => Ask(nameof(Tells), () => _variant.Tells(node, peer));

    public NodeId? HandsOverTo(VariantNode node) => Ask(nameof(HandsOverTo), () => _variant.HandsOverTo(node));

    public TimeSpan ElectionTimeout(VariantNode node, TimeSpan drawn, int elections)
    {
        TimeSpan timeout = Ask(nameof(ElectionTimeout), () => _variant.ElectionTimeout(node, drawn, elections));
        return timeout == drawn || (timeout >= TimeSpan.FromMilliseconds(1) && timeout <= TimeSpan.FromDays(1))
            ? timeout
            : throw Failure(FormattableString.Invariant(
                $"gives {node.Id} an election timeout of {timeout.TotalMilliseconds} ms; it must be 1 ms to 1 day"));
    }

    public InvalidOperationException Failure(string what, Exception? cause = null) => new($"the variant '{Name}' {what}", cause);

    private bool Choose(string member, VariantNode node, Func<bool> ask)
    {
        bool answer = Ask(member, ask);
        if (node.WasHistoryRead)
        {
            HasChosenByHistory = true;
        }

        if (!answer)
        {
            HasDeclined = true;
        }

        return answer;
    }

    private T Ask<T>(string member, Func<T> ask)
    {
        T answer;
        try
        {
            answer = ask();
            bool IsRepeated() => EqualityComparer<T>.Default.Equals(answer, ask());
            if (!IsRepeated() || !_repeatsFirstAnswer.GetOrAdd(member, IsRepeated)())
            {
                _wavering ??= member;
            }
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            if (error.GetBaseException() is FileNotFoundException or FileLoadException or TypeLoadException or MissingMemberException)
            {
                LoadFailure = error.GetBaseException().Message.Trim();
            }

            throw Failure($"threw {error.GetType().Name} in {member}: {error.Message}", error);
        }

        return Wavering is { } failure ? throw failure : answer;
    }
}
