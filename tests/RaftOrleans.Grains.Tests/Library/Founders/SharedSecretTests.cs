using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;

namespace RaftOrleans.Grains.Tests.Founders;

[Tier(Tier.Gate)]
public sealed class SharedSecretTests : IDisposable
{
    private readonly SharedSecret _secret = new(TestFounders.Secret);
    private readonly CancellationTokenSource _deadline = new(TestFounders.Patience);

    public void Dispose() => _deadline.Dispose();

    [Fact]
    public async Task Both_ends_get_a_private_connection()
    {
        (Stream caller, Stream listener) = await ConnectAsync();

        Stream[] ends = await Task.WhenAll(
            _secret.ConnectAsync(caller, _deadline.Token), _secret.AcceptAsync(listener, SharedSecret.NewCertificate(TimeProvider.System), _deadline.Token));

        await ends[0].WriteAsync("hello"u8.ToArray(), _deadline.Token);
        byte[] received = new byte[5];
        await ends[1].ReadExactlyAsync(received, _deadline.Token);
        Assert.Equal("hello"u8.ToArray(), received);
        Assert.All(ends, static end => Assert.True(Assert.IsType<SslStream>(end).IsEncrypted));
    }

    [Fact]
    public async Task Neither_end_accepts_a_proof_that_was_passed_on()
    {
        (Stream caller, Stream before) = await ConnectAsync();
        (Stream behind, Stream listener) = await ConnectAsync();
        Task<Stream> calling = _secret.ConnectAsync(caller, _deadline.Token);
        Task<Stream> accepting = _secret.AcceptAsync(listener, SharedSecret.NewCertificate(TimeProvider.System), _deadline.Token);

        // In between, the connection is decrypted and encrypted again, and every byte is passed on.
        using SslStream toCaller = new(before);
        using SslStream toListener = new(behind, leaveInnerStreamOpen: false, static (_, certificate, _, _) => certificate is not null);
        await Task.WhenAll(
            toCaller.AuthenticateAsServerAsync(
                new SslServerAuthenticationOptions { ServerCertificateContext = SharedSecret.NewCertificate(TimeProvider.System) }, _deadline.Token),
            toListener.AuthenticateAsClientAsync(new SslClientAuthenticationOptions { TargetHost = "" }, _deadline.Token));
        Task passing = toCaller.CopyToAsync(toListener, _deadline.Token);
        Task returning = toListener.CopyToAsync(toCaller, _deadline.Token);

        await Assert.ThrowsAsync<AuthenticationException>(() => accepting);
        await listener.DisposeAsync();
        await toCaller.DisposeAsync();
        await Assert.ThrowsAnyAsync<Exception>(() => calling);
        await Task.WhenAny(Task.WhenAll(passing, returning));
    }

    [Theory]
    [InlineData("", "\n")]
    [InlineData("\uFEFF", " \r\n")]
    public async Task What_a_file_adds_to_a_secret_does_not_count(string start, string end)
    {
        SharedSecret saved = new(start + TestFounders.Secret + end);

        Assert.True(await MeetAsync(saved, _secret));
        Assert.True(await MeetAsync(_secret, saved));
    }

    /// <remarks>Earlier versions know only the whole text.</remarks>
    [Fact]
    public async Task A_rejected_caller_tries_the_secret_as_it_was_saved_and_a_listener_accepts_that()
    {
        SharedSecret saved = new($"{TestFounders.Secret}\n");
        Assert.False(await MeetAsync(saved, new SharedSecret("another secret of some length")));

        Assert.True(await MeetAsync(saved, saved));
        Assert.False(await MeetAsync(saved, _secret));
        Assert.True(await MeetAsync(saved, _secret));
    }

    private async Task<bool> MeetAsync(SharedSecret calling, SharedSecret listening)
    {
        (Stream caller, Stream listener) = await ConnectAsync();
        await using (caller)
        await using (listener)
        {
            Exception? failure = await Record.ExceptionAsync(() => Task.WhenAll(
                calling.ProveAsCallerAsync(caller, caller, [], _deadline.Token), listening.ProveAsListenerAsync(listener, listener, [], _deadline.Token)));
            Assert.True(failure is null or AuthenticationException, $"{failure}");
            return failure is null;
        }
    }

    private static async Task<(Stream Caller, Stream Listener)> ConnectAsync()
    {
        using TcpListener listener = new(IPAddress.Loopback, 0);
        listener.Start();
        TcpClient caller = new();
        await caller.ConnectAsync((IPEndPoint)listener.LocalEndpoint);
        return (caller.GetStream(), new NetworkStream(await listener.AcceptSocketAsync(), ownsSocket: true));
    }
}
