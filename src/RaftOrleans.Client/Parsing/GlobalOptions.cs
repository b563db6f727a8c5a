using System.CommandLine;

namespace RaftOrleans.Client;

internal sealed class GlobalOptions
{
    /// <summary>How long the server may try unless told otherwise.</summary>
    public static readonly TimeSpan DefaultTimeout = TimeSpan.FromSeconds(10);

    /// <summary>The console must first start an Orleans client, which takes longer than a request on a busy machine.</summary>
    private static readonly TimeSpan DefaultGatewayStart = TimeSpan.FromMinutes(1);

    public Option<string?> Server { get; } = new("--server")
    {
        Description = $"Address of the host; also RAFT_SERVER [default: {ConnectionSettings.DefaultServer}]",
        HelpName = "url",
        Recursive = true,
    };

    public Option<string?> Group { get; } = new("--group")
    {
        Description = $"The group [default: {ConnectionSettings.DefaultGroup}]",
        HelpName = "name",
        Recursive = true,
    };

    public Option<string?> Timeout { get; } = new("--timeout")
    {
        Description = "How long the host may try, in seconds or with a unit (500ms, 1m) [default: 10s]",
        HelpName = "time",
        Recursive = true,
    };

    public Option<string?> Token { get; } = new("--token")
    {
        Description = "Access token of the host; better in RAFT_TOKEN, where other users of the machine do not see it",
        HelpName = "token",
        Recursive = true,
    };

    public Option<string?> Gateway { get; } = new("--gateway")
    {
        Description = "Talk to a silo's gateway by grain calls instead of a host's REST API",
        HelpName = "host:port",
        Recursive = true,
    };

    public Option<string?> ClusterId { get; } = new("--cluster-id")
    {
        Description = $"With --gateway: the Orleans cluster; also RAFT_CLUSTER_ID [default: {ConnectionSettings.DefaultClusterId}]",
        HelpName = "name",
        Recursive = true,
    };

    public Option<string?> ServiceId { get; } = new("--service-id")
    {
        Description = $"With --gateway: the Orleans service; also RAFT_SERVICE_ID [default: {ConnectionSettings.DefaultServiceId}]",
        HelpName = "name",
        Recursive = true,
    };

    public GatewaySecurityOptions Security { get; } = new();

    public Option<bool> Json { get; } = new("--json")
    {
        Description = "Print one JSON document (streams: one per line)",
        Recursive = true,
    };

    /// <summary>All of them, in the order of the help.</summary>
    public IEnumerable<Option> All => [.. OfConnection, Json];

    public IEnumerable<Option> OfConnection => [Server, Group, Timeout, Token, .. OfGateway];

    public IEnumerable<Option> OfServer => [Server, Token];

    public IEnumerable<Option> OfGateway => [Gateway, ClusterId, ServiceId, .. Security.All];

    /// <summary>Reads the host's address and how to talk to it.</summary>
    /// <param name="parsed">The command line.</param>
    /// <param name="variable">Reads an environment variable.</param>
    /// <param name="defaults">What the interactive mode was started with, or null.</param>
    /// <exception cref="CommandException">An option is malformed.</exception>
    public ConnectionSettings Read(ParseResult parsed, Func<string, string?> variable, ConnectionSettings? defaults)
    {
        string? server = parsed.GetValue(Server);
        string? gateway = parsed.GetValue(Gateway) ?? (server is null ? defaults?.Gateway : null);
        if (gateway is not null)
        {
            CheckGateway(gateway);
        }

        return new ConnectionSettings(
            server is null && defaults is not null ? defaults.Server : ReadServer(server, variable("RAFT_SERVER")),
            gateway,
            parsed.GetValue(Group) ?? defaults?.Group ?? ConnectionSettings.DefaultGroup,
            ReadTimeout(parsed.GetValue(Timeout)) ?? defaults?.Timeout ?? DefaultTimeout,
            ReadToken(parsed.GetValue(Token)) ?? defaults?.Token ?? ReadToken(variable("RAFT_TOKEN")))
        {
            ClusterId = NullIfEmpty(parsed.GetValue(ClusterId)) ?? defaults?.ClusterId
                ?? NullIfEmpty(variable("RAFT_CLUSTER_ID")) ?? ConnectionSettings.DefaultClusterId,
            ServiceId = NullIfEmpty(parsed.GetValue(ServiceId)) ?? defaults?.ServiceId
                ?? NullIfEmpty(variable("RAFT_SERVICE_ID")) ?? ConnectionSettings.DefaultServiceId,
            GatewayStart = parsed.GetValue(Timeout) is not null ? null : defaults is null ? DefaultGatewayStart : defaults.GatewayStart,
            Handlers = defaults?.Handlers,
            IsNamed = NamesHost(parsed, defaults),
            Security = Security.Read(parsed, variable, defaults?.Security),
        };
    }

    /// <inheritdoc cref="ConnectionSettings.IsNamed"/>
    public bool NamesHost(ParseResult parsed, ConnectionSettings? defaults) =>
        (parsed.GetValue(Server) ?? parsed.GetValue(Gateway)) is not null || defaults is { IsNamed: true };

    private static Uri ReadServer(string? option, string? variable)
    {
        (string name, string text) = (option, NullIfEmpty(variable)) switch
        {
            ({ } given, _) => ("--server", given),
            (null, { } given) => ("RAFT_SERVER", given),
            _ => ("", ConnectionSettings.DefaultServer),
        };

        // A URL would take a number for an IPv4 address, and send the token there.
        string port = text.StartsWith(':') ? text[1..] : text;
        string address = port.Length > 0 && port.All(char.IsAsciiDigit) ? $"127.0.0.1:{port}" : text;
        string url = address.Contains("://", StringComparison.Ordinal) ? address : "http://" + address;
        if (Uri.TryCreate(url.TrimEnd('/') + "/", UriKind.Absolute, out Uri? server)
            && server.Scheme is "http" or "https" && server.Host.Length > 0 && server.UserInfo.Length == 0 && server.Query.Length + server.Fragment.Length == 0)
        {
            return server;
        }

        throw CommandException.Usage($"{name} is '{text}', which is not an address like {ConnectionSettings.DefaultServer}");
    }

    // Tokens read from files tend to bring a line feed along. The message must not hold the token.
    private static string? ReadToken(string? text)
    {
        string? token = NullIfEmpty(text?.Trim());
        return token is null || token.All(c => c is > ' ' and <= '~')
            ? token
            : throw CommandException.Usage("the token has characters that cannot be sent; it may contain only visible ASCII characters");
    }

    private static TimeSpan? ReadTimeout(string? text) => text is null
        ? null
        : DurationArgument.Parse(
            "--timeout", text, "s", "from 1ms to 24h, for example 5, 5s or 500ms",
            static timeout => timeout >= TimeSpan.FromMilliseconds(1));

    private static void CheckGateway(string text)
    {
        int colon = text.LastIndexOf(':');
        if (colon <= 0 || !ushort.TryParse(text.AsSpan(colon + 1), out ushort port) || port == 0)
        {
            throw CommandException.Usage($"--gateway is '{text}', which is not host:port, for example 127.0.0.1:30000");
        }
    }

    private static string? NullIfEmpty(string? text) => string.IsNullOrEmpty(text) ? null : text;
}
