namespace RaftOrleans.Client.Tests;

public sealed class MistypedOptionTests
{
    [Theory]
    [InlineData("set x --jsno", "warning: There is no option '--jsno', so it counts as the value.")]
    [InlineData("set -f x", "warning: There is no option '-f', so it counts as the key.")]
    [InlineData("set x -- --jsno", "")]
    [InlineData("set x -5", "")]
    [InlineData("set x 1 --json", "")]
    public async Task An_unknown_option_that_passes_for_an_argument_gets_a_warning(string command, string warning)
    {
        await using SimulatedHost host = await SimulatedHost.StartAsync();

        Raft set = await Raft.RunAsync(host.Options, command.Split(' '));

        Assert.Equal((0, warning), (set.ExitCode, set.Error.Split(Environment.NewLine)[0]));
    }
}
