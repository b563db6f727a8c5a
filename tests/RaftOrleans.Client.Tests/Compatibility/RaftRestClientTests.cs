using System.Net;
using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using RaftOrleans.Lab;
using RaftOrleans.Web;

#pragma warning disable CS0618 // The obsolete client is the subject.

namespace RaftOrleans.Client.Tests;

/// <summary>The obsolete client and its records against today's API, on a real server with a simulated world.</summary>
[Tier(Tier.Gate)]
public sealed class RaftRestClientTests : IAsyncLifetime, IDisposable
{
    private static readonly TimeSpan Within = TimeSpan.FromSeconds(30);

    private SimulatedLab _lab = null!;
    private WebApplication _host = null!;
    private ConnectionSettings _settings = null!;
    private RaftRestClient _client = null!;

    public async Task InitializeAsync()
    {
        _lab = SimulatedLab.Start();
        await _lab.CreateGroupAsync(new GroupSpecification { Name = "default", Nodes = 3 });
        Assert.True(await _lab.WaitUntilAsync(async () => (await _lab.Group("default").GetStatusAsync()).Leader.IsMember, Within));
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(static kestrel => kestrel.Listen(IPAddress.Loopback, 0));
        builder.Services.AddSingleton<ILab>(_lab).AddRaftApi();
        _host = builder.Build();
        _host.UseRaftApi();
        _host.MapRaftApi();
        await _host.StartAsync();
        _settings = new ConnectionSettings(new Uri(_host.Urls.Single()), Gateway: null, "default", Within, Token: null);
        _client = new RaftRestClient(_settings, TimeProvider.System);

        // After a write and a read of each node, all nodes know the leader.
        long? index = (await PostAsync<WriteView>("/api/set", new { key = "x", value = 42 })).Index;
        foreach (string node in (string[])["n1", "n2", "n3"])
        {
            await GetAsync<ReadView>($"/api/get/x?consistency=session&min_index={index}&node={node}");
        }
    }

    public async Task DisposeAsync()
    {
        await _host.DisposeAsync();
        await _lab.DisposeAsync();
    }

    public void Dispose() => _client.Dispose();

