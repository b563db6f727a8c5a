using System.Net;
using System.Text.Json;

namespace RaftOrleans.Web.Tests;

/// <summary>A field or query parameter that a route does not know is refused before anything happens.</summary>
public sealed class UnknownNamesTests(SharedApi api) : SharedApiTest<SharedApi>(api)
{
    [Theory]
    [InlineData("/api/set", """{"group": "mine", "key": "k", "value": 1}""", "group", "the path names the group, as in /api/groups/NAME/status")]
    [InlineData("/api/groups/default/set", """{"group": "mine", "key": "k", "value": 1}""", "group", "; the path names the group")]
    [InlineData("/api/set", """{"key": "k", "value": 1, "session_id": 3}""", "session_id", "did you mean 'session'?")]
    [InlineData("/api/set", """{"key": "k", "value": 1, "timeout": 50}""", "timeout", "did you mean 'timeout_ms'?")]
    [InlineData("/api/set", """{"Key": "k", "value": 1}""", "Key", "did you mean 'key'?")]
    [InlineData("/api/delete", """{"key": "k", "value": 1}""", "value", "there is no field 'value' here")]
    [InlineData("/api/cas", """{"key": "k", "expect": 1, "value": 2}""", "expect", "did you mean 'expected'?")]
    [InlineData("/api/command", """{"command": {"operation": "SET", "key": "k", "vaule": 1}}""", "command.vaule", "did you mean 'command.value'?")]
    [InlineData("/api/command", """{"command": {"operation": "SET", "key": "k", "value": 1, "expected": 2}}""", "command.expected", "there is no field")]
    [InlineData("/api/command", """{"command": {"operation": "GET", "key": "k", "value": 1}}""", "command.value", "there is no field")]
    [InlineData("/api/nodes/n1/set", """{"key": "k", "value": 1, "node": "n2"}""", "node", "there is no field 'node' here")]
    [InlineData("/api/nodes/n1/vote", """{"term": 9, "candidate": "n2"}""", "candidate", "did you mean 'candidate_id'?")]
    [InlineData(
        "/api/nodes/n1/append_entries", """{"term": 9, "leader_id": "n2", "entries": [{"term": 1}, {"trem": 1}]}""", "entries[1].trem", "did you mean 'entries[1].term'?")]
    [InlineData("/api/control/crash", """{"nodee": "n1"}""", "nodee", "did you mean 'node'?")]
    [InlineData("/api/world/pause", """{"speed": 0}""", "speed", "none is expected")]
    [InlineData("/api/set", """{"\ud800": 1}""", "body", "an unpaired surrogate")]
    public async Task An_unknown_field_is_refused_with_the_nearest_known_one(string path, string body, string field, string detail)
    {
        JsonElement problem = await Host.SendAsync(path, body, HttpStatusCode.BadRequest);

        Assert.Equal(field, problem.GetProperty("field").GetString());
        Assert.Contains(detail, problem.Detail(), StringComparison.Ordinal);
        Assert.Empty(Lab.Default.Calls);
    }

    [Theory]
    [InlineData("/api/get/k?group=mine", "group", "the path names the group")]
    [InlineData("/api/get/k?consistancy=stale", "consistancy", "did you mean 'consistency'?")]
    [InlineData("/api/status?node=n1", "node", "there is no query parameter 'node' here")]
    [InlineData("/health?group=mine", "group", "the path names the group")]
    [InlineData("/api/logs?first=3", "first", "expected one of from, count, node")]
    public async Task An_unknown_query_parameter_is_refused_with_the_nearest_known_one(string path, string name, string detail)
    {
        JsonElement problem = await Host.GetAsync(path, HttpStatusCode.BadRequest);

        Assert.Equal(name, problem.GetProperty("field").GetString());
        Assert.Contains(detail, problem.Detail(), StringComparison.Ordinal);
        Assert.Empty(Lab.Default.Calls);
    }

    [Fact]
    [Tier(Tier.Gate)]
    public async Task Every_route_rejects_unknown_fields_and_parameters()
    {
        JsonElement paths = (await ApiDocument.GetAsync()).GetProperty("paths");
        int routes = 0;
        foreach (JsonProperty path in paths.EnumerateObject())
        {
            string address = path.Name.Replace("{group}", "default", StringComparison.Ordinal).Replace("{node}", "n1", StringComparison.Ordinal)
                .Replace("{key}", "k", StringComparison.Ordinal).Replace("{session}", "1", StringComparison.Ordinal);
            foreach (JsonProperty operation in path.Value.EnumerateObject())
            {
                HttpMethod method = new(operation.Name.ToUpperInvariant());
                await RefusesAsync(method, address + "?nonsense=1", body: null);
                await RefusesAsync(method, address, """{"nonsense": 1}""");
                routes++;
            }
        }

        Assert.True(routes > 100, $"only {routes} routes were tried");
        Assert.Empty(Lab.Default.Calls);
        Assert.Empty(Lab.Created);
    }

    private async Task RefusesAsync(HttpMethod method, string address, string? body)
    {
        using HttpRequestMessage request = new(method, address) { Content = body is null ? null : ApiHost.Json(body) };
        HttpResponseMessage response = await Host.Client.SendAsync(request);
        string answer = await response.Content.ReadAsStringAsync();
        Assert.True(
            response.StatusCode == HttpStatusCode.BadRequest && answer.Contains("nonsense", StringComparison.Ordinal),
            $"{method} {address} with {body ?? "no body"}: {(int)response.StatusCode} {answer}");
    }
}
