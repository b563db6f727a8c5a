using System.Globalization;

namespace RaftOrleans.Grains;

/// <summary>Names the lane of a link for the messages to a node: the identity of its group in hexadecimal, and then the key of its grain.</summary>
internal static class NodeLane
{
    private const int Digits = 16;

    public static string Of(long identity, string key) => identity.ToString("x16", CultureInfo.InvariantCulture) + key;

    public static (long Identity, string Key) Parse(string lane) =>
        (long.Parse(lane.AsSpan(0, Digits), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture), lane[Digits..]);
}
