using System.Net;
using System.Text.Json;
using RaftOrleans.Lab;

namespace RaftOrleans.Web.Tests;

/// <summary>The API of a group whose nodes are 1, 2 and 3, beside a group of n1, n2 and n3.</summary>
[Tier(Tier.Gate)]
public sealed class NumberedNodesTests : IAsyncLifetime
{
    private SimulatedLab _lab = null!;
    private ApiHost _host = null!;

    public async Task InitializeAsync()
    {
        _lab = SimulatedLab.Start(new SimulatedLabOptions { Seed = 1 });
        _host = await ApiHost.StartAsync(_lab);
        JsonElement created = await _host.SendAsync("/api/groups", """{"name": "default", "numbered_nodes": true}""", HttpStatusCode.Created);
        Assert.Equal(1, created.GetProperty("nodes")[0].GetProperty("node_id").GetInt32());
        await _host.SendAsync("/api/set", """{"key": "x", "value": 1}""");
        await _host.SendAsync("/api/control/force", """{"node": 1, "state": "leader"}""");
    }

    public async Task DisposeAsync()
    {
        await _host.DisposeAsync();
        await _lab.DisposeAsync();
    }

    [Fact]
    public async Task Answers_give_nodes_as_numbers_and_keep_the_text_of_users()
    {
        JsonElement set = await _host.SendAsync("/api/nodes/1/set", """{"key": "n2", "value": "n3"}""");
        JsonElement node = await _host.GetAsync("/api/nodes/1/status");
        JsonElement logs = (await _host.GetAsync("/api/logs")).GetProperty("logs");

        Assert.Equal(1, set.GetProperty("leader_id").GetInt32());
        Assert.Equal((1, 1), (node.GetProperty("node_id").GetInt32(), node.GetProperty("leader_id").GetInt32()));
        Assert.Equal("n3", node.GetProperty("state_machine").GetProperty("n2").GetString());
        Assert.Equal(["node_1", "node_2", "node_3"], logs.EnumerateObject().Select(static log => log.Name));
        Assert.Equal("SET n2 \"n3\"", logs.GetProperty("node_1").EnumerateArray().Last().GetProperty("command").GetString());
    }

    [Fact]
    public async Task No_answer_has_a_name_with_n()
    {
        List<(string Path, string Body)> posts =
        [
            ("/api/nodes/2/set", """{"key": "x", "value": 1}"""),
            ("/api/command", """{"command": {"operation": "SET", "key": "x", "value": 2}}"""),
            ("/api/call", """{"words": ["set", "x", 3]}"""),
            ("/api/nodes/2/vote", """{"term": 1, "candidate_id": 3, "forced": true}"""),
            ("/api/nodes/2/append_entries", """{"term": 1, "leader_id": 3}"""),
            ("/api/control/add-node", "{}"),
            ("/api/control/members", """{"learners": [4]}"""),
            ("/api/control/crash", """{"node": 9}"""),
            ("/api/control/partition", """{"sides": [[1, 2], [3]]}"""),
            ("/api/control/restart", """{"node": 3}"""),
            ("/api/world/step-node", """{"node": 1}"""),
        ];
        string[] gets =
        [
            "/api/status", "/api/groups", "/api/groups/default", "/health", "/api/members", "/api/network", "/api/logs", "/api/nodes/2/health",
            "/api/nodes/2/status", "/api/events?follow=false", "/api/world/pending",
        ];

        foreach ((string path, string body) in posts)
        {
            await AssertNumberedAsync(await _host.PostAsync(path, body));
        }

        foreach (string path in gets)
        {
            await AssertNumberedAsync((await _host.Client.GetAsync(path)).EnsureSuccessStatusCode());
        }

        static async Task AssertNumberedAsync(HttpResponseMessage response) =>
            Assert.DoesNotMatch("(?<![a-zA-Z])n[1-9]|\"[1-4]\"", await response.Content.ReadAsStringAsync());
    }

    [Fact]
    public async Task A_replaced_node_keeps_its_number_and_the_membership_shows_its_incarnation()
    {
        JsonElement replaced = await _host.SendAsync("/api/control/replace", """{"node": 3}""");

        Assert.Equal("node 3.1 has caught up and takes the place of node 3", replaced.GetProperty("message").GetString());
        Assert.Equal(3, (await _host.GetAsync("/api/nodes/3/status")).GetProperty("node_id").GetInt32());
        Assert.Equal("[1,2,3.1]", (await _host.GetAsync("/api/members")).GetProperty("voters").GetRawText());
        Assert.Equal("[3.1]", (await _host.SendAsync("/api/control/members", """{"removed": [3]}""")).GetProperty("nodes").GetRawText());
    }

    [Fact]
    public async Task Other_groups_keep_their_names_and_their_stored_form()
    {
        JsonElement other = await _host.SendAsync("/api/groups", """{"name": "other"}""", HttpStatusCode.Created);

        Assert.Equal("n1", other.GetProperty("nodes")[0].GetProperty("node_id").GetString());
        Assert.DoesNotContain("Numbered", JsonSerializer.Serialize(new GroupSpecification { Name = "other" }), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("n2 votes for n1", "node 2 votes for node 1")]
    [InlineData("candidate n12 and n3.1 conflict with the leader's n2.", "candidate 12 and node 3.1 conflict with the leader's node 2.")]
    [InlineData("group 'n1' has no node n9", "group 'n1' has no node 9")]
    public void Sentences_say_that_a_number_is_a_node(string named, string numbered) => Assert.Equal(numbered, NumberedNodes.InSentence(named));
}
