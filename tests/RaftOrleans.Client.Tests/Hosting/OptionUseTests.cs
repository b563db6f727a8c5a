namespace RaftOrleans.Client.Tests;

[Tier(Tier.Gate)]
public sealed class OptionUseTests
{
    [Fact]
    public async Task An_option_without_effect_gets_one_warning_and_the_command_runs()
    {
        await using SimulatedHost host = await SimulatedHost.StartAsync();
        await host.RaftAsync("set x 1");
        (string Line, string Warning)[] cases =
        [
            ("status --tls-ca missing.pem", "--tls-ca has no effect without --gateway"),
            ("--cluster-id a status --secret confidential", "--cluster-id, --secret have no effect without --gateway"),
            ("world --group missing", "--group has no effect"),
            ("groups --group missing --json", "--group has no effect"),
            ("groups --limit 1 machines", "--limit has no effect"),
            ($"figure list --server {host.Options.Url} --timeout banana", "--server, --timeout have no effect here, because the command has used no host"),
            ("fuzz --list-faults --runs 5", "--runs has no effect"),
            ("get x --max-age 1s", "--max-age has no effect without --consistency bounded"),
        ];

        foreach ((string line, string warning) in cases)
        {
            Raft run = (await Raft.RunAsync(host.Options, line.Split(' '))).EndsWith(0);
            string sentence = run.Error.Replace(".\n  cause: The ", ", because the ", StringComparison.Ordinal);
            Assert.StartsWith($"warning: {warning}", Assert.Single(sentence.TrimEnd().Split('\n')), StringComparison.Ordinal);
            Assert.DoesNotContain("confidential", run.Error, StringComparison.Ordinal);
            Assert.NotEmpty(run.Out);
        }
    }

    [Fact]
    public async Task Used_options_and_variables_and_the_defaults_of_the_shell_get_none()
    {
        await using SimulatedHost host = await SimulatedHost.StartAsync();
        RunOptions options = host.Options with { Variables = new Dictionary<string, string> { ["RAFT_TLS_CA"] = "missing.pem" } };
        string[] connection = ["--server", host.Options.Url!, "--group", "default", "--timeout", "30"];

        (await Raft.RunAsync(options, ["status", .. connection])).Succeeds();
        (await Raft.RunAsync(options, ["fire", "n1", .. connection])).Succeeds();
        (await Raft.RunAsync(options, "figure", "list")).Succeeds();
        Raft shell = await Raft.RunAsync(options with { IsTerminal = true, Keyboard = new ScriptedKeyboard().Type("figure list\nworld\n") }, connection);
        Assert.DoesNotContain("warning", shell.EndsWith(0).Error, StringComparison.Ordinal);
    }
}
