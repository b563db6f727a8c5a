using System.Globalization;
using System.Net;
using RaftOrleans.Grains;

namespace RaftOrleans.Silo;

/// <summary>How values are written.</summary>
/// <param name="Allowed">The allowed values, in the words of error messages.</param>
/// <param name="Read">Reads a value. Throws a <see cref="FormatException"/> or an <see cref="OverflowException"/> if it is not allowed.</param>
internal sealed record SettingFormat(string Allowed, Func<string, object?> Read)
{
    public static readonly SettingFormat NodePorts = new(
        "the first port, 1 to 65535, 0 for free ones, or off",
        static text => IsWord(text, "off") ? null : (int)ushort.Parse(text, NumberStyles.None, CultureInfo.InvariantCulture));

    public static readonly SettingFormat Followed = new(
        "all, off, or a node such as n2",
        static text => NodeId.TryParse(text, out NodeId node) && node.IsMember ? node.ToString() : Word(text, [LogSettings.All, LogSettings.Off]));

    public static readonly SettingFormat Command = new(
        "a program and its arguments, such as python3 node.py",
        static text => CommandText.SplitProgram(text) is { Count: > 0 } words ? words : throw new FormatException());

    public static readonly SettingFormat Address = new(
        "an IP address of this machine, localhost, or 0.0.0.0 for all",
        static text => IsWord(text, "localhost") ? IPAddress.Loopback : IPAddress.Parse(text));

    public static readonly SettingFormat SiloAddress = new(
        "an IP address at which other silos find this one",
        static text => IPAddress.Parse(text) is var address && (address.Equals(IPAddress.Any) || address.Equals(IPAddress.IPv6Any))
            ? throw new FormatException()
            : address);

    public static readonly SettingFormat Token = Text(
        $"at least {RaftApiOptions.MinTokenLength} printable ASCII characters without spaces",
        static text => text.Length >= RaftApiOptions.MinTokenLength && text.All(static c => c is > ' ' and <= '~'));

    public static readonly SettingFormat HostName = Text(
        "a host name, or host:port",
        static text => Uri.TryCreate($"http://{text}/", UriKind.Absolute, out Uri? uri)
            && uri is { AbsolutePath: "/", Query: "", UserInfo: "", Host.Length: > 0 });

    public static readonly SettingFormat Network = new(
        "an IP address, or a network like 10.0.0.0/8",
        static text => IPAddress.TryParse(text, out IPAddress? address)
            ? new IPNetwork(address, address.GetAddressBytes().Length * 8)
            : IPNetwork.Parse(text));

    public static readonly SettingFormat Collector = new(
        "the address of a collector that takes OTLP by HTTP, like http://localhost:4318",
        static text => Uri.TryCreate(text, UriKind.Absolute, out Uri? uri) && uri.Scheme is "http" or "https" ? uri : throw new FormatException());

    /// <summary>The format of <c>OTEL_EXPORTER_OTLP_HEADERS</c>, whose values are percent-encoded.</summary>
    public static readonly SettingFormat Headers = new("comma-separated name=value pairs; %2C is a comma in a value", ReadHeaders);

    public static readonly SettingFormat StorageProvider = new(
        "Memory, File, or Grain:<name of an Orleans grain storage provider>",
        static text => text.Split(':', 2) is [var kind, { Length: > 0 } name] && IsWord(kind, "Grain")
            ? $"Grain:{name}"
            : Word(text, [StorageSettings.Memory, StorageSettings.File]));

    public static readonly SettingFormat Directory = Text(
        "a directory", static text => text.Trim().Length > 0 && !text.Contains('\0', StringComparison.Ordinal));

    public static readonly SettingFormat Fsync = new(FsyncText.Allowed, static text => FsyncText.TryParse(text) ?? throw new FormatException());

    /// <summary>The format of a setting: its own, or that of its type.</summary>
    public static SettingFormat Of(string key, Type type, SettingAttribute about)
    {
        Type plain = Nullable.GetUnderlyingType(type) ?? type;
        SettingFormat format = about.Format is { } name ? (SettingFormat)typeof(SettingFormat).GetField(name)!.GetValue(null)!
            : plain.IsEnum ? new(List(Enum.GetNames(plain)), text => Enum.Parse(plain, Word(text, Enum.GetNames(plain))))
            : Plain(key, plain);
        string? allowed = about.Allowed ?? (about.Range is { } range && plain != typeof(TimeSpan) ? $"a number, {range}" : null);
        return allowed is null ? format : format with { Allowed = allowed };
    }

    /// <summary>Whether a value lies in a range such as <c>100ms to 1h</c>.</summary>
    public bool IsInRange(object? value, string? range) => range?.Split(" to ") is not [var least, var most]
        || (value is IComparable number && number.CompareTo(Read(least)) >= 0 && number.CompareTo(Read(most)) <= 0);

    /// <summary>Words as a sentence lists them: <c>a, b or c</c>.</summary>
    public static string List(IReadOnlyList<string> words) => $"{string.Join(", ", words.SkipLast(1))} or {words[^1]}";

    /// <summary>The one of some words that the user means, in whatever case.</summary>
    public static string Word(string text, IEnumerable<string> words) =>
        words.FirstOrDefault(word => IsWord(text, word)) ?? throw new FormatException();

    private static SettingFormat Plain(string key, Type type) => type == typeof(string)
        ? Text("any text", static _ => true)
        : new(ValueText.Allowed(type), text => ValueText.Parse(key, type, text) ?? throw new FormatException());

    private static bool IsWord(string text, string word) => text.Equals(word, StringComparison.OrdinalIgnoreCase);

    private static SettingFormat Text(string allowed, Predicate<string> isAllowed) =>
        new(allowed, text => isAllowed(text) ? text : throw new FormatException());

    private static List<KeyValuePair<string, string>> ReadHeaders(string text)
    {
        using HttpRequestMessage request = new();
        List<KeyValuePair<string, string>> headers = [];
        foreach (string[] header in text.Split(',').Select(static header => header.Split('=', 2)))
        {
            string name = header[0].Trim();
            string value = Uri.UnescapeDataString(header[^1]).Trim();
            headers.Add(header.Length == 2 && request.Headers.TryAddWithoutValidation(name, value) ? new(name, value) : throw new FormatException());
        }

        return headers;
    }
}
