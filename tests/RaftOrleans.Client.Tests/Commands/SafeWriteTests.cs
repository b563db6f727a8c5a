using System.Text.Json;
using Microsoft.AspNetCore.Http;

namespace RaftOrleans.Client.Tests;

/// <summary>Writes that are sent again where their outcome is unknown, and are the same writes then.</summary>
[Tier(Tier.Gate)]
public sealed class SafeWriteTests
{
    private const string NoAnswer = "no answer in time: the command may have been applied";
    private const string TooEarly = "id 5-7 is earlier than those that the group remembers";

    [Theory]
    [InlineData("set x 1", "POST /api/set")]
    [InlineData("delete x", "POST /api/delete")]
    [InlineData("cas x 1 2", "POST /api/cas")]
    [InlineData("append x 1", "POST /api/append")]
    public async Task A_write_is_one_request_with_a_new_id(string command, string route)
    {
        await using StubServer server = await Canned.ServerAsync();

        Raft run = (await Raft.RunAsync(server, command.Split(' '))).Succeeds();

        Assert.Equal("ok, committed, index 13", run.Lines.Single());
        Assert.Equal([route], server.Requests.Select(request => $"{request.Method} {request.Path}"));
        (await Raft.RunAsync(server, command.Split(' '))).Succeeds();
        Assert.Equal(2, server.Requests.Select(IdOf).Distinct().Count());
    }

    [Fact]
    public async Task A_write_whose_id_is_refused_opens_a_session_and_closes_it()
    {
        await using StubServer server = await ServerThatRefusesIdsAsync();

        (await Raft.RunAsync(new RunOptions(server.Url), "set", "x", "1")).Succeeds();

        Assert.Equal(
            ["POST /api/set", "POST /api/sessions", "POST /api/set", "DELETE /api/sessions/17"],
            server.Requests.Select(request => $"{request.Method} {request.Path}"));
        Assert.Equal("70000ms", server.Only("POST /api/sessions")["timeout"].GetString());
        Assert.Equal((17, 1, 1), PlaceOf(server.Requests.Last(request => request.Path == "/api/set")));
    }

    [Fact]
    public async Task An_id_that_the_user_gives_is_never_replaced_by_a_session()
    {
        await using StubServer server = await ServerThatRefusesIdsAsync();

        (await Raft.RunAsync(server, "set", "x", "1", "--id", "5-7")).EndsWith(1).Says(TooEarly, "raft get");

        Assert.Equal("5-7", IdOf(Assert.Single(server.Requests)));
    }

    [Fact]
    public async Task An_unknown_outcome_is_asked_for_again_until_it_is_known()
    {
        await using StubServer server = await Canned.ServerAsync();
        int asked = 0;
        server.On("POST /api/append", _ => ++asked switch
        {
            1 => StubAnswer.Problem(504, NoAnswer, reason: "command_unknown"),
            2 => StubAnswer.Problem(503, "group 'default' had no leader in time", "\"leader\":null", reason: "no_leader_in_time"),
            _ => StubAnswer.Json(Canned.Written),
        });

        Raft run = (await Raft.RunAsync(server, "append", "x", "1")).Succeeds();

        Assert.Equal("ok, committed, index 13", run.Lines.Single());
        StubRequest[] writes = [.. server.Requests.Where(request => request.Path == "/api/append")];
        Assert.Equal(3, writes.Length);
        Assert.Single(writes.Select(IdOf).Distinct());
    }

    [Fact]
    public async Task A_connection_that_breaks_is_made_again_and_the_write_sent_again()
    {
        await using StubServer server = await Canned.ServerAsync();
        int asked = 0;
        server.OnRaw("POST /api/set", async context =>
        {
            if (++asked == 1)
            {
                context.Abort();
                return;
            }

            context.Response.ContentType = "application/json";
            await context.Response.WriteAsync(Canned.Written);
        });

        (await Raft.RunAsync(server, "set", "x", "1")).Succeeds();

        Assert.Equal(2, asked);
    }

    [Fact]
    public async Task After_an_unknown_outcome_the_id_to_retry_with_is_printed()
    {
        await using StubServer server = await Canned.ServerAsync();
        HandClock clock = new();
        server.On("POST /api/set", _ =>
        {
            clock.Pass(seconds: 30);
            return StubAnswer.Problem(504, NoAnswer, reason: "command_unknown");
        });

        (await Raft.RunAsync(new RunOptions(server.Url) { Time = clock }, "set", "x", "1", "--timeout", "60s")).EndsWith(1)
            .Says("may have been applied", $"send it again with --id {IdOf(server.Requests[0])} to have it applied exactly once");

        Assert.Equal(2, server.Requests.Count(request => request.Path == "/api/set"));
    }

