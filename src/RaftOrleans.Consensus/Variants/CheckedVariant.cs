using System.Collections.Concurrent;
using System.Collections.Immutable;

namespace RaftOrleans.Consensus;

/// <summary>Asks a user's variant, and reports an exception or a wrong answer by the variant's name.</summary>
/// <remarks>Its failures are <see cref="InvalidOperationException"/>s, which end a node like a failure of its own code.</remarks>
internal sealed class CheckedVariant
{
    /// <summary>A long search meets ever new sets of voters.</summary>
    private const int MaxKeptQuorums = 4_096;

    private readonly RaftVariant _variant;

    /// <summary>For each member, whether it still answers its first question as it did then. A clock needs time to show.</summary>
    private readonly ConcurrentDictionary<string, Func<bool>> _repeatsFirstAnswer = new(StringComparer.Ordinal);
    private ImmutableDictionary<Membership, VariantQuorums> _quorums = ImmutableDictionary<Membership, VariantQuorums>.Empty;

    /// <summary>The member that once gave two answers. No run can be repeated then, so every later question fails too.</summary>
    private volatile string? _wavering;

    public CheckedVariant(RaftVariant variant)
    {
        (_variant, Class) = (variant, variant.GetType().FullName!);

        // Until its name is known, an error names its class.
        Name = Class;
        Name = Ask(nameof(RaftVariant.Name), () => variant.Name);
        HasOwnTimeouts = new Func<VariantNode, TimeSpan, int, TimeSpan>(variant.ElectionTimeout).Method.DeclaringType != typeof(RaftVariant);
    }

    public string Name { get; }

    public string Class { get; }

    public bool HasOwnTimeouts { get; }

    public VariantQuorums QuorumsOf(ImmutableArray<NodeId> voters)
    {
        if (_quorums.Count > MaxKeptQuorums)
        {
            _quorums = _quorums.Clear();
        }

        return ImmutableInterlocked.GetOrAdd(ref _quorums, new Membership(voters, [], [], []), _ => new VariantQuorums(this, voters));
    }

    /// <summary>Stands for its quorums among n1 alone up to n1 to n10. Groups store it, so its formula must stay.</summary>
    public ulong Mark() => CopyHash.Of(string.Concat(Enumerable.Range(1, VariantQuorums.MaxTabled)
        .Select(size => QuorumsOf([.. Enumerable.Range(1, size).Select(NodeId.Of)]).Answers)));

    public bool Elects(NodeId[] nodes, ImmutableArray<NodeId> voters) => Ask(nameof(Elects), () => _variant.Elects(nodes, voters));

    public bool Commits(NodeId[] nodes, ImmutableArray<NodeId> voters) => Ask(nameof(Commits), () => _variant.Commits(nodes, voters));

    public bool Stands(VariantNode node) => Ask(nameof(Stands), () => _variant.Stands(node));

    public bool Votes(VariantNode node, NodeId candidate) => Ask(nameof(Votes), () => _variant.Votes(node, candidate));

    public TimeSpan ElectionTimeout(VariantNode node, TimeSpan drawn, int elections)
    {
        TimeSpan timeout = Ask(nameof(ElectionTimeout), () => _variant.ElectionTimeout(node, drawn, elections));
        return timeout == drawn || (timeout >= TimeSpan.FromMilliseconds(1) && timeout <= TimeSpan.FromDays(1))
            ? timeout
            : throw Failure(FormattableString.Invariant(
                $"gives {node.Id} an election timeout of {timeout.TotalMilliseconds} ms; it must be 1 ms to 1 day"));
    }

    public InvalidOperationException Failure(string what, Exception? cause = null) => new($"the variant '{Name}' {what}", cause);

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
            throw Failure($"threw {error.GetType().Name} in {member}: {error.Message}", error);
        }

        return _wavering is { } wavering
            ? throw Failure($"gave two answers in {wavering} for the same arguments, so it uses a clock, a field or its own random numbers")
            : answer;
    }
}
