using RaftOrleans.Lab;

namespace RaftOrleans.Client.Tests;

[Tier(Tier.Gate)]
public sealed class RepeatedCommandTests
{
    [Fact]
    public async Task A_write_that_its_session_repeats_gets_a_new_index_and_is_applied_once()
    {
        await using SimulatedHost host = await SimulatedHost.StartAsync();
        long session = await host.Lab.Group("default").OpenSessionAsync(TimeSpan.FromDays(1));
        string write = $"set x 1 --session {session} --sequence 1 --json";

        long first = (await host.RaftAsync(write)).Json.GetProperty("index").GetInt64();
        await host.RaftAsync("set x 2");
        long second = (await host.RaftAsync(write)).Json.GetProperty("index").GetInt64();

        Assert.True(second > first);
        Assert.Equal(["2"], (await host.RaftAsync("get x")).Lines);
    }

    [Fact]
    public async Task A_second_link_command_replaces_the_faults_of_the_first()
    {
        await using SimulatedHost host = await SimulatedHost.StartAsync();

        await host.RaftAsync("link n1 n2 --drop 0.25");
        await host.RaftAsync("link n1 n2 --duplicate 0.5");

        string faults = (await host.RaftAsync("status --json")).Json.GetProperty("faults").GetRawText();
        Assert.Matches("duplicate", faults);
        Assert.DoesNotMatch("drop", faults);
    }
}
