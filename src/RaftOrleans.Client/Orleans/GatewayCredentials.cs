using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Orleans.Connections.Security;

namespace RaftOrleans.Client;

/// <summary>The secret and the certificates for one connection to a gateway.</summary>
internal sealed class GatewayCredentials
{
    private const int MinSecretLength = 16;

    private readonly GatewaySecurity _given;
    private readonly string? _secret;
    private readonly X509Certificate2Collection? _authorities;
    private readonly SslStreamCertificateContext? _certificate;

    /// <summary>Why the silo's certificate was rejected. Orleans only logs that, and reports a closed connection.</summary>
    private volatile string? _distrust;

    private GatewayCredentials(GatewaySecurity given)
    {
        _given = given;

        // Editors and 'echo' end a file with a line break.
        _secret = given.SecretFile is { } file
            ? ReadFile("secret", file, static path => TextFile.Read(path).TrimEnd('\r', '\n'))
            : given.Secret;
        _authorities = given.Authority is { } authority ? ReadFile("authorities", authority, ReadAuthorities) : null;
        _certificate = given.Certificate is { } certificate ? ReadFile("client certificate", certificate, ReadCertificate) : null;
    }

    /// <summary>What may be wrong with TLS if the silo just closes the connection.</summary>
    public string Suspicion => !_given.UsesTls ? "a silo with its own TLS, which needs --tls-ca"
        : _certificate is null ? "a silo without TLS, one that requires --tls-cert"
        : "a silo without TLS, one that rejects the client certificate";

    /// <exception cref="CommandException">The options contradict each other, or a file cannot be used.</exception>
    public static GatewayCredentials Load(GatewaySecurity given)
    {
        if (given is { Secret: not null, SecretFile: not null })
        {
            throw CommandException.Usage("the secret is given both as text and as a file", "give only one of them");
        }

        if (given is { Key: not null, Certificate: null })
        {
            throw CommandException.Usage("--tls-key needs --tls-cert");
        }

        GatewayCredentials credentials = new(given);
        return credentials._secret is { Length: < MinSecretLength and var length }
            ? throw CommandException.Usage($"the secret has {Plural.Of(length, "character")}; it must have at least {MinSecretLength}")
            : credentials;
    }

    /// <param name="host">The name that the silo's certificate must have, unless the user gives another.</param>
    public void ApplyTo(IClientBuilder client, string host)
    {
        if (_secret is not null)
        {
            client.UseRaftSecret(_secret);
        }

        if (_given.UsesTls)
        {
            string name = _given.Name ?? host;
            client.UseTls(tls =>
            {
                tls.ClientCertificateMode = RemoteCertificateMode.NoCertificate;
                tls.RemoteCertificateValidation = (_, chain, errors) => (_distrust = Distrust(name, chain, errors)) is null;
                tls.OnAuthenticateAsClient = (_, options) => Prepare((SslClientAuthenticationOptions)options.SslClientAuthenticationOptions, name);
            });
        }
    }

    /// <returns>Null unless the secret or the silo's certificate has caused the failure.</returns>
    public (string Cause, string Advice)? Explain(Exception failure) =>
        _distrust is { } distrust ? (distrust, "give the authority that has signed it with --tls-ca, and its name with --tls-name")
        : failure.GetBaseException() is not AuthenticationException refusal ? null
        : _secret is null ? ("the silo requires the secret", "give its Raft:Secret in RAFT_SECRET or with --secret-file")
        : (refusal.Message, "give the silo's Raft:Secret, or no secret if it has none or has Raft:ProtectPorts=false");

    private static string? Distrust(string name, X509Chain? chain, SslPolicyErrors errors) => errors switch
    {
        SslPolicyErrors.None => null,
        SslPolicyErrors.RemoteCertificateNameMismatch => $"the silo's certificate is not for the name '{name}'",
        _ => $"the silo's certificate is not trusted ({string.Join(", ", chain?.ChainStatus.Select(static status => status.Status) ?? [])})",
    };

    private static T ReadFile<T>(string what, string path, Func<string, T> read)
    {
        try
        {
            return read(path);
        }
        catch (TextFormatException)
        {
            // The exception would show a byte of the secret.
            throw CommandException.Usage($"the {what} in '{path}' is not text in UTF-8");
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or CryptographicException or ArgumentException)
        {
            throw CommandException.Usage(Diagnostic.Because($"cannot read the {what} from '{path}'", failure.Message));
        }
    }

    private static X509Certificate2Collection ReadAuthorities(string path)
    {
        X509Certificate2Collection authorities = [];
        authorities.ImportFromPemFile(path);
        return authorities.Count > 0 ? authorities : throw new CryptographicException("it has no certificate in PEM format");
    }

    private SslStreamCertificateContext ReadCertificate(string path)
    {
        X509Certificate2Collection chain = [];
        chain.ImportFromPemFile(path);
        if (chain.Count > 0)
        {
            using X509Certificate2 pem = _given.Password is { } password
                ? X509Certificate2.CreateFromEncryptedPemFile(path, password, _given.Key)
                : X509Certificate2.CreateFromPemFile(path, _given.Key);

            // Windows cannot use the key of a certificate that was never exported.
            chain[0] = X509CertificateLoader.LoadPkcs12(pem.Export(X509ContentType.Pkcs12), password: null);
        }
        else
        {
            chain = X509CertificateLoader.LoadPkcs12CollectionFromFile(path, _given.Password);
        }

        X509Certificate2 own = chain.FirstOrDefault(static certificate => certificate.HasPrivateKey) ?? throw new CryptographicException("it has no private key");
        return SslStreamCertificateContext.Create(own, chain, offline: true);
    }

    private void Prepare(SslClientAuthenticationOptions options, string name)
    {
        (options.TargetHost, options.ClientCertificateContext) = (name, _certificate);
        if (_authorities is not null)
        {
            options.CertificateChainPolicy = new X509ChainPolicy { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
            options.CertificateChainPolicy.CustomTrustStore.AddRange(_authorities);
        }
    }
}
