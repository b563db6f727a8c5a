using System.Net;
using System.Text.Json;

namespace RaftOrleans.Client.Tests;

public sealed class RefusalReasonTests
{
    private const string Misleading = "Not the leader: no leader, so perhaps it may have been applied; use consistency=stale";

    [Theory]
    [InlineData(503, "other", RequestFailure.Unavailable, "node n2 of group 'leaderboard' has crashed; restart it first")]
    [InlineData(503, "of_a_later_release", RequestFailure.Unavailable, "node n2 of group 'leader' has crashed; restart it first")]
    [InlineData(503, "no_leader", RequestFailure.NoLeader, "no node of group 'a' matches 'leader' right now, because n1 has crashed")]
    [InlineData(503, "no_leader_in_time", RequestFailure.NoLeader, "no session was opened, because group 'a' had no leader in time")]
    [InlineData(503, "no_leader_for_read", RequestFailure.NoLeader, "n1 knows of no leader; use consistency=stale to read its own state")]
    [InlineData(400, "not_leader", RequestFailure.NotLeader, "Not the leader: n1 does not lead and knows no leader")]
    [InlineData(400, "other", RequestFailure.Invalid, "value is missing")]
    [InlineData(410, "id_expired", RequestFailure.SessionExpired, "id 1-2 is earlier than those that the group remembers")]
    [InlineData(504, "change_unknown", RequestFailure.Unknown, "there was no answer in time, so perhaps no session was opened")]
    [InlineData(504, "command_unknown", RequestFailure.Unknown, "the command got no answer in time, but it may have been applied")]
    internal void The_reason_decides_and_not_the_words(int status, string reason, RequestFailure expected, string detail)
    {
        RequestException[] refusals =
        [
            Refuse(status, new { detail, reason }),
            Refuse(status, new { detail = "nein", reason }),
            Refuse(status, new { detail = Misleading, reason }),
        ];

        Assert.All(refusals, refusal => Assert.Equal((expected, refusals[0].Advice), (refusal.Reason, refusal.Advice)));
    }

    [Fact]
    public async Task A_hint_of_the_host_may_begin_with_any_word()
    {
        await using StubServer server = await StubServer.StartAsync();
        server.On("GET /api/get/x", StubAnswer.Json(
            """{"detail":"n2 is down; try; revive it","reason":"other","what":"n2 is down; try","hint":"revive it"}""", 503));

        Assert.Equal("error: n2 is down; try.\n  hint: Revive it.\n", (await Raft.RunAsync(server, "get", "x")).EndsWith(1).Error);
    }

    private static RequestException Refuse(int status, object problem)
    {
        using HttpResponseMessage response = new((HttpStatusCode)status);
        return Refusals.Of("host", response, JsonSerializer.Serialize(problem), changes: true);
    }
}