    [Fact]
    public async Task A_read_without_a_leader_suggests_a_stale_one()
    {
        await using StubServer server = await Canned.ServerAsync();
        server.On("GET /api/get/x", _ => StubAnswer.Problem(
            503, "n3 knows no leader; use consistency=stale to read its own state", reason: "no_leader_for_read"));

        (await Raft.RunAsync(server, "get", "x", "--node", "n3")).EndsWith(3).Says("--consistency stale");
    }

    [Fact]
    public async Task An_id_that_is_refused_after_an_unknown_outcome_leaves_it_unknown()
    {
        await using StubServer server = await Canned.ServerAsync();
        int asked = 0;
        server.On("POST /api/set", _ => ++asked == 1
            ? StubAnswer.Problem(504, NoAnswer, reason: "command_unknown")
            : StubAnswer.Problem(410, TooEarly, reason: "id_expired"));

        (await Raft.RunAsync(server, "set", "x", "1")).EndsWith(1)
            .Says("may have been applied", "A retry failed too", TooEarly);

        Assert.DoesNotContain(server.Requests, request => request.Path == "/api/sessions");
    }

    [Fact]
    public async Task A_write_that_was_certainly_not_applied_fails_at_once()
    {
        await using StubServer server = await Canned.ServerAsync();
        server.On("POST /api/set", StubAnswer.Problem(
            503, "group 'default' had no leader in time", "\"leader\":null", reason: "no_leader_in_time"));

        (await Raft.RunAsync(server, "set", "x", "1")).EndsWith(3).Says("had no leader in time");

        server.Only("POST /api/set");
    }

    [Fact]
    public async Task After_an_unknown_outcome_the_session_stays_open_and_the_command_to_retry_is_printed()
    {
        HandClock clock = new();
        await using StubServer server = await ServerThatRefusesIdsAsync(() =>
        {
            clock.Pass(seconds: 30);
            return StubAnswer.Problem(504, NoAnswer, reason: "command_unknown");
        });

        (await Raft.RunAsync(new RunOptions(server.Url) { Time = clock }, "set", "x", "1", "--timeout", "60s")).EndsWith(1)
            .Says(
                "may have been applied",
                "send it again with --session 17 --sequence 1 --first-outstanding 1 "
                + "before any other write of this session, to have it applied exactly once");

        Assert.Equal([(17, 1, 1), (17, 1, 1)], server.Requests.Where(request => request.Path == "/api/set").Skip(1).Select(PlaceOf));
        Assert.DoesNotContain(server.Requests, request => request.Method == "DELETE");
    }

    [Fact]
    public async Task A_session_that_expires_after_an_unknown_outcome_leaves_it_unknown()
    {
        int asked = 0;
        await using StubServer server = await ServerThatRefusesIdsAsync(() => ++asked == 1
            ? StubAnswer.Problem(504, NoAnswer, reason: "command_unknown")
            : StubAnswer.Problem(410, "this request did not apply the command, because session 17 is not known; open a new session"));

        Raft run = await Raft.RunAsync(server, "set", "x", "1");

        run.EndsWith(1).Says("may have been applied", "A retry failed too", "session 17 is not known");
        Assert.DoesNotMatch("did not apply|a new session", run.Error);
        Assert.Single(server.Requests, request => request.Path == "/api/sessions");
    }

    [Fact]
    public async Task The_session_of_a_write_that_was_certainly_not_applied_is_closed()
    {
        await using StubServer server = await ServerThatRefusesIdsAsync(
            static () => StubAnswer.Problem(503, "group 'default' had no leader in time", "\"leader\":null", reason: "no_leader_in_time"));

        (await Raft.RunAsync(server, "set", "x", "1")).EndsWith(3).Says("had no leader in time");

        server.Only("DELETE /api/sessions/17");
    }

    [Fact]
    public async Task Without_a_session_nothing_was_written()
    {
        await using StubServer server = await ServerThatRefusesIdsAsync();
        server.On("POST /api/sessions", StubAnswer.Problem(
            504, "there was no answer in time, so perhaps no session was opened", reason: "change_unknown"));

        (await Raft.RunAsync(server, "set", "x", "1")).EndsWith(3)
            .Says("no session could be opened in time, so nothing was written");

        server.Only("POST /api/set");
    }

    [Fact]
    public async Task A_session_that_cannot_be_closed_does_no_harm()
    {
        await using StubServer server = await ServerThatRefusesIdsAsync();
        server.On("DELETE /api/sessions/17", StubAnswer.Problem(503, "group 'default' had no leader in time", reason: "no_leader_in_time"));

        (await Raft.RunAsync(server, "set", "x", "1")).Succeeds();
    }

