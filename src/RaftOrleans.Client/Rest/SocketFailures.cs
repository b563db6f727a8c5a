using System.Net.Sockets;

namespace RaftOrleans.Client;

/// <summary>Reports a connection that ends while it is being opened like any other failed request. .NET lets that one through.</summary>
internal sealed class SocketFailures(HttpMessageHandler inner) : DelegatingHandler(inner)
{
    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        try
        {
            return await base.SendAsync(request, cancellationToken);
        }
        catch (SocketException error)
        {
            throw new HttpRequestException(HttpRequestError.ConnectionError, error.Message, error);
        }
    }
}
