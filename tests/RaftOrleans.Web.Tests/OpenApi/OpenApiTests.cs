using System.Net;
using System.Text.Json;

namespace RaftOrleans.Web.Tests;

[Tier(Tier.Gate)]
public sealed class OpenApiTests : ApiTest
{
    private static readonly string[] GroupRoutes =
    [
        "get status", "get logs", "get network", "post command", "post set", "post delete", "post cas", "post append", "get get/{key}",
        "get get", "get nodes/{node}/get", "post call", "get ask", "post nodes/{node}/call", "get nodes/{node}/ask",
        "get state_machine", "get events", "post bench",
        "post sessions", "post sessions/{session}/keep-alive", "delete sessions/{session}", "get options", "patch options",
        "post control/crash", "post control/restart", "post control/pause", "post control/resume", "post control/partition",
        "post control/isolate", "post control/cut", "post control/mend", "post control/link", "post control/heal", "post control/disk", "post control/clock", "post control/force",
        "post control/clog", "post control/release", "post control/slow",
        "get nodes/{node}/health", "get nodes/{node}/status", "post nodes/{node}/set", "post nodes/{node}/delete",
        "post nodes/{node}/cas", "post nodes/{node}/append", "get nodes/{node}/get/{key}",
        "get nodes/{node}/state_machine", "post nodes/{node}/vote", "post nodes/{node}/append_entries",
    ];

