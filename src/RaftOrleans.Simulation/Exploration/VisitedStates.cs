namespace RaftOrleans.Simulation;

/// <summary>
/// The fingerprints of all states that were reached, with the state before each. It takes about 28 bytes for a state. Several threads may
/// add states.
/// </summary>
internal sealed class VisitedStates
{
    private const uint NoState = uint.MaxValue;
    private const int ShardBits = 6;
    private const int IndexBits = 32 - ShardBits;
    private readonly Shard[] _shards = [.. Enumerable.Range(0, 1 << ShardBits).Select(_ => new Shard())];

    /// <summary>How many states were added.</summary>
    public long Count => _shards.Sum(shard => (long)shard.Count);

    /// <summary>States from now on are one step further away.</summary>
    public void BeginLevel()
    {
        foreach (Shard shard in _shards)
        {
            shard.LevelStart = shard.Count;
        }
    }

    /// <summary>Adds a state. Of several ways of the same length, that from the state with the lowest fingerprint counts.</summary>
    /// <returns>Whether it is new.</returns>
    public bool Add(UInt128 fingerprint, uint? before, out uint number)
    {
        int place = (int)(fingerprint >> (128 - ShardBits));
        Shard shard = _shards[place];
        UInt128 from = before is { } known ? this[known] : 0;
        lock (shard)
        {
            bool isNew = shard.Add(fingerprint, out int index);
            number = ((uint)place << IndexBits) | (uint)index;
            if (isNew || (index >= shard.LevelStart && from < this[shard.Before(index)]))
            {
                shard.SetBefore(index, before ?? NoState);
            }

            return isNew;
        }
    }

    /// <summary>The fingerprint of a state.</summary>
    public UInt128 this[uint number] => _shards[number >> IndexBits].Key(IndexOf(number));

    /// <summary>The state before another; null for the start.</summary>
    public uint? Before(uint number)
    {
        uint before = _shards[number >> IndexBits].Before(IndexOf(number));
        return before == NoState ? null : before;
    }

    private static int IndexOf(uint number) => (int)(number & ((1u << IndexBits) - 1));

    /// <summary>The states whose fingerprints begin with the same bits: a list, and a hash table of their places in it.</summary>
    private sealed class Shard
    {
        private const int PartLength = 1 << 12;
        private readonly UInt128[]?[] _keys = new UInt128[(1 << IndexBits) / PartLength][];
        private readonly uint[]?[] _before = new uint[(1 << IndexBits) / PartLength][];
        private int[] _slots = new int[1 << 10];

        public int Count { get; private set; }

        public int LevelStart { get; set; }

        public UInt128 Key(int index) => _keys[index / PartLength]![index % PartLength];

        public uint Before(int index) => _before[index / PartLength]![index % PartLength];

        public void SetBefore(int index, uint before) => _before[index / PartLength]![index % PartLength] = before;

        public bool Add(UInt128 key, out int index)
        {
            int slot = (int)(uint)key & (_slots.Length - 1);
            for (; _slots[slot] != 0; slot = (slot + 1) & (_slots.Length - 1))
            {
                index = _slots[slot] - 1;
                if (Key(index) == key)
                {
                    return false;
                }
            }

            index = Count++;
            (_keys[index / PartLength] ??= new UInt128[PartLength])[index % PartLength] = key;
            _before[index / PartLength] ??= new uint[PartLength];
            _slots[slot] = index + 1;
            if (Count > _slots.Length / 4 * 3)
            {
                Grow();
            }

            return true;
        }

        private void Grow()
        {
            _slots = new int[_slots.Length * 2];
            for (int index = 0; index < Count; index++)
            {
                int slot = (int)(uint)Key(index) & (_slots.Length - 1);
                while (_slots[slot] != 0)
                {
                    slot = (slot + 1) & (_slots.Length - 1);
                }

                _slots[slot] = index + 1;
            }
        }
    }
}
