using System.Numerics;

namespace RaftOrleans.Simulation;

/// <summary>
/// Fingerprints of contents, one for each way to rename the nodes. Raft treats all nodes alike, so states that differ only in their names
/// lead to the same violations, and one of them is enough.
/// </summary>
/// <remarks>The fingerprint of a whole is the sum of its parts', so it follows a change of one part without a look at the others.</remarks>
internal sealed class Renamings
{
    private readonly int[][] _newNumbers;

    /// <summary>The renamings of the nodes 1 to <c>nodes</c>, or only the one that changes nothing.</summary>
    public Renamings(int nodes, bool all)
    {
        int[] same = [.. Enumerable.Range(1, nodes)];

        // The number 0 stands for no node, under every renaming.
        _newNumbers = [.. (all ? Permute(same) : [same]).Select(static numbers => numbers.Prepend(0).ToArray())];
    }

    public int Count => _newNumbers.Length;

    public NodeId Rename(NodeId node, int renaming) => new(_newNumbers[renaming][node.Number]);

    /// <summary>The fingerprints of a set of facts.</summary>
    public UInt128[] Of(params IReadOnlyList<ContentFact> facts)
    {
        UInt128[] sums = new UInt128[Count];
        foreach (ContentFact fact in facts)
        {
            for (int i = 0; i < sums.Length; i++)
            {
                sums[i] += Of(fact, _newNumbers[i]);
            }
        }

        return sums;
    }

    /// <summary>The fingerprints of facts about one node, which belong together.</summary>
    public UInt128[] Of(NodeId node, IReadOnlyList<ContentFact> facts)
    {
        UInt128[] names = Of(new ContentFact(ContentKind.Role, node, NodeId.None));
        return [.. Of(facts).Select((sum, renaming) => Combine(sum, names[renaming]))];
    }

    /// <summary>The fingerprint of a pair.</summary>
    public static UInt128 Combine(UInt128 one, UInt128 other)
    {
        Mixer mixer = new();
        mixer.Add((long)(ulong)one);
        mixer.Add((long)(ulong)(one >> 64));
        mixer.Add((long)(ulong)other);
        mixer.Add((long)(ulong)(other >> 64));
        return mixer.Result;
    }

    /// <summary>All orders of some numbers, the given one first.</summary>
    private static IEnumerable<int[]> Permute(int[] numbers) => numbers.Length == 1
        ? [numbers]
        : numbers.SelectMany(first => Permute([.. numbers.Where(other => other != first)]).Select(rest => rest.Prepend(first).ToArray()));

    private static UInt128 Of(in ContentFact fact, int[] newNumbers)
    {
        Mixer mixer = new();
        mixer.Add((long)fact.Kind);
        mixer.Add(newNumbers[fact.Node.Number]);
        mixer.Add(newNumbers[fact.Other.Number]);
        foreach (long value in fact.Values)
        {
            mixer.Add(value);
        }

        return mixer.Result;
    }

    /// <summary>Two independent 64-bit hashes (the finalizer of Austin Appleby's MurmurHash3 after each value).</summary>
    private struct Mixer()
    {
        private ulong _high = 0x9E3779B97F4A7C15;
        private ulong _low = 0xC2B2AE3D27D4EB4F;

        public readonly UInt128 Result => new(_high, _low);

        public void Add(long value)
        {
            _high = Mix(_high ^ (ulong)value) + 0x165667B19E3779F9;
            _low = Mix(BitOperations.RotateLeft(_low, 23) + (ulong)value);
        }

        private static ulong Mix(ulong x)
        {
            x = (x ^ (x >> 33)) * 0xFF51AFD7ED558CCD;
            x = (x ^ (x >> 33)) * 0xC4CEB9FE1A85EC53;
            return x ^ (x >> 33);
        }
    }
}
