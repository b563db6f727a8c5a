using System.Numerics;

namespace RaftOrleans.Consensus;

/// <summary>
/// A seeded random generator. The same seed gives the same numbers on every machine and in every version of the runtime, which
/// <see cref="Random"/> does not promise.
/// </summary>
/// <remarks>
/// The algorithm is xoshiro256** by David Blackman and Sebastiano Vigna. Its state comes from SplitMix64 by Guy Steele, Doug Lea and
/// Christine Flood, with the mixing constants of David Stafford.
/// </remarks>
internal sealed class DeterministicRandom
{
    /// <summary>2^64 divided by the golden ratio. Number n of SplitMix64 is the scrambled sum of the seed and n strides.</summary>
    private const ulong Stride = 0x9E3779B97F4A7C15;

    // The state is a vector of 256 bits, in four words.
    private ulong _first;
    private ulong _second;
    private ulong _third;
    private ulong _fourth;

    /// <summary>Creates a generator from any seed.</summary>
    public DeterministicRandom(ulong seed)
    {
        _first = Scramble(seed + Stride);
        _second = Scramble(seed + unchecked(2 * Stride));
        _third = Scramble(seed + unchecked(3 * Stride));
        _fourth = Scramble(seed + unchecked(4 * Stride));
    }

    /// <summary>Derives a seed for the purpose that the keys name. Using the stream of one purpose does not shift the others.</summary>
    public static ulong Derive(ulong seed, ulong key1, ulong key2 = 0, ulong key3 = 0)
    {
        // Four strides from the seed, with a jump by one key between each two.
        ulong start = seed + Stride;
        ulong afterKey1 = (start ^ (key1 * Stride)) + Stride;
        ulong afterKey2 = (afterKey1 ^ (BitOperations.RotateLeft(key2, 21) * 0xC2B2AE3D27D4EB4F)) + Stride;
        ulong afterKey3 = (afterKey2 ^ (BitOperations.RotateLeft(key3, 42) * 0x165667B19E3779F9)) + Stride;
        return Scramble(start) ^ Scramble(afterKey1) ^ Scramble(afterKey2) ^ Scramble(afterKey3);
    }

    /// <summary>64 random bits.</summary>
    public ulong NextUInt64()
    {
        // The next state is a linear map of this one, in which exclusive or is the addition. Each line is one row of its matrix.
        (ulong first, ulong second, ulong third, ulong fourth) = (_first, _second, _third, _fourth);
        _first = first ^ (second ^ fourth);
        _second = second ^ (first ^ third);
        _third = (second << 17) ^ (first ^ third);
        _fourth = BitOperations.RotateLeft(second ^ fourth, 45);

        // The multiplications hide that linearity from the caller.
        return 9 * BitOperations.RotateLeft(5 * second, 7);
    }

    /// <summary>A whole number from 0 to below the limit, which is 1 or more.</summary>
    public long NextInt64(long limit)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(limit, 1);
        return (long)Math.BigMul(NextUInt64(), (ulong)limit, out _);
    }

    /// <summary>A whole number from 0 to below the limit, which is 1 or more.</summary>
    public int NextInt32(int limit) => (int)NextInt64(limit);

    /// <summary>A number from 0 to below 1.</summary>
    public double NextDouble() => (NextUInt64() >> 11) * (1.0 / (1UL << 53));

    /// <summary>True with this probability, 0 to 1.</summary>
    public bool Chance(double probability) => NextDouble() < probability;

    /// <summary>A time from the range, both ends included.</summary>
    public TimeSpan NextTime(TimeSpan min, TimeSpan max) => new(min.Ticks + NextInt64(max.Ticks - min.Ticks + 1));

    /// <summary>A one-to-one function in which each bit of the input affects all bits of the result.</summary>
    private static ulong Scramble(ulong bits) => FoldDown(0x94D049BB133111EB * FoldDown(0xBF58476D1CE4E5B9 * FoldDown(bits, 30), 27), 31);

    /// <summary>Lets high bits affect low ones, which a multiplication cannot do.</summary>
    private static ulong FoldDown(ulong bits, int distance) => bits ^ (bits >> distance);
}
