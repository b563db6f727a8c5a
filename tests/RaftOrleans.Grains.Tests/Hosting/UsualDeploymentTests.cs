using System.Net;
using System.Net.Sockets;
using System.Text;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;

namespace RaftOrleans.Grains.Tests.Hosting;

[Tier(Tier.Gate)]
public sealed class UsualDeploymentTests : IDisposable
{
    private const string Secret = "only-for-this-test-0123";

    private readonly ExistingApplication _application = new();

    public void Dispose() => _application.Dispose();

    [Fact]
    public async Task A_member_listens_on_another_address_than_it_advertises()
    {
        int[] ports = _application.Ports;
        using TcpListener forwarder = new(IPAddress.Parse("127.0.0.2"), ports[1]);
        forwarder.Start();

        await _application.RunAsync($"data Raft:Members=127.0.0.2:{ports[1]} Raft:Listen=127.0.0.1:{ports[2]} storage", async (host, notebook) =>
        {
            await notebook.WriteAsync("line");
            Assert.Equal($"127.0.0.2:{ports[0]}", $"{host.Get<ILocalSiloDetails>().SiloAddress.Endpoint}");
            foreach (int port in (int[])[ports[0], ports[2]])
            {
                using TcpClient caller = new();
                await caller.ConnectAsync(IPAddress.Loopback, port);
            }
        });
    }

    [Theory]
    [InlineData("members Raft:Listen=0.0.0.0", "Raft:Secret is missing, and other machines can reach 0.0.0.0")]
    [InlineData("members Raft:Listen=11110", "Raft:Listen is '11110'; it must be an IP address")]
    [InlineData("Raft:Listen=127.0.0.1", "it must be unset without Members")]
    [InlineData("Raft:SecretFile=missing", "Raft:SecretFile is 'missing', which cannot be read")]
    [InlineData($"Raft:SecretFile=file Raft:Secret={Secret}", "and Raft:Secret is set too")]
    public void A_wrong_setting_is_named(string settings, string message) => Assert.Contains(
        message, Assert.Throws<OrleansConfigurationException>(() => _application.Check($"data {settings} raft-silo")).Message, StringComparison.Ordinal);

    [Fact]
    public void A_secret_that_is_not_text_is_rejected_and_not_shown()
    {
        string file = $"{_application.Data}.secret";
        File.WriteAllText(file, Secret + "ä", Encoding.Latin1);

        Exception refusal = Assert.Throws<OrleansConfigurationException>(
            () => _application.Check($"data Raft:SecretFile={file} raft-silo"));

        Assert.Contains("which is not text in UTF-8", refusal.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("byte E4", refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("utf-8", "\n")]
    [InlineData("utf-16", " \r\n")]
    public void A_secret_comes_from_a_file_as_editors_save_it(string encoding, string ending)
    {
        string file = $"{_application.Data}.secret";
        File.WriteAllText(file, Secret + ending, Encoding.GetEncoding(encoding));

        IHost host = _application.Build($"data members Raft:SecretFile={file} storage");

        Assert.Equal((Secret, Secret), (host.Get<IOptions<RaftClusteringOptions>>().Value.Secret, host.Get<IOptions<PortProtection>>().Value.Secret));
    }
}