    [Fact]
    public async Task Every_route_is_described_in_the_flat_form_and_under_groups()
    {
        JsonElement paths = (await ApiDocument.GetAsync()).GetProperty("paths");

        string[] expected =
        [
            "get /health", "get /health/live", "get /health/ready", "get /api/groups", "post /api/groups", "get /api/groups/{group}",
            "delete /api/groups/{group}", "get /api/state_machines", "get /api/silos", "get /api/world", "post /api/world/pause", "post /api/world/resume", "post /api/world/step",
            "post /api/world/speed", "get /api/world/pending", "get /api/world/recording", "post /api/world/deliver", "post /api/world/drop",
            "post /api/world/hold", "post /api/world/duplicate", "post /api/world/fire", "post /api/world/step-message", "post /api/world/step-node", "post /api/world/seek", "post /api/world/rewind",
            "get /api/cluster", "post /api/cluster/maintenance", "post /api/silos/drain", "post /api/silos/remove", "post /api/silos/resume", "post /api/cluster/upgrade/finish",
            .. GroupRoutes.Select(route => route.Replace(" ", " /api/", StringComparison.Ordinal)),
            .. GroupRoutes.Select(route => route.Replace(" ", " /api/groups/{group}/", StringComparison.Ordinal)),
        ];
        string[] described =
        [
            .. paths.EnumerateObject()
                .SelectMany(path => path.Value.EnumerateObject().Select(operation => $"{operation.Name} {path.Name}")),
        ];
        Assert.Empty(expected.Except(described));
        Assert.DoesNotContain(described, route => route.Contains("/api/nodes/{node}/api/", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Every_operation_says_what_it_does_takes_and_answers()
    {
        JsonElement paths = (await ApiDocument.GetAsync()).GetProperty("paths");

        HashSet<string> ids = [];
        HashSet<string> summaries = [];
        foreach (JsonProperty path in paths.EnumerateObject())
        {
            foreach (JsonProperty operation in path.Value.EnumerateObject())
            {
                string name = $"{operation.Name} {path.Name}";
                Assert.True(operation.Value.TryGetProperty("summary", out JsonElement summary), $"{name} has no summary");
                summaries.Add(summary.GetString()!);
                Assert.True(ids.Add(operation.Value.GetProperty("operationId").GetString()!), $"{name} has the id of another operation");
                JsonElement responses = operation.Value.GetProperty("responses");
                Assert.True(responses.EnumerateObject().Any(response => response.Name[0] == '2'), $"{name} never succeeds");
                Assert.True(operation.Name is not ("post" or "patch") || responses.TryGetProperty("400", out _), $"{name} takes any body");
                string[] parameters = operation.Value.TryGetProperty("parameters", out JsonElement all)
                    ?
                    [
                        .. all.EnumerateArray()
                            .Where(parameter => parameter.GetProperty("in").GetString() == "path")
                            .Select(parameter => parameter.GetProperty("name").GetString()!),
                    ]
                    : [];
                Assert.Equal(path.Name.Split('/').Where(part => part.StartsWith('{')).Select(part => part.Trim('{', '}')), parameters);
            }
        }

        Assert.Contains("Cuts all links between nodes of different sides, or those that a shape cuts", summaries);
        Assert.True(summaries.Count > ids.Count / 3, $"{ids.Count} operations have only {summaries.Count} summaries");
    }

    [Fact]
    public async Task Bodies_and_answers_are_described_with_the_names_they_have()
    {
        JsonElement schemas = (await ApiDocument.GetAsync()).GetProperty("components").GetProperty("schemas");

        Assert.Equal(
            ["from", "to", "drop", "duplicate", "reorder", "delay_ms", "jitter_ms", "distribution", "one_way", "messages"],
            Properties("LinkRequest"));
        Assert.Equal(["node", "stall", "stall_ms", "latency_ms", "fail", "full", "lie", "corrupt", "unsynced"], Properties("DiskRequest"));
        Assert.Equal(["node", "offset_ms", "drift"], Properties("ClockRequest"));
        Assert.Contains("last_seen_ms", Properties("NodeRow"));

        string[] Properties(string schema) =>
            [.. schemas.GetProperty(schema).GetProperty("properties").EnumerateObject().Select(property => property.Name)];
    }

    [Theory]
    [InlineData("SetRequest", "value")]
    [InlineData("ValueAnswer", "value")]
    [InlineData("CallAnswer", "result")]
    [InlineData("NodeRow", "node_id")]
    [InlineData("GroupRow", "leader")]
    public async Task A_field_with_several_JSON_types_is_described_inline_as_null_or_anything_else(string schema, string field)
    {
        JsonElement schemas = (await ApiDocument.GetAsync()).GetProperty("components").GetProperty("schemas");

        JsonElement described = schemas.GetProperty(schema).GetProperty("properties").GetProperty(field);

        Assert.Equal("""[{"type":"null"},{"not":{"type":"null"}}]""", JsonSerializer.Serialize(described.GetProperty("oneOf")));
        Assert.False(described.TryGetProperty("type", out _));
    }

    [Fact]
    public async Task All_routes_but_the_probes_ask_for_the_bearer_token()
    {
        JsonElement document = await ApiDocument.GetAsync();

        string name = Assert.Single(document.GetProperty("security")[0].EnumerateObject()).Name;
        Assert.Equal(
            "bearer",
            document.GetProperty("components").GetProperty("securitySchemes").GetProperty(name).GetProperty("scheme").GetString());
        Assert.Equal(
            ["/health/live", "/health/ready"],
            document.GetProperty("paths").EnumerateObject()
                .Where(static path => path.Value.EnumerateObject().Any(static route => route.Value.TryGetProperty("security", out _)))
                .Select(static path => path.Name).Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task All_routes_but_the_probes_declare_the_answer_to_a_wrong_token() => Assert.All(
        (await ApiDocument.GetAsync()).GetProperty("paths").EnumerateObject().SelectMany(static path => path.Value.EnumerateObject()),
        static route => Assert.NotEqual(
            route.Value.TryGetProperty("security", out _), route.Value.GetProperty("responses").TryGetProperty("401", out _)));

    [Fact]
    public async Task Every_route_describes_the_failures_that_it_does_not_list_as_problem_details() => Assert.All(
        (await ApiDocument.GetAsync()).GetProperty("paths").EnumerateObject().SelectMany(static path => path.Value.EnumerateObject()),
        static route => Assert.Equal(
            "#/components/schemas/ProblemDetails",
            route.Value.GetProperty("responses").GetProperty("default").GetProperty("content").GetProperty("application/problem+json")
                .GetProperty("schema").GetProperty("$ref").GetString()));

    [Fact]
    public async Task A_route_of_the_application_keeps_its_own_answers()
    {
        await using ApiHost host = await ApiHost.StartAsync(Lab, ownRoute: "/hello");

        JsonElement route = JsonElement.Parse(await host.Client.GetStringAsync("/openapi/v1.json"))
            .GetProperty("paths").GetProperty("/hello").GetProperty("get");

        Assert.Equal("200", Assert.Single(route.GetProperty("responses").EnumerateObject()).Name);
    }

    [Fact]
    public async Task Every_route_that_takes_a_session_may_say_that_it_is_gone()
    {
        JsonElement document = await ApiDocument.GetAsync();
        JsonElement schemas = document.GetProperty("components").GetProperty("schemas");

        List<string> takers = [];
        foreach (JsonProperty path in document.GetProperty("paths").EnumerateObject())
        {
            foreach (JsonProperty operation in path.Value.EnumerateObject())
            {
                if (!path.Name.Contains("{session}", StringComparison.Ordinal) && !HasSession(operation.Value))
                {
                    continue;
                }

                takers.Add($"{operation.Name} {path.Name}");
                Assert.True(operation.Value.GetProperty("responses").TryGetProperty("410", out _), $"{takers[^1]} does not declare 410");
            }
        }

        string[] expected =
        [
            "post command", "post set", "post delete", "post cas", "post append", "post call", "post nodes/{node}/set",
            "post nodes/{node}/delete", "post nodes/{node}/cas", "post nodes/{node}/append", "post nodes/{node}/call",
            "post sessions/{session}/keep-alive", "delete sessions/{session}",
        ];
        Assert.Empty(expected.Select(route => route.Replace(" ", " /api/", StringComparison.Ordinal)).Except(takers));

        bool HasSession(JsonElement operation) =>
            operation.TryGetProperty("requestBody", out JsonElement body)
            && body.GetProperty("content").GetProperty("application/json").GetProperty("schema").TryGetProperty("$ref", out JsonElement name)
            && schemas.GetProperty(name.GetString()!.Split('/')[^1]).TryGetProperty("properties", out JsonElement properties)
            && properties.TryGetProperty("session", out _);
    }

    [Fact]
    public async Task The_page_shows_the_document_and_needs_no_other_host()
    {
        HttpResponseMessage docs = await Host.Client.GetAsync("/docs");
        string page = await docs.Content.ReadAsStringAsync();
        string script = await Host.Client.GetStringAsync("/docs/docs.js");

        Assert.Equal("text/html", docs.Content.Headers.ContentType?.MediaType);
        Assert.Contains("default-src 'none'", Assert.Single(docs.Headers.GetValues("Content-Security-Policy")), StringComparison.Ordinal);
        Assert.Contains("src=\"docs.js\"", page, StringComparison.Ordinal);
        Assert.Contains("/openapi/v1.json", script, StringComparison.Ordinal);
        Assert.DoesNotContain("://", page + script, StringComparison.Ordinal);
        Assert.DoesNotContain("innerHTML", script, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Another_document_does_not_exist() =>
        Assert.Equal(HttpStatusCode.NotFound, (await Host.Client.GetAsync("/openapi/v2.json")).StatusCode);
}
