using RaftOrleans.Lab;

namespace RaftOrleans.SystemTests;

[Tier(Tier.Long)]
public sealed class GatewaySaveTests(SiloFixture silo) : IClassFixture<SiloFixture>, IDisposable
{
    private readonly string _file = Path.GetTempFileName();

    public void Dispose() => File.Delete(_file);

    [GatewayFact]
    public async Task The_commands_of_several_consoles_become_a_scenario_that_holds_in_both_worlds()
    {
        string group = await silo.NewGroupAsync();
        foreach (string line in (string[])["link all all --delay 1ms", "options set PreVote=false", "crash leader", "set x 42"])
        {
            (await silo.RaftAsync(group, line.Split(' '))).Succeeds();
        }

        (await silo.RaftAsync(group, "scenario", "save", _file, "--force")).Succeeds();

        Scenario scenario = ScenarioFile.Load(_file);
        Assert.Matches("(?s)electionTimeoutMin: 4s.*from: all, to: all, delay: 1ms.*preVote: false.*crash: leader.*is: 42", scenario.Text);
        Assert.True((await ScenarioRunner.RunAsync(silo.Lab, scenario)).Held);
    }
}
