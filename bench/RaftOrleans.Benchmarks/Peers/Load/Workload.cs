namespace RaftOrleans.Benchmarks;

/// <summary>Makes one write and returns whether it was committed and applied.</summary>
/// <param name="caller">The number of the caller, from 0.</param>
internal delegate ValueTask<bool> Write(int caller);

/// <summary>The settings that both libraries share.</summary>
internal static class Workload
{
    public const int Nodes = 3;

    /// <summary>Longer than both defaults, so that a saturated processor causes no elections.</summary>
    public static readonly TimeSpan ElectionTimeout = TimeSpan.FromSeconds(1);

    /// <summary>How long a group may take to elect a leader or to answer.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    public static readonly ReadOnlyMemory<byte> Payload = Enumerable.Range(1, 64).Select(static number => (byte)number).ToArray();
}
