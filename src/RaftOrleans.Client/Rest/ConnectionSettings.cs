namespace RaftOrleans.Client;

/// <summary>The host that the console talks to.</summary>
/// <param name="Server">Address of the host's REST API.</param>
/// <param name="Gateway">A silo's gateway, <c>host:port</c>, to talk to in place of a host's REST API; or null.</param>
/// <param name="Timeout">How long the server may try before it says that it could not.</param>
/// <param name="Token">Access token, or null. Never printed.</param>
internal sealed record ConnectionSettings(Uri Server, string? Gateway, string Group, TimeSpan Timeout, string? Token)
{
    public const string DefaultServer = "http://127.0.0.1:8080";

    public const string DefaultClusterId = "raft";

    public const string DefaultServiceId = "RaftOrleans";

    /// <summary>The group of the flat routes.</summary>
    public const string DefaultGroup = RaftApiOptions.DefaultGroup;

    /// <summary>The Orleans cluster behind <see cref="Gateway"/>.</summary>
    public string ClusterId { get; init; } = DefaultClusterId;

    /// <summary>The Orleans service behind <see cref="Gateway"/>.</summary>
    public string ServiceId { get; init; } = DefaultServiceId;

    public string Target => Gateway is null ? Server.GetLeftPart(UriPartial.Authority) : $"gateway {Gateway}";

    /// <summary>The time for connecting to a gateway, or null for <see cref="Timeout"/>.</summary>
    internal TimeSpan? GatewayStart { get; init; }

    /// <summary>Those of the script around the command, or null.</summary>
    internal HttpHandlers? Handlers { get; init; }

    internal GatewaySecurity Security { get; init; } = new();

    /// <summary>Whether the command, or the interactive mode around it, was given <c>--server</c> or <c>--gateway</c>.</summary>
    internal bool IsNamed { get; init; }

    /// <summary>Everything but the token and the secret.</summary>
    public override string ToString() => $"{Target} group {Group}";
}
