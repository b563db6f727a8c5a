using System.Runtime.InteropServices;

namespace RaftOrleans.Consensus;

/// <summary>The answers of a session in the order of their commands' numbers. Most come at the end and leave at the front, which a list does cheaply.</summary>
internal sealed class KeptAnswers
{
    private readonly List<Kept> _all = [];

    /// <summary>The places before this one are free.</summary>
    private int _first;

    public int Count => _all.Count - _first;

    /// <summary>Valid until the next change.</summary>
    public ReadOnlySpan<Kept> InOrder => CollectionsMarshal.AsSpan(_all)[_first..];

    public bool TryGetValue(long sequence, out ReadOnlyMemory<byte> answer)
    {
        int place = Find(sequence);
        answer = place >= 0 ? InOrder[place].Answer : default;
        return place >= 0;
    }

    /// <returns>The answer that it replaces, or an empty one.</returns>
    public ReadOnlyMemory<byte> Set(long sequence, ReadOnlyMemory<byte> answer)
    {
        int place = Find(sequence);
        if (place < 0)
        {
            _all.Insert(_first + ~place, new Kept(sequence, answer));
            return default;
        }

        ReadOnlyMemory<byte> replaced = InOrder[place].Answer;
        _all[_first + place] = new Kept(sequence, answer);
        return replaced;
    }

    public void RemoveFirst()
    {
        _all[_first++] = default;
        if (_first >= Count)
        {
            _all.RemoveRange(0, _first);
            _first = 0;
        }
    }

    /// <returns>Its place, or the complement of the place where it belongs.</returns>
    private int Find(long sequence) => InOrder is not [.., var last] || last.Sequence < sequence ? ~Count : InOrder.BinarySearch(new Number(sequence));

    internal readonly record struct Kept(long Sequence, ReadOnlyMemory<byte> Answer);

    private readonly record struct Number(long Sequence) : IComparable<Kept>
    {
        public int CompareTo(Kept other) => Sequence.CompareTo(other.Sequence);
    }
}
