using System.Net;
using System.Text.Json;
using RaftOrleans.Consensus;
using RaftOrleans.Lab;

namespace RaftOrleans.Web.Tests;

/// <summary>A client says how long the server may try, on every route.</summary>
[Tier(Tier.Gate)]
public sealed class TimeoutTests : ApiTest
{
    [Theory]
    [InlineData("/api/control/members", """{"removed": ["n2"]}""")]
    [InlineData("/api/control/transfer", """{"node": "n2"}""")]
    [InlineData("/api/control/force", """{"node": "n2", "state": "leader"}""")]
    public async Task The_lab_may_try_as_long_as_the_client_says(string path, string body)
    {
        Lab.Default.OnCampaign = node => Lab.Default.Change(node.Number, status => status with { Role = Role.Leader, Term = status.Term + 1 });

        await Host.SendAsync(path + "?timeout_ms=12000", body);

        // Forcing a leader takes up to four turns.
        Assert.Equal(path.EndsWith("force", StringComparison.Ordinal) ? 3 : 12, Lab.Default.Within?.TotalSeconds);
    }

    [Theory]
    [InlineData(NodeHealth.Crashed, "n1 crashed before it answered, so the command may have been applied")]
    [InlineData(NodeHealth.Running, "the command got no answer, and may have been applied")]
    public async Task A_write_that_ends_by_a_crash_is_not_told_as_a_timeout(NodeHealth health, string detail)
    {
        Lab.Default.OnPropose = _ =>
        {
            Lab.Default.Change(1, node => node with { Health = health });
            return Task.FromResult(ProposalAnswer.Unknown(NodeId.Of(1)));
        };

        JsonElement problem = await Host.SendAsync("/api/set", """{"key": "x", "value": 1}""", HttpStatusCode.GatewayTimeout);

        Assert.StartsWith(detail, problem.Detail(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_read_heeds_it_too()
    {
        await Host.GetAsync("/api/get/x?timeout_ms=1500.5");

        Assert.Equal(1500.5, Lab.Default.Within?.TotalMilliseconds);
    }

    [Fact]
    [Tier(Tier.Gate)]
    public async Task A_request_that_hangs_ends_soon_after_its_time()
    {
        Lab.Default.OnRead = async cancellation =>
        {
            await Task.Delay(Timeout.InfiniteTimeSpan, cancellation);
            return default;
        };

        JsonElement problem = await Host.GetAsync("/api/get/x?timeout_ms=50", HttpStatusCode.GatewayTimeout);

        Assert.StartsWith("there was no answer within 50ms", problem.Detail(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("0")]
    [InlineData("-1")]
    [InlineData("5s")]
    public async Task A_limit_that_is_none_is_refused(string limit)
    {
        JsonElement problem = await Host.GetAsync($"/api/status?timeout_ms={limit}", HttpStatusCode.BadRequest);

        Assert.Equal($"timeout_ms is '{limit}'; it must be a number above 0", problem.Detail());
    }
}
