using System.CommandLine;

namespace RaftOrleans.Client;

/// <summary>The options for a gateway that the secret of the cluster or the application's own TLS protects.</summary>
internal sealed class GatewaySecurityOptions
{
    private readonly Option<string?> _secret = New("--secret", "text", "the secret of protected ports; better in RAFT_SECRET or a file");
    private readonly Option<string?> _secretFile = New("--secret-file", "file", "a file with that secret; also RAFT_SECRET_FILE");
    private readonly Option<string?> _authority = New("--tls-ca", "file", "use TLS and trust these authorities (PEM); also RAFT_TLS_CA");
    private readonly Option<string?> _name = New("--tls-name", "name", "use TLS and expect this name in the certificate; also RAFT_TLS_NAME");
    private readonly Option<string?> _certificate = New("--tls-cert", "file", "use TLS with this client certificate (PEM, PFX); also RAFT_TLS_CERT");
    private readonly Option<string?> _key = New("--tls-key", "file", "the key of that certificate (PEM); also RAFT_TLS_KEY");

    public IEnumerable<Option> All => [_secret, _secretFile, _authority, _name, _certificate, _key];

    /// <param name="defaults">What the interactive mode was started with, or null.</param>
    public GatewaySecurity Read(ParseResult parsed, Func<string, string?> variable, GatewaySecurity? defaults)
    {
        // Text and file are two forms of one value, so the first place that has either decides.
        (string? secret, string? file) = new[]
        {
            (Given(parsed.GetValue(_secret)), Given(parsed.GetValue(_secretFile))),
            (defaults?.Secret, defaults?.SecretFile),
            (Given(variable("RAFT_SECRET")), Given(variable("RAFT_SECRET_FILE"))),
        }.FirstOrDefault(static place => place is not (null, null));
        return new GatewaySecurity
        {
            Secret = secret,
            SecretFile = file,
            Authority = Value(_authority, defaults?.Authority, "RAFT_TLS_CA"),
            Name = Value(_name, defaults?.Name, "RAFT_TLS_NAME"),
            Certificate = Value(_certificate, defaults?.Certificate, "RAFT_TLS_CERT"),
            Key = Value(_key, defaults?.Key, "RAFT_TLS_KEY"),
            Password = Given(variable("RAFT_TLS_PASSWORD")),
        };

        string? Value(Option<string?> option, string? earlier, string name) => Given(parsed.GetValue(option)) ?? earlier ?? Given(variable(name));
    }

    private static string? Given(string? text) => string.IsNullOrEmpty(text) ? null : text;

    private static Option<string?> New(string name, string value, string description) =>
        new(name) { Description = $"With --gateway: {description}", HelpName = value, Recursive = true };
}

/// <summary>The values of <see cref="GatewaySecurityOptions"/>. Only a command that connects to a gateway reads the files.</summary>
internal sealed record GatewaySecurity
{
    public string? Secret { get; init; }

    public string? SecretFile { get; init; }

    public string? Authority { get; init; }

    public string? Name { get; init; }

    public string? Certificate { get; init; }

    public string? Key { get; init; }

    public string? Password { get; init; }

    public bool UsesTls => (Authority ?? Name ?? Certificate) is not null;

    /// <summary>Leaves the values out, because some are confidential.</summary>
    public override string ToString() => nameof(GatewaySecurity);
}
