using System.Globalization;
using System.Net;

namespace RaftOrleans.Grains;

/// <summary>Where a founder listens.</summary>
/// <param name="Host">An IP address or a name.</param>
internal sealed record FounderAddress(string Host, int Port)
{
    public bool IsLoopback => Host == "localhost" || (IPAddress.TryParse(Host, out IPAddress? address) && IPAddress.IsLoopback(address));

    public bool IsName => !IPAddress.TryParse(Host, out _);

    /// <returns>Null where it is no <c>address:port</c>.</returns>
    public static FounderAddress? TryParse(string text)
    {
        int colon = text.LastIndexOf(':');
        string host = colon < 0 ? "" : text[..colon].Trim('[', ']').ToLowerInvariant();
        bool isHost = Uri.CheckHostName(host) is UriHostNameType.Dns or UriHostNameType.IPv4 or UriHostNameType.IPv6;
        return isHost && ushort.TryParse(text.AsSpan(colon + 1), NumberStyles.None, CultureInfo.InvariantCulture, out ushort port) && port > 0
            ? new FounderAddress(host, port)
            : null;
    }

    public override string ToString() =>
        string.Create(CultureInfo.InvariantCulture, $"{(Host.Contains(':', StringComparison.Ordinal) ? $"[{Host}]" : Host)}:{Port}");
}
