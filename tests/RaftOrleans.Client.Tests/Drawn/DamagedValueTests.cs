using RaftOrleans.Lab;

namespace RaftOrleans.Client.Tests;

/// <summary>No value in a file or on the command line crashes the console or the host.</summary>
[Tier(Tier.Gate)]
public sealed class DamagedValueTests
{
    [Fact]
    [Tier(Tier.Long)]
    public async Task Each_damaged_value_of_each_shipped_file_gives_a_run_or_an_error_with_its_line()
    {
        List<(int Refused, int Ran)> counts = [];
        foreach (string file in DamagedScenarios.Files)
        {
            foreach (int seed in LongTests.Seeds(1, 2, 20))
            {
                counts.Add(await DamagedScenarios.DamageEachAsync(file, seed, shareToRun: LongTests.Count(5, 100) / 100.0));
            }
        }

        Assert.All(counts, static file => Assert.NotEqual(0, file.Refused));
        Assert.InRange(counts.Sum(static file => file.Ran), 30, int.MaxValue);
    }

    [Fact]
    public async Task Each_setting_takes_each_damaged_value_or_refuses_it()
    {
        const string text = "{ workload: { clients: 1 }, steps: [campaign: n1, wait: 20ms, { crash: n1, for: 5ms }] }";
        Scenario file = ScenarioFile.Parse(text, "short.yaml");
        YamlMapField[] fields = [.. ScenarioOptions.Fields, .. ScenarioGrammar.Network.Fields, .. ScenarioGrammar.Workload.Fields];
        foreach (string setting in fields.SelectMany(static _ => Damages.All, static (field, value) => $"{field.Name}={value}"))
        {
            using CancellationTokenSource limit = new(TimeSpan.FromMilliseconds(300));
            Exception? failure = await Record.ExceptionAsync(() => Task.Run(() => ScenarioRunner.RunSimulated(
                ScenarioChanges.Apply(file, isOff: false, ScenarioChanges.Read(file, [setting])), cancellation: limit.Token)));

            Assert.True(failure is null or LabException or OperationCanceledException, $"{setting}: {failure}");
        }
    }

    [Theory]
    [InlineData("slow ? --ok; slow n2 --step ?; disk n2 --stall ?; disk n2 --latency ?; clock n2 --offset ?; clock n2 --drift ?")]
    [InlineData("link n1 ? --drop 0.1; link n1 n2 --drop ?; link n1 n2 --jitter ?; clog --random ?; partition ?; cut n1 n2 --messages ?")]
    [InlineData("set ? ?; log --from ?; events --after ?; session open --lifetime ?; session close ?; options set HeartbeatInterval=?")]
    public async Task Each_damaged_argument_is_taken_or_refused(string commands)
    {
        await using SimulatedHost host = await SimulatedHost.StartAsync();
        foreach ((string command, string value) in commands.Split("; ").SelectMany(static _ => Damages.All, ValueTuple.Create))
        {
            string[] words = [.. command.Split(' ').Select(word => word.Replace("?", value, StringComparison.Ordinal))];
            Raft run = await Raft.RunAsync(host.Options, words);

            InputReader.Explained(run.Error);
            Assert.True(run.ExitCode == 0 || run.Error.StartsWith("error:", StringComparison.Ordinal), $"{command} with {value}");
        }

        await host.RaftAsync("status");
    }
}
