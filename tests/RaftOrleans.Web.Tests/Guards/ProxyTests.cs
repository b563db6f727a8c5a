using System.Net;
using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Options;

namespace RaftOrleans.Web.Tests;

/// <summary>A proxy ends TLS and serves the server below a path; addresses in answers lead back through it.</summary>
[Tier(Tier.Gate)]
public sealed class ProxyTests : ApiTest
{
    [Theory]
    [InlineData("/api/status", null)]
    [InlineData("/raft/api/status", "/raft")]
    [InlineData("/api/status", "/raft/")]
    [InlineData("/a/b/api/status", "/a/b")]
    [InlineData("/lab/api/status", null)]
    [InlineData("/lab/api/status", "/")]
    [InlineData("/outer/api/status", "/outer, /inner")]
    public async Task It_may_cut_its_path_off_or_pass_it_on(string path, string? prefix) =>
        Assert.Equal(HttpStatusCode.OK, (await AskAsync(path, prefix)).StatusCode);

    [Theory]
    [Tier(Tier.Gate)]
    [InlineData(null, "http://127.0.0.1:{port}/lab")]
    [InlineData("/raft", "https://127.0.0.1:{port}/raft")]
    public async Task The_description_names_the_address_of_the_proxy(string? prefix, string address)
    {
        HttpResponseMessage response = await AskAsync("/openapi/v1.json", prefix, prefix is null ? null : "https");
        JsonElement server = Assert.Single((await ApiHost.ReadAsync(response, HttpStatusCode.OK)).GetProperty("servers").EnumerateArray());

        Assert.Equal(address.Replace("{port}", $"{Host.Client.BaseAddress!.Port}", StringComparison.Ordinal), server.GetProperty("url").GetString());
    }

    [Fact]
    public async Task The_place_of_a_new_group_is_below_the_path()
    {
        HttpResponseMessage created = await Host.PostAsync("/lab/api/groups", """{"name": "x"}""");

        Assert.Equal("/lab/api/groups/x", created.Headers.Location?.ToString());
    }

    [Theory]
    [InlineData("raft")]
    [InlineData("//evil.example")]
    [InlineData("/raft?x")]
    [InlineData("/a%00")]
    [InlineData("/\"><script>")]
    public async Task A_prefix_that_is_no_path_is_refused(string prefix)
    {
        JsonElement problem = await ApiHost.ReadAsync(await AskAsync("/api/status", prefix), HttpStatusCode.BadRequest);

        Assert.Equal("X-Forwarded-Prefix", problem.GetProperty("field").GetString());
    }

    [Theory]
    [InlineData("127.0.0.2", true)]
    [InlineData("::1", true)]
    [InlineData("192.0.2.7", true)]
    [InlineData("::ffff:192.0.2.7", true)]
    [InlineData("198.51.100.7", false)]
    public async Task Only_a_trusted_proxy_is_believed_and_none_about_the_host(string sender, bool isTrusted)
    {
        RaftApiOptions api = new() { TrustedProxies = [System.Net.IPNetwork.Parse("192.0.2.0/24")] };
        ProxyMiddleware forwarding = new(static _ => Task.CompletedTask, Options.Create(api));
        DefaultHttpContext context = new() { Connection = { RemoteIpAddress = IPAddress.Parse(sender) } };
        HttpRequest request = context.Request;
        (request.Scheme, request.Host) = ("http", new HostString("evil.example"));
        request.Headers["X-Forwarded-Proto"] = "https";
        request.Headers["X-Forwarded-Prefix"] = "/raft";
        request.Headers["X-Forwarded-Host"] = "localhost";

        await forwarding.InvokeAsync(context);

        Assert.Equal((isTrusted, isTrusted, "evil.example"), (request.IsHttps, request.PathBase == "/raft", request.Host.Value));
    }

    private protected override void Configure(RaftApiOptions options) => options.BasePath = "/lab";

    private async Task<HttpResponseMessage> AskAsync(string path, string? prefix, string? scheme = null)
    {
        using HttpRequestMessage request = new(HttpMethod.Get, path);
        if (prefix is not null)
        {
            request.Headers.TryAddWithoutValidation("X-Forwarded-Prefix", prefix);
        }

        if (scheme is not null)
        {
            request.Headers.TryAddWithoutValidation("X-Forwarded-Proto", scheme);
        }

        return await Host.Client.SendAsync(request);
    }
}
