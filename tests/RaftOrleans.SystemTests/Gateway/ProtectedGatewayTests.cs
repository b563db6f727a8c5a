using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Orleans.Connections.Security;

namespace RaftOrleans.SystemTests;

[Tier(Tier.Long)]
public sealed class ProtectedGatewayTests : IDisposable
{
    private const string Secret = "the secret of this cluster";

    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [GatewayFact]
    public Task The_console_takes_the_secret_from_a_variable_or_a_file_and_names_a_wrong_or_missing_one() => WithSiloAsync(
        static silo => silo.UseRaftSecret(Secret),
        async silo =>
        {
            (await RunAsync(silo, new() { ["RAFT_SECRET"] = Secret })).Succeeds();
            (await RunAsync(silo, new() { ["RAFT_SECRET"] = "the option comes first" }, "--secret-file", Write("secret", Secret + "\n"))).Succeeds();

            (await RunAsync(silo, [])).EndsWith(1).Says("the silo requires the secret", "RAFT_SECRET");
            Raft wrong = (await RunAsync(silo, [], "--secret", "a secret of another cluster")).EndsWith(1).Says("has another secret");
            Assert.DoesNotContain("a secret of another cluster", wrong.Error, StringComparison.Ordinal);
        });

    [GatewayFact]
    public async Task The_host_is_protected_by_its_own_variables_and_warns_of_those_of_an_application()
    {
        int gateway = TestPorts.Take(1)[0];
        await using TestProcess host = Programs.StartHost(
            $"--port 0 --node-ports off --Orleans:Endpoints:SiloPort=0 --Orleans:Endpoints:GatewayPort={gateway} --Raft:Silos=1",
            environment:
            [("RAFT_Raft__Secret", Secret), ("Raft__Secret", Secret), ("Raft__Data", "data")]);
        await host.ReadyAsync();
        string[] groups = ["groups", "--gateway", $"127.0.0.1:{gateway}", "--timeout", "1m"];

        (await Raft.RunAsync(new RunOptions(null), groups)).EndsWith(1).Says("the silo requires the secret");
        (await Raft.RunAsync(new RunOptions(null), [.. groups, "--secret", Secret])).Succeeds();

        await host.UntilAsync(() => host.Errors.Contains("RAFT_Raft__Data", StringComparison.Ordinal), "the warning");
        Assert.DoesNotContain("Raft__Secret", host.Printed, StringComparison.Ordinal);
    }

    [GatewayFact]
    public async Task The_console_works_with_the_certificates_of_a_private_authority()
    {
        using X509Certificate2 authority = Issue("authority", null), stranger = Issue("stranger", null);
        using X509Certificate2 server = Issue("shop", authority), client = Issue("operator", authority);
        string[] trust = ["--tls-ca", Write("ca.pem", authority.ExportCertificatePem()), "--tls-name", "shop"];
        string[] pem = ["--tls-cert", Write("client.pem", client.ExportCertificatePem()), "--tls-key", Write("client.key", KeyOf(client))];
        string pfx = Path.Combine(_directory.Path, "client.pfx");
        await File.WriteAllBytesAsync(pfx, client.Export(X509ContentType.Pkcs12, "password"));

        await WithSiloAsync(
            silo => silo.UseTls(X509CertificateLoader.LoadPkcs12(server.Export(X509ContentType.Pkcs12), password: null), tls =>
            {
                tls.RemoteCertificateMode = RemoteCertificateMode.RequireCertificate;
                tls.RemoteCertificateValidation = (certificate, _, _) => certificate.Thumbprint == client.Thumbprint;
            }),
            async silo =>
            {
                (await RunAsync(silo, [], [.. trust, .. pem])).Succeeds();
                (await RunAsync(silo, new() { ["RAFT_TLS_CERT"] = pfx, ["RAFT_TLS_PASSWORD"] = "password" }, trust)).Succeeds();

                (await RunAsync(silo, [])).EndsWith(3).Says("its own TLS, which needs --tls-ca");
                (await RunAsync(silo, [], trust)).EndsWith(3).Says("requires --tls-cert");
                (await RunAsync(silo, [], [.. trust[..2], .. pem])).EndsWith(1).Says("is not for the name '127.0.0.1'", "--tls-name");
                (await RunAsync(silo, [], ["--tls-ca", Write("other.pem", stranger.ExportCertificatePem()), .. trust[2..], .. pem]))
                    .EndsWith(1).Says("the silo's certificate is not trusted");
            });
    }

    [Theory]
    [InlineData("the secret has 5 characters; it must have at least 16", "--secret", "short")]
    [InlineData("cannot read the secret from 'no-such-file'", "--secret-file", "no-such-file")]
    [InlineData("both as text and as a file", "--secret", Secret, "--secret-file", "file")]
    [InlineData("cannot read the authorities from 'no-such-file'", "--tls-ca", "no-such-file")]
    [InlineData("cannot read the client certificate from 'no-such-file'", "--tls-cert", "no-such-file")]
    [InlineData("--tls-key needs --tls-cert", "--tls-key", "file")]
    public async Task Credentials_that_cannot_be_used_are_rejected_before_a_connection(string message, params string[] options) =>
        (await Raft.RunAsync(new RunOptions(null), ["status", "--gateway", $"127.0.0.1:{TestPorts.Take(1)[0]}", .. options])).EndsWith(2).Says(message);

    private static async Task WithSiloAsync(Action<ISiloBuilder> protect, Func<SiloFixture, Task> test)
    {
        SiloFixture silo = new() { Configure = protect };
        await silo.InitializeAsync();
        try
        {
            await test(silo);
        }
        finally
        {
            await silo.DisposeAsync();
        }
    }

    private static Task<Raft> RunAsync(SiloFixture silo, Dictionary<string, string> variables, params string[] options) => Raft.RunAsync(
        new RunOptions(null) { Variables = variables },
        ["groups", "--gateway", silo.Gateway, "--cluster-id", SiloFixture.ClusterId, "--service-id", SiloFixture.ServiceId, "--timeout", "1m", .. options]);

    /// <summary>Without an authority, it creates the certificate of one.</summary>
    private static X509Certificate2 Issue(string name, X509Certificate2? authority)
    {
        using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        CertificateRequest request = new($"CN={name}", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(authority is null, hasPathLengthConstraint: false, 0, critical: true));
        if (authority is null)
        {
            return request.CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));
        }

        using X509Certificate2 issued = request.Create(
            authority, new DateTimeOffset(authority.NotBefore), new DateTimeOffset(authority.NotAfter), Guid.NewGuid().ToByteArray());
        return issued.CopyWithPrivateKey(key);
    }

    private static string KeyOf(X509Certificate2 certificate)
    {
        using ECDsa key = certificate.GetECDsaPrivateKey()!;
        return key.ExportPkcs8PrivateKeyPem();
    }

    private string Write(string name, string text)
    {
        string path = Path.Combine(_directory.Path, name);
        File.WriteAllText(path, text);
        return path;
    }
}
