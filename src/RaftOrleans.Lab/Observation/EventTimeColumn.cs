using System.Globalization;

namespace RaftOrleans.Lab;

internal static class NodeEvents
{
    /// <summary>Whether a user who follows one node wants an event: the node's own in any incarnation, or one of the network or the group.</summary>
    public static bool Concerns(this LabEvent happened, NodeId node) => happened.Node.IsNone || happened.Node.Number == node.Number;
}

/// <summary>
/// The time of an event for people. A simulated world counts from its beginning, and a real one from 1970, which is printed as a time of day.
/// </summary>
internal static class EventTimeColumn
{
    // Where real time was in 2001; a simulated world would have to run for 31 years of its own.
    private const double FirstReal = 1e12;

    /// <summary><c>37.647 s</c> of a simulated world, <c>14:03:07.253</c> on the clock of this machine for a real one.</summary>
    /// <param name="milliseconds">Milliseconds of the world's time.</param>
    public static string InWords(double milliseconds) =>
        milliseconds < FirstReal
            ? FormattableString.Invariant($"{milliseconds / 1000:0.000} s")
            : DateTimeOffset.FromUnixTimeMilliseconds((long)milliseconds)
                .ToLocalTime()
                .ToString("HH:mm:ss.fff", CultureInfo.InvariantCulture);
}
