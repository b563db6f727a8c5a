using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Text.Json;
using RaftOrleans.Consensus;

namespace RaftOrleans.Web.Tests;

/// <summary>Any key or value within the limits is stored, and a larger one is refused.</summary>
public sealed class InputLimitTests : ApiTest
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_body_beyond_the_limit_gets_413_with_and_without_a_content_length(bool isChunked)
    {
        string body = $$"""{"key": "x", "value": "{{new string('a', 1 << 20)}}"}""";
        using HttpRequestMessage request = new(HttpMethod.Post, "/api/set") { Content = ApiHost.Json(body) };
        request.Headers.TransferEncodingChunked = isChunked;

        JsonElement problem = await ApiHost.ReadAsync(await Host.Client.SendAsync(request), HttpStatusCode.RequestEntityTooLarge);

        Assert.Equal("body", problem.GetProperty("field").GetString());
        Assert.Contains("larger than 1048576 bytes", problem.Detail(), StringComparison.Ordinal);
        Assert.Empty(Lab.Default.Calls);
    }

    [Fact]
    public async Task A_body_is_refused_as_soon_as_it_passes_the_limit()
    {
        using TcpClient client = new();
        await client.ConnectAsync(IPAddress.Loopback, Host.Client.BaseAddress!.Port);
        string head = "POST /api/set HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\nContent-Length: 6000000\r\n\r\n";

        await client.GetStream().WriteAsync(Encoding.ASCII.GetBytes(head + new string(' ', (1 << 20) + 1)));

        using StreamReader answer = new(client.GetStream());
        Assert.StartsWith("HTTP/1.1 413", await answer.ReadLineAsync(), StringComparison.Ordinal);
    }

    /// <summary>The server stops reading such a body before its end.</summary>
    [Fact]
    public async Task A_chunked_body_far_beyond_the_limit_gets_413()
    {
        using HttpRequestMessage request = new(HttpMethod.Post, "/api/set") { Content = ApiHost.Json(new string(' ', 8 << 20)) };
        request.Headers.TransferEncodingChunked = true;

        JsonElement problem = await ApiHost.ReadAsync(await Host.Client.SendAsync(request), HttpStatusCode.RequestEntityTooLarge);

        Assert.Equal("body", problem.GetProperty("field").GetString());
    }

    /// <summary>Many senders escape every letter beyond ASCII, which takes three times as many bytes.</summary>
    [Fact]
    [Tier(Tier.Gate)]
    public async Task The_limit_of_a_body_counts_letters_and_not_their_escapes()
    {
        string text = string.Concat(Enumerable.Repeat("\\u00e9", 250_000));
        string more = string.Concat(Enumerable.Repeat("\\u00e9", 300_000));

        await Host.SendAsync("/api/set", $$"""{"key": "x", "value": "{{text}}"}""");
        JsonElement value = await Host.SendAsync("/api/set", $$"""{"key": "x", "value": "{{more}}"}""", HttpStatusCode.RequestEntityTooLarge);

        Assert.Equal("value", value.GetProperty("field").GetString());
        Assert.Equal(250_000, (await Host.GetAsync("/api/get/x")).GetProperty("value").GetString()!.Length);
    }

    [Fact]
    public async Task A_key_may_hold_any_letter()
    {
        await Host.SendAsync("/api/set", """{"key": "100%\ud83d\ude00é", "value": "\ud83d\ude00"}""");

        HttpResponseMessage got = await Host.Client.GetAsync("/api/get/" + Uri.EscapeDataString("100%😀é"));
        Assert.Equal("""{"key":"100%😀é","value":"😀","found":true,"index":1}""", await got.Content.ReadAsStringAsync());
    }

    [Fact]
    public async Task A_key_or_value_beyond_its_limit_gets_413_that_names_it()
    {
        string longKey = new('k', KeyValueCommand.MaxKeyBytes + 1);
        string largeValue = new('v', KeyValueCommand.MaxValueBytes);

        JsonElement key = await Host.SendAsync(
            "/api/set", $$"""{"key": "{{longKey}}", "value": 1}""", HttpStatusCode.RequestEntityTooLarge);
        JsonElement got = await Host.GetAsync($"/api/get/{longKey}", HttpStatusCode.RequestEntityTooLarge);
        JsonElement value = await Host.SendAsync(
            "/api/set", $$"""{"key": "x", "value": "{{largeValue}}"}""", HttpStatusCode.RequestEntityTooLarge);

        Assert.Equal("key", key.GetProperty("field").GetString());
        Assert.Contains("1025 bytes; it must have 1 to 1024", got.Detail(), StringComparison.Ordinal);
        Assert.Equal("value", value.GetProperty("field").GetString());
        Assert.Empty(Lab.Default.Calls);
    }
}
