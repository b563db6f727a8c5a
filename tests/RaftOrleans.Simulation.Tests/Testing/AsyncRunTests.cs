using RaftOrleans.Consensus;
using RaftOrleans.Lab;
using RaftOrleans.Verification;

namespace RaftOrleans.Simulation.Tests.Testing;

/// <summary>Ordinary async code runs in simulated time, with the groups that an application would have.</summary>
[Tier(Tier.Gate)]
public sealed class AsyncRunTests : IDisposable
{
    private readonly string _traces = Directory.CreateTempSubdirectory("traces-").FullName;

    public void Dispose() => Directory.Delete(_traces, recursive: true);

    [Fact]
    public void Two_buyers_never_get_the_same_seat() => RaftSimulation.Run(seeds: 30, async world =>
    {
        IRaftGroup<Hall> opera = world.Group<Hall>("opera");
        Reserved[] sold = await Task.WhenAll(BuyAsync("Ada"), BuyAsync("Bob"));
        Assert.Equal(sold[0].Customer, sold[1].Customer);

        async Task<Reserved> BuyAsync(string customer)
        {
            await Task.Delay(TimeSpan.FromSeconds(world.Random.NextDouble()), world.Time);
            return await opera.SendAsync(new Reserve("s1", customer));
        }
    });

    [Fact]
    public void A_protocol_that_forgets_a_crash_fails_with_its_assertion_and_the_seed_repeats_it()
    {
        RaftSimulationException first = Fail(1, 100);
        RaftSimulationException again = Fail(first.Seed, 1);

        Assert.Equal(first.Message, again.Message);
        Assert.Contains("Assert.Equal() Failure", first.Message, StringComparison.Ordinal);
        RunRecording run = RunRecording.Parse(File.ReadAllText(first.Run!));
        Assert.Equal(run.EventHash, FailingRun.HashText(run.Repeat().Log.Hash));
        using StreamReader text = File.OpenText(first.Trace);
        Assert.Empty(TraceChecker.Check(TraceReader.Read(text)));

        // The buyer takes no answer within 100 ms for a refusal, and buys in the other house.
        RaftSimulationException Fail(long seed, int seeds) => Assert.Throws<RaftSimulationException>(() => RaftSimulation.Run(
            seeds,
            async world =>
            {
                (IRaftGroup<Hall> opera, IRaftGroup<Hall> theatre) = (world.Group<Hall>("opera"), world.Group<Hall>("theatre"));
                for (int evening = 1; evening <= 20; evening++)
                {
                    Reserve seat = new($"s{evening}", "Ada");
                    using CancellationTokenSource late = new(TimeSpan.FromMilliseconds(100), world.Time);
                    try
                    {
                        await opera.SendAsync(seat, late.Token);
                    }
                    catch (OperationCanceledException)
                    {
                        await theatre.SendAsync(seat);
                    }
                }

                Assert.Equal(20, (await opera.AskAsync(new WhatIsSold())).Count + (await theatre.AskAsync(new WhatIsSold())).Count);
            },
            firstSeed: seed,
            traces: _traces));
    }

    [Fact]
    public void Every_run_repeats_exactly_without_the_classes_and_the_code()
    {
        Assert.DoesNotContain(Enumerable.Range(1, LongTests.Count(4, 15)), static seed => !IsRepeated(seed));

        static bool IsRepeated(int seed)
        {
            TestRun run = TestRun.Execute(SearchPlan.Draw(seed), null, BuyAsync, isTraced: true);
            return run.Result.Thrown is null
                && run.Recording!.EventHash == FailingRun.HashText(RunRecording.Parse(run.Recording.ToJson()).Repeat().Log.Hash);
        }

        static Task BuyAsync(TestWorld world) => Task.WhenAll(Enumerable.Range(1, 3).Select(async buyer =>
        {
            for (int i = 0; i < 20; i++)
            {
                IRaftGroup<Hall> hall = world.Group<Hall>(i % 2 == 0 ? "opera" : "theatre", nodes: 3 + (i % 2 * 2));
                await hall.SendAsync(new Reserve($"s{world.Random.Next(50)}", $"c{buyer}"));
                await hall.AskAsync(new WhatIsSold());
                await world.DelayAsync(TimeSpan.FromMilliseconds(world.Random.Next(200)));
            }
        }));
    }

