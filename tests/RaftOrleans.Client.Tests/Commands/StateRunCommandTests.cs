using RaftOrleans.Simulation;

namespace RaftOrleans.Client.Tests;

public sealed record Deposit(int Amount) : ICommand<int>;

/// <summary>An account with a bug: it loses a deposit of 7.</summary>
public sealed class Account : IApply<Deposit, int>
{
    public int Balance { get; set; }

    public int Deposits { get; set; }

    public int Apply(Deposit command, long index)
    {
        Deposits += command.Amount;
        return Balance += command.Amount == 7 ? 0 : command.Amount;
    }
}

/// <summary>The console shows a failing run of a class that it does not have.</summary>
[Tier(Tier.Gate)]
public sealed class StateRunCommandTests : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("raft-runs").FullName;
    private readonly string _file;

    public StateRunCommandTests() => _file = Assert.Throws<RaftSimulationException>(() => RaftSimulation.Check<Account>(
        seeds: 20,
        next: random => new Deposit(random.Next(10)),
        invariant: account => account.Balance == account.Deposits,
        traces: _directory)).Run!;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    public async Task A_failing_run_is_replayed_with_its_messages_answers_and_facts()
    {
        Raft shown = await RunAsync("replay", _file);

        shown.EndsWith(1);
        Assert.Contains(shown.Lines, line => line.StartsWith("  happened: Deposit {\"amount\":7} was applied at index ", StringComparison.Ordinal));
        Assert.Contains("       but: the invariant does not hold since then", shown.Lines);
        Assert.Contains(shown.Lines, line => line.EndsWith(" sends Deposit {\"amount\":7}", StringComparison.Ordinal));
        Assert.Contains(" gets {\"ok\":true,\"result\":", shown.Out, StringComparison.Ordinal);
        Assert.Contains(shown.Lines, line => line.EndsWith(", as recorded", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_failing_run_is_opened_at_its_violation()
    {
        Raft opened = (await RunAsync("open", _file, "--do", "log n1")).Succeeds();

        Assert.EndsWith("Deposit {\"amount\":7}", opened.Lines[^1], StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_recording_is_no_run_to_replay_and_the_message_says_how_to_open_it()
    {
        RaftSimulationException failure = Assert.Throws<RaftSimulationException>(() => RaftSimulation.Run(
            seeds: 1, traces: _directory, test: async world => Assert.Equal(0, await world.Group<Account>().SendAsync(new Deposit(1)))));

        Raft refused = await RunAsync("replay", failure.Run!);
        refused.EndsWith(2);
        Assert.Contains("Open it with `raft open ", refused.Error, StringComparison.Ordinal);
        (await RunAsync("open", failure.Run!, "--do", "status")).Succeeds();
    }

    [Fact]
    public async Task Only_its_test_can_shrink_a_run()
    {
        Raft refused = await RunAsync("shrink", _file);

        refused.EndsWith(1);
        Assert.Contains("Only the test with the class Account can make this run smaller", refused.Error, StringComparison.Ordinal);
    }

    private static Task<Raft> RunAsync(params string[] arguments) => Raft.RunAsync(new RunOptions("http://127.0.0.1:1"), arguments);
}
