using System.Net;
using System.Text.Json;

namespace RaftOrleans.Web.Tests;

/// <summary>HEAD is answered like GET, without the body (RFC 9110, section 9.3.2).</summary>
public sealed class HeadTests : ApiTest
{
    [Fact]
    [Tier(Tier.Gate)]
    public async Task HEAD_works_wherever_GET_does()
    {
        List<string> addresses = ["/docs", "/docs/docs.js", "/openapi/v1.json"];
        foreach (JsonProperty path in (await ApiDocument.GetAsync()).GetProperty("paths").EnumerateObject())
        {
            if (path.Value.TryGetProperty("get", out _))
            {
                addresses.Add(path.Name.Replace("{group}", "default", StringComparison.Ordinal).Replace("{node}", "n1", StringComparison.Ordinal)
                    .Replace("{key}", "k", StringComparison.Ordinal));
            }
        }

        Assert.True(addresses.Count > 30, $"only {addresses.Count} addresses were tried");
        foreach (string address in addresses)
        {
            using HttpRequestMessage head = new(HttpMethod.Head, address);
            HttpResponseMessage response = await Host.Client.SendAsync(head);
            using HttpResponseMessage get = await Host.Client.GetAsync(address, HttpCompletionOption.ResponseHeadersRead);
            Assert.True(response.StatusCode == get.StatusCode, $"HEAD {address}: {(int)response.StatusCode}, GET: {(int)get.StatusCode}");
            Assert.Equal(get.Content.Headers.ContentType, response.Content.Headers.ContentType);
            Assert.Empty(await response.Content.ReadAsByteArrayAsync());
        }
    }

    [Fact]
    public async Task HEAD_is_refused_where_there_is_no_GET()
    {
        using HttpRequestMessage head = new(HttpMethod.Head, "/api/set");

        Assert.Equal(HttpStatusCode.MethodNotAllowed, (await Host.Client.SendAsync(head)).StatusCode);
    }
}