    [Fact]
    public void A_test_causes_faults_of_its_own() => RaftSimulation.Run(3, faults: FaultKinds.None, test: async world =>
    {
        IRaftGroup<Hall> hall = world.Group<Hall>();
        await hall.SendAsync(new Reserve("s1", "Ada"));
        ILabGroup group = world.Lab.Group(hall.Name);
        NodeId leader = (await group.GetStatusAsync()).Leader;
        await group.CrashAsync(leader);

        Assert.Equal("Ada", (await hall.SendAsync(new Reserve("s1", "Bob"))).Customer);
        await world.DelayAsync(TimeSpan.FromSeconds(10));
        Assert.Equal(NodeHealth.Crashed, (await group.GetStatusAsync()).Node(leader).Health);
        await group.CrashAsync((await group.GetStatusAsync()).Leader);
        TimeoutException late = await Assert.ThrowsAsync<TimeoutException>(() => hall.AskAsync(new WhatIsSold()));
        Assert.StartsWith("group 'default' did not answer within 30 s: ", late.Message, StringComparison.Ordinal);
    });

    [Fact]
    public void The_same_seed_gives_the_same_run()
    {
        Assert.Equal(Run(), Run());

        static string Run()
        {
            List<string> seen = [];
            RaftSimulation.Run(1, firstSeed: 5, test: async world =>
            {
                IRaftGroup<Hall> hall = world.Group<Hall>();
                using CancellationTokenSource end = new(TimeSpan.FromSeconds(3), world.Time);
                Task watch = WatchAsync(end.Token);
                for (int i = 0; i < 10; i++)
                {
                    await hall.SendAsync(new Reserve($"s{world.Random.Next(5)}", $"c{i}"));
                    seen.Add($"{world.Time.GetUtcNow():O}");
                    await world.DelayAsync(TimeSpan.FromMilliseconds(world.Random.Next(300)));
                }

                await watch;

                async Task WatchAsync(CancellationToken stop)
                {
                    try
                    {
                        await foreach (IReadOnlyDictionary<string, string> sold in hall.WatchAsync(new WhatIsSold(), stop))
                        {
                            seen.Add($"{world.Time.GetUtcNow():O} {sold.Count}");
                        }
                    }
                    catch (OperationCanceledException)
                    {
                        seen.Add("end");
                    }
                }
            });
            return string.Join('\n', seen);
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Code_that_leaves_the_world_is_told_so(bool isOnOtherThread)
    {
        RaftSimulationException failure = Assert.Throws<RaftSimulationException>(() => RaftSimulation.Run(1, traces: _traces, test: async world =>
        {
            IRaftGroup<Hall> hall = world.Group<Hall>();

            // A delay that is over before it is awaited would not leave the world.
            await Task.Delay(10).ConfigureAwait(
                ConfigureAwaitOptions.ForceYielding | (isOnOtherThread ? ConfigureAwaitOptions.None : ConfigureAwaitOptions.ContinueOnCapturedContext));
            await hall.AskAsync(new WhatIsSold());
        }));

        Assert.Contains("outside of the simulated world", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_test_that_waits_for_ever_fails()
    {
        RaftSimulationException failure = Assert.Throws<RaftSimulationException>(() => RaftSimulation.Run(1, async world =>
        {
            await world.Group<Hall>().AskAsync(new WhatIsSold());
            await new TaskCompletionSource().Task;
        }));

        Assert.StartsWith("seed 1: the test has not ended after 1 h of simulated time", failure.Message, StringComparison.Ordinal);
    }
}
