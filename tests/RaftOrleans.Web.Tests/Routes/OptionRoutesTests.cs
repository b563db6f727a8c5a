using System.Net;
using System.Text.Json;
using RaftOrleans.Consensus;

namespace RaftOrleans.Web.Tests;

public sealed class OptionRoutesTests : ApiTest
{
    [Fact]
    public async Task Every_option_is_shown_with_its_allowed_values()
    {
        JsonElement[] options = [.. (await Host.GetAsync("/api/options")).GetProperty("options").EnumerateArray()];

        Assert.Equal(GroupOptions.Names, options.Select(option => option.GetProperty("name").GetString()));
        JsonElement election = options.Single(option => option.GetProperty("name").GetString() == "ElectionTimeoutMin");
        Assert.Equal("150ms", election.GetProperty("value").GetString());
        Assert.Equal("1 ms to 1 h", election.GetProperty("allowed").GetString());
        Assert.Equal("any", election.GetProperty("change").GetString());
        Assert.Equal(JsonValueKind.Null, election.GetProperty("reason").ValueKind);
        JsonElement leases = options.Single(option => option.GetProperty("name").GetString() == "Leases");
        Assert.Equal("none", leases.GetProperty("change").GetString());
        Assert.Equal("leases depend on what voters have promised", leases.GetProperty("reason").GetString());
    }

    [Fact]
    public async Task Options_are_changed_and_answered_as_they_are_then()
    {
        JsonElement answer = await PatchAsync(
            """{"ElectionTimeoutMin": "300ms", "electiontimeoutmax": "600ms", "PreVote": false, "SnapshotEntries": 50, "LeaseDriftBound": 1.5}""");

        Assert.Equal(
            RaftOptions.Default with
            {
                ElectionTimeoutMin = TimeSpan.FromMilliseconds(300),
                ElectionTimeoutMax = TimeSpan.FromMilliseconds(600),
                PreVote = false,
                SnapshotEntries = 50,
                LeaseDriftBound = 1.5,
            },
            Lab.Default.Options);
        Assert.Equal(
            "600ms",
            answer.GetProperty("options").EnumerateArray()
                .Single(option => option.GetProperty("name").GetString() == "ElectionTimeoutMax").GetProperty("value").GetString());
    }

    [Theory]
    [InlineData(
        """{"ElectionTimeout": "1s"}""", "there is no option 'ElectionTimeout'; did you mean ElectionTimeoutM")]
    [InlineData("""{"ElectionTimeoutMin": 300}""", "ElectionTimeoutMin is '300'; it must be 1 ms to 1 h, written like 150ms or 2s")]
    [InlineData("""{"ElectionTimeoutMin": "400ms"}""", "ElectionTimeoutMax is 300 ms; it must be ElectionTimeoutMin (400 ms) to 1 h")]
    [InlineData(
        """{"HeartbeatInterval": "150ms"}""",
        "HeartbeatInterval is 150 ms; it must be at least 0.1 ms and less than ElectionTimeoutMin (150 ms)")]
    [InlineData("""{"PreVote": "maybe"}""", "PreVote is 'maybe'; it must be true or false")]
    [InlineData("""{"PreVote": null}""", "PreVote is null; it must be a string, a number, true or false")]
    [InlineData("""{"SnapshotEntries": -1}""", "SnapshotEntries is -1; it must be 0 or more")]
    [InlineData("""{"SnapshotEntries": 1.5}""", "SnapshotEntries is '1.5'; it must be 0 or more")]
    [InlineData("""{"MaxEntriesPerMessage": 5000000000}""", "MaxEntriesPerMessage is '5000000000'; it must be 1 to 100000")]
    [InlineData("""{"PreVote": true, "prevote": false}""", "prevote is given twice")]
    [InlineData("""{"LeaderStickiness": false}""",
        "LeaderStickiness cannot change while the node runs, because leases depend on what voters have promised")]
    [InlineData("""{"MaxCommandBytes": 10}""", "MaxCommandBytes cannot fall while the node runs, because larger commands may be in flight")]
    [InlineData("{}", "there is nothing to change")]
    public async Task A_change_that_cannot_be_is_refused_and_changes_nothing(string body, string detail)
    {
        using HttpResponseMessage response = await Host.Client.PatchAsync("/api/options", ApiHost.Json(body));

        JsonElement problem = await ApiHost.ReadAsync(response, HttpStatusCode.BadRequest);
        Assert.Contains(detail, problem.Detail(), StringComparison.Ordinal);
        Assert.Equal(RaftOptions.Default, Lab.Default.Options);
    }

    private async Task<JsonElement> PatchAsync(string body) =>
        await ApiHost.ReadAsync(await Host.Client.PatchAsync("/api/options", ApiHost.Json(body)), HttpStatusCode.OK);
}
