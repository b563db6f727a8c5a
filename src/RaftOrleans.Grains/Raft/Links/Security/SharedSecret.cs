using System.Collections.Concurrent;
using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;

namespace RaftOrleans.Grains;

/// <summary>Makes a connection private, and proves to each end that the other one knows the secret of the cluster.</summary>
/// <remarks>
/// <para>1. The connection uses TLS with a certificate that the listener has made at its start. No authority vouches for it.</para>
/// <para>2. Each end sends 32 random bytes.</para>
/// <para>3. The caller, and then the listener, sends an HMAC with the secret over its role, the certificate and both random numbers.</para>
/// <para>An attacker in between shows the caller another certificate than the listener has, so neither end accepts a proof that the attacker
/// forwards (channel binding, RFC 5929, 'tls-server-end-point').</para>
/// <para>The listener proves nothing to a caller that has failed, so a stranger who connects learns nothing that depends on the secret.</para>
/// </remarks>
internal sealed class SharedSecret
{
    /// <summary>How long a caller may take to prove that it knows the secret.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    public const int MinLength = 16;

    public const string EarlierRemedy = "Stop all silos, and then start all with the new program; later upgrades need no stop";

    private const int Size = 32;

    /// <summary>The roles in a proof. Programs without a version gate have others, so they never exchange a message with this one.</summary>
    private const byte EarlierCaller = 1, Caller = 3, Listener = 4;

    /// <summary>Such a program closes the connection instead of answering a proof.</summary>
    private const string EarlierListener = $". If that repeats, it runs an earlier RaftOrleans, which cannot work with this one. {EarlierRemedy}";

    /// <summary>Makes guesses costly for an attacker who has got a caller to connect.</summary>
    private const int Iterations = 100_000;

    private static readonly byte[] Purpose = "RaftOrleans founders 1"u8.ToArray();

    /// <summary>Deriving a key is slow on purpose, and a silo needs the same one for its own ports and for the founders.</summary>
    private static readonly ConcurrentDictionary<string, byte[]> Keys = new(StringComparer.Ordinal);

    private readonly byte[] _key;

    /// <summary>The key of the secret with the white space around it, which a silo of an earlier version has during an upgrade.</summary>
    private readonly byte[] _untrimmedKey;
    private volatile byte[] _callingKey;

    /// <param name="secret">What files add to a text does not count: a byte order mark, and white space at its ends.</param>
    public SharedSecret(string secret)
    {
        string trimmed = secret.TrimStart('\uFEFF').Trim();
        _untrimmedKey = KeyOf(secret);
        _callingKey = _key = trimmed == secret || trimmed.Length < MinLength ? _untrimmedKey : KeyOf(trimmed);

        static byte[] KeyOf(string configured) => Keys.GetOrAdd(
            configured, static text => Rfc2898DeriveBytes.Pbkdf2(Encoding.UTF8.GetBytes(text), Purpose, Iterations, HashAlgorithmName.SHA256, Size));
    }

    /// <summary>Makes the certificate of a listener, which lasts as long as the process.</summary>
    public static SslStreamCertificateContext NewCertificate(TimeProvider time)
    {
        using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        CertificateRequest request = new("CN=RaftOrleans", key, HashAlgorithmName.SHA256);
        DateTimeOffset now = time.GetUtcNow();
        using X509Certificate2 certificate = request.CreateSelfSigned(now.AddDays(-1), now.AddYears(100));

        // Windows cannot use the key of a certificate that was never exported.
        return SslStreamCertificateContext.Create(
            X509CertificateLoader.LoadPkcs12(certificate.Export(X509ContentType.Pkcs12), password: null), additionalCertificates: null, offline: true);
    }

    /// <summary>Sets up TLS for a caller. Nothing is fetched that a stranger's certificate names, and each connection shows the certificate anew.</summary>
    public static void Prepare(SslClientAuthenticationOptions options)
    {
        options.TargetHost = "";
        options.AllowTlsResume = false;
        options.CertificateChainPolicy = new X509ChainPolicy { DisableCertificateDownloads = true, RevocationMode = X509RevocationMode.NoCheck };
    }

