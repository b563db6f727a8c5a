using System.Net;
using System.Text.Json;
using RaftOrleans.Consensus;
using RaftOrleans.Lab;

namespace RaftOrleans.Web.Tests;

/// <summary>The HTTP answers to failures of the lab.</summary>
public sealed class FailureTests : ApiTest
{
    private static readonly NodeId N2 = NodeId.Of(2);

    [Theory]
    [InlineData(LabFailure.Invalid, HttpStatusCode.BadRequest)]
    [InlineData(LabFailure.NotFound, HttpStatusCode.NotFound)]
    [InlineData(LabFailure.Conflict, HttpStatusCode.Conflict)]
    [InlineData(LabFailure.Unsupported, HttpStatusCode.NotImplemented)]
    [InlineData(LabFailure.Unavailable, HttpStatusCode.ServiceUnavailable)]
    [InlineData(LabFailure.TimedOut, HttpStatusCode.GatewayTimeout)]
    public async Task Every_failure_of_the_lab_has_its_status_and_keeps_its_words(LabFailure reason, HttpStatusCode status)
    {
        Lab.Default.Failure = new LabException(reason, "the words of the lab");

        HttpResponseMessage response = await Host.Client.GetAsync("/api/status");
        JsonElement problem = await ApiHost.ReadAsync(response, status);

        Assert.Equal("the words of the lab", problem.Detail());
        Assert.Equal(reason == LabFailure.Unavailable, response.Headers.RetryAfter is not null);
    }

    [Fact]
    public async Task An_unexpected_exception_tells_no_secrets()
    {
        Lab.Default.Failure = new InvalidOperationException("password=hunter2");

        JsonElement problem = await Host.GetAsync("/api/status", HttpStatusCode.InternalServerError);

        Assert.DoesNotContain("hunter2", problem.GetRawText(), StringComparison.Ordinal);
        Assert.Contains("its log has the details", problem.Detail(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(ProposalOutcome.NotLeader, HttpStatusCode.ServiceUnavailable, "no_leader_in_time")]
    [InlineData(ProposalOutcome.Busy, HttpStatusCode.ServiceUnavailable, "busy")]
    [InlineData(ProposalOutcome.Dropped, HttpStatusCode.ServiceUnavailable, "dropped")]
    [InlineData(ProposalOutcome.Unknown, HttpStatusCode.GatewayTimeout, "command_unknown")]
    public async Task A_proposal_that_was_not_applied_is_never_a_success(ProposalOutcome outcome, HttpStatusCode status, string reason)
    {
        Lab.Default.OnPropose = _ => Task.FromResult(new ProposalAnswer(outcome, 0, default, N2));

        (string Path, string Body)[] writes =
        [
            ("/api/set", """{"key": "x", "value": 1}"""),
            ("/api/command", """{"command": {"operation": "DELETE", "key": "x"}}"""),
        ];
        foreach ((string path, string body) in writes)
        {
            HttpResponseMessage response = await Host.PostAsync(path, body);
            JsonElement problem = await ApiHost.ReadAsync(response, status);

            Assert.Equal(reason, problem.Reason());
            Assert.Equal(new ProposalAnswer(outcome, 0, default, N2).Describe("default"), problem.Detail());
            Assert.Equal("n2", problem.GetProperty("leader").GetString());
            Assert.Equal(status == HttpStatusCode.ServiceUnavailable, response.Headers.RetryAfter is not null);
        }
    }

    [Theory]
    [InlineData(ReadOutcome.NotLeader, "no_leader_for_read_in_time")]
    [InlineData(ReadOutcome.TimedOut, "read_timed_out")]
    public async Task A_read_that_was_not_answered_can_be_tried_again(ReadOutcome outcome, string reason)
    {
        Lab.Default.OnRead = _ => Task.FromResult(new ReadAnswer(outcome, 0, default, NodeId.None));

        HttpResponseMessage response = await Host.Client.GetAsync("/api/get/x");
        JsonElement problem = await ApiHost.ReadAsync(response, HttpStatusCode.ServiceUnavailable);

        Assert.NotNull(response.Headers.RetryAfter);
        Assert.Equal(reason, problem.Reason());
        Assert.Equal(JsonValueKind.Null, problem.GetProperty("leader").ValueKind);
    }

    [Fact]
    public async Task A_client_that_goes_away_ends_its_proposals_wait()
    {
        TaskCompletionSource asked = new(TaskCreationOptions.RunContinuationsAsynchronously);
        TaskCompletionSource ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
        Lab.Default.OnPropose = async cancellation =>
        {
            await using CancellationTokenRegistration registration = cancellation.Register(ended.SetResult);
            asked.SetResult();
            await Task.Delay(Timeout.Infinite, cancellation);
            return default;
        };
        using CancellationTokenSource gone = new();
        Task<HttpResponseMessage> request = Host.Client.PostAsync("/api/set", ApiHost.Json("""{"key": "x", "value": 1}"""), gone.Token);
        await asked.Task.Within("the proposal");

        await gone.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => request);
        await ended.Task.Within("the end of the proposal's wait");
    }

    [Fact]
    public async Task A_stop_ends_waiting_requests_with_the_known_outcome()
    {
        TaskCompletionSource asked = new(TaskCreationOptions.RunContinuationsAsynchronously);
        Lab.Default.OnPropose = async cancellation =>
        {
            asked.SetResult();
            await Task.Delay(Timeout.Infinite, cancellation);
            return default;
        };
        Task<JsonElement> request = Host.SendAsync("/api/set", """{"key": "x", "value": 1}""", HttpStatusCode.GatewayTimeout);
        await asked.Task.Within("the proposal");

        Host.Lifetime.StopApplication();

        JsonElement problem = await request;
        Assert.Equal("command_unknown", problem.Reason());
        Assert.Contains("the server is stopping", problem.Detail(), StringComparison.Ordinal);
    }
}