    [Fact]
    public async Task Writes_reads_and_calls_fill_their_records()
    {
        ReadView read = await GetAsync<ReadView>("api/get/x");
        WriteView refused = await PostAsync<WriteView>("api/cas", new { key = "x", expected = 1, value = 2 });
        await PostAsync<WriteView>("api/set", new { key = "nothing", value = (string?)null });
        CallView asked = await GetAsync<CallView>("api/ask?word=get&word=x");

        Assert.Equal(("x", true, 42), (read.Key, read.Found, read.Value?.GetInt32()));
        Assert.Equal((false, true), (refused.Success, refused.Index > 0));
        Assert.True(await GetAsync<ReadView>("api/get/nothing") is { Found: true, Value: null });
        Assert.Contains("42", asked.Result.GetRawText(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Status_members_and_logs_fill_their_records()
    {
        GroupView status = await GetAsync<GroupView>("/api/status");
        NodeDetail leader = await GetAsync<NodeDetail>($"/api/nodes/{status.Leader}/status");
        MembersView members = await GetAsync<MembersView>("/api/members");
        LogsView logs = await GetAsync<LogsView>("/api/logs?from=1&count=10");

        Assert.Equal(3, status.ClusterSize);
        Assert.True(status.Nodes.Single(node => node.NodeId == status.Leader) is { State: "leader", IsAlive: true, Term: > 0, LogLength: > 0 });
        Assert.Equal(("leader", status.Leader), (leader.State, leader.LeaderId));
        Assert.Equal(["n1", "n2", "n3"], members.Voters);
        Assert.Contains(logs.Of(status.Leader!), line => line.Committed == true && line.Command.GetRawText().Contains("42", StringComparison.Ordinal));
    }

    [Fact]
    public async Task The_host_accepts_the_request_records()
    {
        string follower = await FollowerAsync();
        ControlView changed = await PostAsync<ControlView>("/api/control/members", new MembersChange([], [follower], []));
        BenchView bench = await PostAsync<BenchView>("/api/groups/default/bench", new BenchRequest([1], 0.1, 16));

        Assert.True(changed.Success);
        Assert.Equal([follower], (await GetAsync<MembersView>("/api/members")).Learners);
        Assert.True(bench is { World: "simulated", Rows: [{ Callers: 1, Writes: > 0, P50Us: > 0 }] });
    }

    [Fact]
    public async Task Options_are_patched_and_sessions_deleted()
    {
        OptionsView options = await _client.PatchAsync<OptionsView>("/api/options", new Dictionary<string, string> { ["PreVote"] = "false" }, Within, default);
        SessionView session = await PostAsync<SessionView>("/api/sessions", new { timeout = "1h" });
        await _client.DeleteAsync($"/api/sessions/{session.Session}", Within, default);

        Assert.Equal("false", options.Options.Single(option => option.Name == "PreVote").Value);
        RequestException closed = await Assert.ThrowsAsync<RequestException>(
            () => PostAsync<SessionView>($"/api/sessions/{session.Session}/keep-alive", new { }));
        Assert.Equal(RequestFailure.SessionExpired, closed.Reason);
    }

    [Fact]
    public async Task The_world_is_stepped()
    {
        WorldView paused = await PostAsync<WorldView>("/api/world/pause", new { });
        PendingView pending = await GetAsync<PendingView>("/api/world/pending");
        StepView step = await PostAsync<StepView>("/api/world/step-message", new { });

        Assert.True(paused is { World: "simulated", VirtualTime: true, IsPaused: true });
        Assert.Contains(pending.Pending, row => row is { Kind: "timer", Group: "default" } && row.AtMs >= pending.NowMs);
        Assert.True(step.Events > paused.Events);
    }

    [Fact]
    public async Task A_followed_stream_brings_old_and_new_events()
    {
        using CancellationTokenSource limit = new(Within);
        List<EventView> past = await _client.EventsAsync("/api/events", 0, follow: false, limit.Token).ToListAsync(limit.Token);
        ValueTask<EventView> next = _client.EventsAsync("/api/events", past[^1].Number, follow: true, limit.Token)
            .FirstAsync(static happened => happened.Kind == "process", limit.Token);
        await PostAsync<ControlView>("/api/control/crash", new { node = "n2" });

        Assert.Equal(Enumerable.Range(1, past.Count), past.Select(static happened => (int)happened.Number));
        Assert.Equal("n2", (await next).Node);
    }

    [Fact]
    public async Task A_follower_names_the_leader_in_its_refusal()
    {
        string follower = await FollowerAsync();

        RequestException refusal = await Assert.ThrowsAsync<RequestException>(
            () => PostAsync<WriteView>($"/api/nodes/{follower}/set", new { key = "x", value = 1 }));

        Assert.Equal((RequestFailure.NotLeader, (await GetAsync<GroupView>("/api/status")).Leader), (refusal.Reason, refusal.Leader));
    }

    [Fact]
    public async Task A_gateway_in_the_settings_is_ignored()
    {
        using RaftRestClient client = new(_settings with { Gateway = "unused:1" }, TimeProvider.System);

        JsonElement status = await client.GetAsync<JsonElement>("api/status", Within, default);

        Assert.Equal(3, status.GetProperty("cluster_size").GetInt32());
    }

    private async Task<string> FollowerAsync() => (await GetAsync<GroupView>("/api/status")).Nodes.First(node => node.State == "follower").NodeId;

    private Task<T> GetAsync<T>(string path) => _client.GetAsync<T>(path, Within, default);

    private Task<T> PostAsync<T>(string path, object body) => _client.PostAsync<T>(path, body, Within, default);
}
