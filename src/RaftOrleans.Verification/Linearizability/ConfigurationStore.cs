using System.Runtime.InteropServices;

namespace RaftOrleans.Verification;

/// <summary>The configurations that the search has visited, with the moves that led to them: the memo of Lowe (2017).</summary>
/// <remarks>
/// A configuration is a row of words: the event and the value in the first one, then for the slots the bits of <i>done</i> and of
/// <i>covered</i>, then a bit for each used optional step. Rows are compared completely, not only by hash, so that a collision cannot hide
/// an existing order. A row is also rejected if a known one with the same event and value can do everything that it can:
/// <list type="bullet">
/// <item>a covered step may count as done or as not done, so it is better than either;</item>
/// <item>an answered passive step is better than one that still waits for its value;</item>
/// <item>an unused optional step is better than a used one.</item>
/// </list>
/// </remarks>
internal sealed class ConfigurationStore
{
    /// <summary>Most rows with the same event and value that are compared. Beyond that, a row may stay beside a better one.</summary>
    private const int MaxComparisons = 512;

    private const int None = -1;

    private readonly int _slotWords;
    private readonly int _width;
    private readonly int _maxCount;
    private readonly List<ulong> _rows = [];
    private readonly List<(int Parent, int Move, int NextOfHeader)> _links = [];

    /// <summary>The latest row of each event and value.</summary>
    private readonly Dictionary<(uint, uint), int> _heads = [];

    public ConfigurationStore(int slotWords, int optionalWords, int maxCount)
    {
        _slotWords = slotWords;
        _width = 1 + (2 * slotWords) + optionalWords;
        _maxCount = Math.Min(maxCount, Array.MaxLength / _width);
    }

    public int Width => _width;

    public int Count => _links.Count;

    public bool IsFull => Count >= _maxCount;

    public ReadOnlySpan<ulong> this[int index] => CollectionsMarshal.AsSpan(_rows).Slice(index * _width, _width);

    public int ParentOf(int index) => _links[index].Parent;

    public int MoveTo(int index) => _links[index].Move;

    /// <summary>Adds a configuration unless one that is as good is known.</summary>
    /// <param name="passive">The slots of passive steps at its event.</param>
    public bool TryAdd(ReadOnlySpan<ulong> row, ReadOnlySpan<ulong> passive, int parent, int move)
    {
        (uint, uint) header = ((uint)(row[0] >> 32), (uint)row[0]);
        int head = _heads.GetValueOrDefault(header, None);
        int comparisons = 0;
        for (int other = head; other != None && comparisons < MaxComparisons; other = _links[other].NextOfHeader, comparisons++)
        {
            if (IsAsGood(this[other], row, passive))
            {
                return false;
            }
        }

        _rows.AddRange(row);
        _links.Add((parent, move, head));
        _heads[header] = Count - 1;
        return true;
    }

    private bool IsAsGood(ReadOnlySpan<ulong> other, ReadOnlySpan<ulong> row, ReadOnlySpan<ulong> passive)
    {
        int coveredAt = 1 + _slotWords;
        for (int i = 0; i < _slotWords; i++)
        {
            ulong done = other[1 + i];
            ulong differs = (done ^ row[1 + i]) & ~(done & passive[i]);
            if ((~other[coveredAt + i] & (row[coveredAt + i] | differs)) != 0)
            {
                return false;
            }
        }

        for (int i = coveredAt + _slotWords; i < _width; i++)
        {
            if ((other[i] & ~row[i]) != 0)
            {
                return false;
            }
        }

        return true;
    }
}
