using System.Diagnostics;
using RaftOrleans.RegisterSilo;
using Xunit.Abstractions;

namespace RaftOrleans.SystemTests;

/// <summary>Five situations have the same outcome in the test cluster as in three processes on three hosts.</summary>
[Collection(Clusters.OnHosts)]
[Tier(Tier.Long)]
public sealed class SameOutcomeTests(ITestOutputHelper output)
{
    private static readonly TimeSpan Silence = TimeSpan.FromSeconds(3);
    private static readonly bool[] GrainAndGroup = [true, false];

    /// <summary>With default settings, Orleans may take more than a minute to declare a silent silo dead.</summary>
    private static readonly TimeSpan Patience = TestProcess.Deadline * 3;

    [Fact]
    public async Task In_the_test_cluster()
    {
        await using SilosInTest silos = await SilosInTest.StartAsync();
        await RunAsync(silos);
    }

    [NetworkNamespaceFact]
    public async Task In_three_processes()
    {
        await using SilosOnHosts silos = new();
        await RunAsync(silos);
    }

    private static async Task CutOffMinorityAsync(IThreeSilos silos)
    {
        await silos.IsolateAsync(0);
        await AnswersAsync(silos, 1, write: 2, expected: 2);
        await Task.WhenAll(DoesNotAnswerAsync(silos, 0, write: null), DoesNotAnswerAsync(silos, 0, write: 2));
        await silos.RepairAsync();
        await AnswersAsync(silos, 0, write: null, expected: 2);
    }

    private static async Task OneKillAsync(IThreeSilos silos)
    {
        await silos.KillAsync(1);
        await AnswersAsync(silos, 0, write: null, expected: 2);
        await AnswersAsync(silos, 0, write: 3, expected: 3);
        await silos.RepairAsync();
        await AnswersAsync(silos, 1, write: null, expected: 3);
    }

    /// <remarks>A write without an answer may still be applied later, so it repeats the present value.</remarks>
    private static async Task TwoKillsAsync(IThreeSilos silos)
    {
        await silos.KillAsync(1, 2);
        await DoesNotAnswerAsync(silos, 0, write: 3);
        await silos.RepairAsync();
        await AnswersAsync(silos, 2, write: null, expected: 3);
    }

    private static async Task RestartOfAllAsync(IThreeSilos silos)
    {
        await silos.KillAsync(0, 1, 2);
        await silos.RepairAsync();
        await AnswersAsync(silos, 0, write: null, expected: 3);
    }

    /// <remarks>After the last kill, a majority needs the silo that was wiped.</remarks>
    private static async Task WipedSiloAsync(IThreeSilos silos)
    {
        await silos.WipeAsync(2);
        await silos.RepairAsync();
        await silos.KillAsync(0);
        await AnswersAsync(silos, 2, write: null, expected: 3);
        await AnswersAsync(silos, 2, write: 4, expected: 4);
    }

    /// <summary>Calls to a lost silo fail until it is declared dead, so a caller repeats them. The first answer counts.</summary>
    private static Task AnswersAsync(IThreeSilos silos, int silo, long? write, long expected) =>
        Task.WhenAll(GrainAndGroup.Select(async isGrain =>
        {
            Stopwatch waited = Stopwatch.StartNew();
            Task<Answer> call;
            while (!await SucceedsAsync(call = silos.CallAsync(silo, isGrain, write)) && waited.Elapsed < Patience)
            {
                await Task.Delay(100);
            }

            Assert.Equal(expected, (await call).Value);
        }));

    private static Task DoesNotAnswerAsync(IThreeSilos silos, int silo, long? write) => Task.WhenAll(
        GrainAndGroup.Select(async isGrain => Assert.False(await SucceedsAsync(silos.CallAsync(silo, isGrain, write).WaitAsync(Silence)))));

    private static async Task<bool> SucceedsAsync(Task call) => (await Task.WhenAny(call)).IsCompletedSuccessfully;

    private async Task RunAsync(IThreeSilos silos)
    {
        await silos.RepairAsync();
        await AnswersAsync(silos, 0, write: 1, expected: 1);
        Func<IThreeSilos, Task>[] situations = [CutOffMinorityAsync, OneKillAsync, TwoKillsAsync, RestartOfAllAsync, WipedSiloAsync];
        foreach (Func<IThreeSilos, Task> situation in situations)
        {
            Stopwatch time = Stopwatch.StartNew();
            await situation(silos);
            output.WriteLine($"{situation.Method.Name} has passed in {time.Elapsed.TotalSeconds:0.0} s");
        }
    }
}
