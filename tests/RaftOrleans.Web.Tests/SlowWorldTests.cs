using System.Net;
using System.Text.Json;

namespace RaftOrleans.Web.Tests;

/// <summary>Requests that reach the request timeout. It is short here, so no test of this class may need an answer in time.</summary>
[Tier(Tier.Gate)]
public sealed class SlowWorldTests : ApiTest
{
    [Fact]
    public async Task A_write_to_a_world_that_stands_still_ends_and_says_so()
    {
        Lab.FakeClock.Status = Lab.FakeClock.Status with { IsPaused = true };
        Lab.Default.OnPropose = async cancellation =>
        {
            await Task.Delay(Timeout.Infinite, cancellation);
            return default;
        };

        JsonElement problem = await Host.SendAsync("/api/set", """{"key": "x", "value": 1}""", HttpStatusCode.GatewayTimeout);

        Assert.Equal("command_unknown", problem.Reason());
        Assert.Matches("time is paused.*raft resume-world.*POST /api/world/resume", problem.Detail());
    }

    [Fact]
    [Tier(Tier.Gate)]
    public async Task A_read_of_a_world_that_crawls_ends_and_says_so()
    {
        Lab.FakeClock.Status = Lab.FakeClock.Status with { Speed = 0.01 };
        Lab.Default.OnRead = async cancellation =>
        {
            await Task.Delay(Timeout.Infinite, cancellation);
            return default;
        };

        JsonElement problem = await Host.GetAsync("/api/get/x", HttpStatusCode.GatewayTimeout);

        Assert.Equal("there was no answer within 1s, because the world's time runs at 0.01 of real time", problem.Detail());
    }

    private protected override void Configure(RaftApiOptions options) => options.RequestTimeout = TimeSpan.FromSeconds(1);
}