    [Theory]
    [InlineData("set x 1 --no-session", "/api/set")]
    [InlineData("set x 1 --node n2", "/api/nodes/n2/set")]
    public async Task Without_a_session_and_through_one_node_it_is_sent_once_as_it_is(string command, string path)
    {
        await using StubServer server = await Canned.ServerAsync();
        server.On("POST /api/nodes/n2/set", StubAnswer.Json(Canned.Written));

        (await Raft.RunAsync(server, command.Split(' '))).Succeeds();

        StubRequest request = Assert.Single(server.Requests);
        Assert.Equal(path, request.Path);
        Assert.DoesNotMatch("session|\"id\"", request.Body);
    }

    [Fact]
    public async Task In_a_session_of_the_user_s_own_it_has_the_number_that_he_gives()
    {
        await using StubServer server = await Canned.ServerAsync();

        (await Raft.RunAsync(server, "set", "x", "1", "--session", "5", "--sequence", "3", "--first-outstanding", "2")).Succeeds();

        Assert.Equal((5, 3, 2), PlaceOf(Assert.Single(server.Requests)));
    }

    [Fact]
    public async Task An_unknown_session_is_reported_with_advice()
    {
        await using StubServer server = await Canned.ServerAsync();
        server.On("POST /api/set", StubAnswer.Problem(410, "session 5 is not known: it has expired, was closed, or never existed"));

        (await Raft.RunAsync(server, "set", "x", "1", "--session", "5", "--sequence", "3")).EndsWith(1)
            .Says("session 5 is not known", "raft session open");
    }

    [Fact]
    public async Task The_interactive_mode_keeps_one_session_and_closes_it_at_the_end()
    {
        await using StubServer server = await Canned.ServerAsync();

        await ShellAsync(server, "set x 1\nappend x 2\nuse big\nset x 3\nuse default\ndelete x\nexit\n");

        Assert.Equal(
            [
                "POST /api/sessions", "POST /api/set", "POST /api/append", "POST /api/groups/big/sessions", "POST /api/groups/big/set",
                "POST /api/delete", "DELETE /api/sessions/17", "DELETE /api/groups/big/sessions/17",
            ],
            server.Requests.Where(request => request.Method != "GET").Select(request => $"{request.Method} {request.Path}"));
        Assert.Equal((17, 2, 2), PlaceOf(server.Only("POST /api/append")));
        Assert.Equal((17, 3, 3), PlaceOf(server.Only("POST /api/delete")));
        Assert.Equal((17, 1, 1), PlaceOf(server.Only("POST /api/groups/big/set")));
    }

    [Fact]
    public async Task The_interactive_mode_says_when_another_session_takes_the_place_of_one_that_expired()
    {
        await using StubServer server = await Canned.ServerAsync();
        int asked = 0;
        int opened = 16;
        server.On("POST /api/sessions", _ => StubAnswer.Json($$"""{"session":{{++opened}}}""", 201));
        server.On("POST /api/set", _ => ++asked == 2
            ? StubAnswer.Problem(410, "session 17 is not known: it has expired")
            : StubAnswer.Json(Canned.Written));

        Raft run = await ShellAsync(server, "set x 1\nset x 2\n");

        Assert.Contains("session 17 had expired; session 18 takes its place", run.Error, StringComparison.Ordinal);
        Assert.Equal(
            [(17, 1, 1), (17, 2, 2), (18, 1, 1)], server.Requests.Where(request => request.Path == "/api/set").Select(PlaceOf));
    }

    /// <param name="inSession">Answers the writes without an id; by default they succeed.</param>
    private static async Task<StubServer> ServerThatRefusesIdsAsync(Func<StubAnswer>? inSession = null) => (await Canned.ServerAsync()).On(
        "POST /api/set",
        request => request.Body.Contains("\"id\"", StringComparison.Ordinal)
            ? StubAnswer.Problem(410, TooEarly, reason: "id_expired")
            : inSession?.Invoke() ?? StubAnswer.Json(Canned.Written));

    private static string IdOf(StubRequest request) => request["id"].GetString()!;

    private static (long Session, long Sequence, long FirstOutstanding) PlaceOf(StubRequest request)
    {
        JsonElement body = JsonElement.Parse(request.Body);
        return (body.GetProperty("session").GetInt64(), body.GetProperty("sequence").GetInt64(), body.GetProperty("first_outstanding").GetInt64());
    }

    private static Task<Raft> ShellAsync(StubServer server, string lines) => Raft.RunAsync(
        new RunOptions(server.Url) { IsTerminal = true, Keyboard = new ScriptedKeyboard().Type(lines) });
}
