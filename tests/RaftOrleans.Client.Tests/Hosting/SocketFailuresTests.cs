using System.Net.Sockets;

namespace RaftOrleans.Client.Tests;

public sealed class SocketFailuresTests
{
    [Fact]
    public async Task A_connection_that_ends_while_it_opens_is_a_failed_request()
    {
        using HttpClient http = new(new SocketFailures(new Disconnected()));

        HttpRequestException failure = await Assert.ThrowsAsync<HttpRequestException>(() => http.GetAsync(new Uri("http://127.0.0.1")));

        Assert.Equal(HttpRequestError.ConnectionError, failure.HttpRequestError);
        Assert.IsType<SocketException>(failure.InnerException);
    }

    private sealed class Disconnected : HttpMessageHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
            throw new SocketException((int)SocketError.NotConnected);
    }
}
