using System.Net;
using System.Net.Http.Headers;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json;

namespace RaftOrleans.SystemTests;

/// <summary>HTTPS, connections, and what nobody may be told.</summary>
[Tier(Tier.Long)]
public sealed class SecurityTests : IDisposable
{
    private const string Token = "token-that-nobody-sees";
    private const string Password = "password-that-nobody-sees";

    private readonly string _directory = Directory.CreateTempSubdirectory("security-test-").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task With_a_certificate_everything_is_served_by_HTTPS_and_no_secret_is_told(bool isPfx)
    {
        using X509Certificate2 certificate = MakeCertificate();
        await using TestProcess silo = Programs.StartSimulated(
            WriteCertificate(certificate, isPfx),
            environment: [("RAFT_Http__Certificate__Password", Password), ("RAFT_Http__Token", Token)]);
        string address = await silo.ReadyAsync();
        using SocketsHttpHandler handler = Trusting(certificate);
        using HttpClient client = new(handler) { BaseAddress = new Uri(address), Timeout = TestProcess.Deadline };
        client.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", Token);

        StringBuilder told = new();
        string node = silo.Output.Split([' ', ',', '\n']).First(word => word.StartsWith("https://", StringComparison.Ordinal));
        foreach (string path in (string[])["/api/options", "/api/status", "/metrics", "/openapi/v1.json", "/nothing", node + "/api/status"])
        {
            HttpResponseMessage response = await client.GetAsync(path);
            Assert.Equal(path == "/nothing" ? HttpStatusCode.NotFound : HttpStatusCode.OK, response.StatusCode);
            told.Append(await response.Content.ReadAsStringAsync());
        }

        client.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", Token + "x");
        HttpResponseMessage refused = await client.GetAsync("/api/status");
        told.Append(await refused.Content.ReadAsStringAsync()).Append(silo.Output).Append(silo.Errors);

        Assert.StartsWith("https://127.0.0.1:", address, StringComparison.Ordinal);
        Assert.Equal(HttpStatusCode.Unauthorized, refused.StatusCode);
        Assert.DoesNotContain(Token, told.ToString(), StringComparison.Ordinal);
        Assert.DoesNotContain(Password, told.ToString(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_client_that_knows_only_the_root_gets_the_intermediate_certificate(bool isPfx)
    {
        using X509Certificate2 root = MakeCertificate("root", isAuthority: true);
        using X509Certificate2 intermediate = MakeCertificate("intermediate", root, isAuthority: true);
        using X509Certificate2 certificate = MakeCertificate(issuer: intermediate);
        using X509Certificate2 withoutKey = X509CertificateLoader.LoadCertificate(intermediate.RawData);
        await using TestProcess silo = Programs.StartSimulated(
            WriteCertificate(certificate, isPfx, withoutKey), environment: [("RAFT_Http__Certificate__Password", Password)]);
        using SocketsHttpHandler handler = Trusting(root);
        using HttpClient client = new(handler) { BaseAddress = new Uri(await silo.ReadyAsync()), Timeout = TestProcess.Deadline };

        Assert.Equal(HttpStatusCode.OK, (await client.GetAsync("/health/live")).StatusCode);
    }

    [Fact]
    public async Task A_certificate_that_cannot_be_read_is_said_without_its_password()
    {
        using X509Certificate2 certificate = MakeCertificate();
        await using TestProcess silo = Programs.StartFree(
            $"{WriteCertificate(certificate, isPfx: true)} --Http:Certificate:Password=wrong-{Password} --Http:Token=tooshort-{(char)1}");

        Assert.Equal(2, await silo.ExitAsync());
        Assert.Contains("Http:Certificate:Path is '", silo.Errors, StringComparison.Ordinal);
        Assert.Contains("it must be a PFX file, or a PEM file with Http:Certificate:KeyPath", silo.Errors, StringComparison.Ordinal);
        Assert.DoesNotContain(Password, silo.Errors, StringComparison.Ordinal);
        Assert.DoesNotContain("tooshort", silo.Errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task One_connection_too_many_is_told_so_until_another_ends()
    {
        await using TestProcess silo = Programs.StartSimulated("--Http:MaxConnections=1");
        Uri address = new(await silo.ReadyAsync());
        using TcpClient first = new();
        await first.ConnectAsync(address.Host, address.Port);
        await first.GetStream().WriteAsync(Encoding.ASCII.GetBytes($"GET /health/live HTTP/1.1\r\nHost: {address.Authority}\r\n\r\n"));
        using StreamReader reader = new(first.GetStream());
        Assert.Equal("HTTP/1.1 200 OK", await reader.ReadLineAsync().WaitAsync(TestProcess.Deadline));

        HttpResponseMessage refused = await silo.Client.GetAsync("/health/live");
        JsonElement problem = JsonElement.Parse(await refused.Content.ReadAsStringAsync());
        first.Close();
        using CancellationTokenSource deadline = new(TestProcess.Deadline);
        while (!(await silo.Client.GetAsync("/health/live", deadline.Token)).IsSuccessStatusCode)
        {
            await Task.Delay(20, deadline.Token);
        }

        Assert.Equal(HttpStatusCode.TooManyRequests, refused.StatusCode);
        Assert.Equal("Connection", problem.GetProperty("field").GetString());
        Assert.Equal(
            "there are too many connections; the maximum is 1 at a time (Http:MaxConnections)", problem.GetProperty("detail").GetString());
    }

    private static SocketsHttpHandler Trusting(X509Certificate2 root)
    {
        X509ChainPolicy trust = new() { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
        trust.CustomTrustStore.Add(root);
        return new SocketsHttpHandler { SslOptions = new SslClientAuthenticationOptions { CertificateChainPolicy = trust } };
    }

    private static X509Certificate2 MakeCertificate(string name = "localhost", X509Certificate2? issuer = null, bool isAuthority = false)
    {
        using RSA key = RSA.Create(2048);
        CertificateRequest request = new($"CN={name}", key, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1);
        SubjectAlternativeNameBuilder names = new();
        names.AddIpAddress(IPAddress.Loopback);
        request.CertificateExtensions.Add(names.Build());
        if (isAuthority)
        {
            request.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForCertificateAuthority());
        }

        if (issuer is null)
        {
            return request.CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));
        }

        using X509Certificate2 signed =
            request.Create(issuer, new DateTimeOffset(issuer.NotBefore), new DateTimeOffset(issuer.NotAfter), [1]);
        return signed.CopyWithPrivateKey(key);
    }

    /// <summary>Writes it to files.</summary>
    /// <returns>The settings that name them.</returns>
    private string WriteCertificate(X509Certificate2 certificate, bool isPfx, params X509Certificate2[] intermediates)
    {
        X509Certificate2Collection chain = [certificate, .. intermediates];
        string path = Path.Combine(_directory, isPfx ? "c.pfx" : "c.pem");
        if (isPfx)
        {
            File.WriteAllBytes(path, chain.Export(X509ContentType.Pfx, Password)!);
            return $"--Http:Certificate:Path={path}";
        }

        string keyPath = Path.Combine(_directory, "key.pem");
        using RSA key = certificate.GetRSAPrivateKey()!;
        PbeParameters encryption = new(PbeEncryptionAlgorithm.Aes256Cbc, HashAlgorithmName.SHA256, 1_000);
        File.WriteAllText(path, chain.ExportCertificatePems());
        File.WriteAllText(keyPath, key.ExportEncryptedPkcs8PrivateKeyPem(Password, encryption));
        return $"--Http:Certificate:Path={path} --Http:Certificate:KeyPath={keyPath}";
    }
}