    /// <exception cref="AuthenticationException">The listener does not know the secret, or this is no founder.</exception>
    public async Task<Stream> ConnectAsync(Stream stream, CancellationToken cancellation)
    {
        SslStream secure = new(stream);

        // The secret proves who it is.
        SslClientAuthenticationOptions options = new() { RemoteCertificateValidationCallback = static (_, certificate, _, _) => certificate is not null };
        Prepare(options);
        await secure.AuthenticateAsClientAsync(options, cancellation);
        await ProveAsCallerAsync(secure, secure, secure.RemoteCertificate!.GetRawCertData(), cancellation);
        return secure;
    }

    /// <exception cref="AuthenticationException">The caller does not know the secret.</exception>
    public async Task<Stream> AcceptAsync(Stream stream, SslStreamCertificateContext certificate, CancellationToken cancellation)
    {
        SslStream secure = new(stream);
        await secure.AuthenticateAsServerAsync(
            new SslServerAuthenticationOptions { ServerCertificateContext = certificate, AllowTlsResume = false }, cancellation);
        await ProveAsListenerAsync(secure, secure, certificate.TargetCertificate.RawData, cancellation);
        return secure;
    }

    /// <summary>Steps 2 and 3 for the caller, on a connection that has TLS.</summary>
    /// <param name="certificate">The certificate that the listener has shown.</param>
    /// <exception cref="AuthenticationException">The listener has another secret.</exception>
    /// <exception cref="IOException">The connection has ended.</exception>
    public async Task ProveAsCallerAsync(Stream input, Stream output, byte[] certificate, CancellationToken cancellation)
    {
        byte[] mine = RandomNumberGenerator.GetBytes(Size);
        await output.WriteAsync(mine, cancellation);
        byte[] theirs = await ReadAsync(input, cancellation);
        byte[] key = _callingKey;
        await output.WriteAsync(Prove(key, Caller, certificate, mine, theirs), cancellation);
        if (!CryptographicOperations.FixedTimeEquals(await ReadAsync(input, cancellation, EarlierListener), Prove(key, Listener, certificate, mine, theirs)))
        {
            _callingKey = key == _key ? _untrimmedKey : _key;
            throw Mismatch();
        }
    }

    /// <summary>Steps 2 and 3 for the listener, on a connection that has TLS.</summary>
    /// <param name="certificate">The listener's own certificate.</param>
    /// <exception cref="AuthenticationException">The caller has another secret.</exception>
    /// <exception cref="IOException">The connection has ended.</exception>
    public async Task ProveAsListenerAsync(Stream input, Stream output, byte[] certificate, CancellationToken cancellation)
    {
        byte[] theirs = await ReadAsync(input, cancellation);
        byte[] mine = RandomNumberGenerator.GetBytes(Size);
        await output.WriteAsync(mine, cancellation);
        byte[] proof = await ReadAsync(input, cancellation);
        byte[]? key = Array.Find([_key, _untrimmedKey], one => CryptographicOperations.FixedTimeEquals(proof, Prove(one, Caller, certificate, theirs, mine)));

        // Zeros let the caller tell a wrong secret from a listener that has stopped.
        await output.WriteAsync(key is not null ? Prove(key, Listener, certificate, theirs, mine) : new byte[Size], cancellation);
        if (key is null)
        {
            throw CryptographicOperations.FixedTimeEquals(proof, Prove(_untrimmedKey, EarlierCaller, certificate, theirs, mine))
                ? new AuthenticationException($"it runs an earlier RaftOrleans, which cannot work with this one. {EarlierRemedy}")
                : Mismatch();
        }
    }

    private static async Task<byte[]> ReadAsync(Stream input, CancellationToken cancellation, string hint = "")
    {
        byte[] bytes = new byte[Size];
        return await input.ReadAtLeastAsync(bytes, Size, throwOnEndOfStream: false, cancellation) == Size
            ? bytes
            : throw new IOException($"the other end closed the connection during the handshake{hint}");
    }

    private static AuthenticationException Mismatch() =>
        new($"the other end has another secret: {PortProtection.SecretSetting} must be the same for all silos and clients");

    private static byte[] Prove(byte[] key, byte role, byte[] certificate, byte[] caller, byte[] listener)
    {
        byte[] proven = [role, .. SHA256.HashData(certificate), .. caller, .. listener];
        return HMACSHA256.HashData(key, proven);
    }
}
