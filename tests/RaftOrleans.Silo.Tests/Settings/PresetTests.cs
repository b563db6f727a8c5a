using RaftOrleans.Lab;

namespace RaftOrleans.Silo.Tests;

public sealed class PresetTests
{
    [Theory]
    [InlineData("orleans")]
    [InlineData("simulated")]
    public void The_preset_overrides_the_shipped_file(string world)
    {
        SiloSettings settings = Load($"--preset paper --world {world}");

        Assert.NotNull(settings.File);
        Assert.Equal((5, PaperPreset.Options(world == "simulated")), (settings.Groups[0].Nodes, settings.Groups[0].Options));
    }

    [Fact]
    public void The_command_line_overrides_the_preset()
    {
        SiloSettings settings = Load("--Groups:0:Nodes=3 --preset PAPER --Raft:PreVote=true");

        Assert.Equal((3, true, false), (settings.Groups[0].Nodes, settings.Raft.PreVote, settings.Raft.CheckQuorum));
    }

    [Fact]
    public void A_typo_gets_the_choices() =>
        Assert.Equal("--preset is 'papr'; it must be paper", Assert.Throws<SettingsException>(() => Load("--preset papr")).Message);

    [Theory]
    [InlineData("--Raft:ElectionTimeoutMax=1ms")]
    [InlineData("--Raft:ElectionTimeoutMin=1h")]
    [InlineData("--Raft:HeartbeatInterval=1h")]
    public void A_value_that_conflicts_with_the_preset_gets_the_blame(string own) => Assert.DoesNotContain(
        "--preset", Assert.Throws<SettingsException>(() => Load($"--preset paper {own}")).Message, StringComparison.Ordinal);

    private static SiloSettings Load(string line) => SiloProgram.Load(new SiloCommandLine().Read(line.Split(' '), TextWriter.Null)!);
}
