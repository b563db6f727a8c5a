using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Orleans.Storage;
using Orleans.Transactions;
using RaftOrleans.Grains;
using RaftOrleans.Lab;

namespace RaftOrleans.Testing.Tests;

[Tier(Tier.Gate)]
public sealed partial class FaultRunTests
{
    [Fact]
    public async Task An_answer_before_the_write_is_found_and_explained()
    {
        await using RaftTestSilos silos = await RaftTestSilos.StartAsync(1, static silo => silo.AddRaftGrainStorageAsDefault());
        ConcurrentBag<string> answered = [];
        int toHold = 0, checks = 0;

        // The note is saved only when its grain is deactivated.
        RaftTestRunException failure = await Assert.ThrowsAsync<RaftTestRunException>(() => silos.RunUnderFaultsAsync(
            async (silo, random) =>
            {
                string key = $"{random.Next(20)}-{silo.Services.GetHashCode()}-{Volatile.Read(ref checks)}";

                // The kill meets at least this call, whose outcome is then unknown.
                await (Interlocked.Exchange(ref toHold, 0) == 1 ? new TaskCompletionSource().Task : Task.CompletedTask);
                await silo.Grains.GetGrain<INoteGrain>(key).Set("saved");
                LogHasty(silo.Services.GetRequiredService<ILogger<FaultRunTests>>(), key);
                answered.Add(key);
            },
            async (silo, _) =>
            {
                Assert.DoesNotContain(
                    "", await Task.WhenAll(answered.Distinct().Select(key => silo.Grains.GetGrain<INoteGrain>(key).Read())));
                (toHold, checks) = (1, checks + 1);
            },
            seed: 7,
            faults: RaftTestFaults.Kill));

        Assert.Equal((7, 1), (failure.Seed, failure.Round));
        Assert.IsType<Xunit.Sdk.DoesNotContainException>(failure.InnerException);
        Assert.StartsWith("The check failed in round 1 of 10.", failure.Message, StringComparison.Ordinal);
        Assert.Contains("seed: 7", failure.Message, StringComparison.Ordinal);
        Assert.Matches(@"_ = silos.KillAsync\(silos\[0\]\);\s+await Task.Delay\(\d+\);\s+await silos.RecoverAsync\(\);", failure.Message);
        Assert.Matches(
            @"(?s)warning  silo-0: Note \S+ is not saved yet \(and \d+ alike\).* fault .* unknown  silo-0: .* heal .* check ",
            failure.Message);
    }

    [Fact]
    [Tier(Tier.Long)]
    public async Task A_retry_that_counts_twice_is_found_by_a_sum()
    {
        await using RaftTestSilos silos = await RaftTestSilos.StartAsync(3, static silo => silo.AddRaftGrainStorageAsDefault()
            .AddIncomingGrainCallFilter(AnswerLateAsync));
        string[] pages = [.. Enumerable.Range(0, 50).Select(static page => $"{page}")];

        RaftTestRunException failure = await Assert.ThrowsAsync<RaftTestRunException>(() => silos.RunUnderFaultsAsync(
            (silo, random) => AddAsync(silo, silo.Grains.GetGrain<IVisitsGrain>(pages[random.Next(pages.Length)])),
            async (silo, calls) => Assert.InRange(
                (await Task.WhenAll(pages.Select(page => silo.Grains.GetGrain<IVisitsGrain>(page).Read()))).Sum(),
                0,
                calls.Succeeded + calls.Unknown),
            seed: 1));

        Assert.IsType<Xunit.Sdk.InRangeException>(failure.InnerException);

        // A crash then nearly always meets a call that has written.
        static async Task AnswerLateAsync(IIncomingGrainCallContext call)
        {
            await call.Invoke();
            await Task.Delay(call.MethodName == nameof(IVisitsGrain.Add) ? 200 : 0);
        }

        static async Task AddAsync(RaftTestSilo silo, IVisitsGrain page)
        {
            while (await Record.ExceptionAsync(page.Add) is not null && silo.IsRunning)
            {
                await Task.Delay(100);
            }
        }
    }

    [Fact]
    public async Task Calls_are_counted_by_how_they_end_and_an_assertion_in_one_ends_the_run()
    {
        await using RaftTestSilos silos = await RaftTestSilos.StartAsync(1);
        Exception?[] ends =
        [
            null, null,
            new InvalidOperationException("sold out"), new OrleansTransactionAbortedException("1", new InvalidOperationException("poor")),
            new InconsistentStateException("taken"), new OrleansCascadingAbortException("2"), new TimeoutException(), new IOException(),
            new InvalidOperationException("wrapped", new OutcomeUnknownException("g", "lost")),
        ];
        int[] counts = new int[ends.Length];

        RaftTestCalls calls = await silos.RunUnderFaultsAsync(WorkAsync, NoCheckAsync, rounds: 1, faults: RaftTestFaults.Pause);

        Assert.Equal(new RaftTestCalls(counts[0] + counts[1], counts[2] + counts[3], counts[4..].Sum()), calls);
        RaftTestRunException failure = await Assert.ThrowsAsync<RaftTestRunException>(
            () => silos.RunUnderFaultsAsync(static async (_, _) => Assert.Equal(1, await Task.FromResult(2)), NoCheckAsync));
        Assert.IsType<Xunit.Sdk.EqualException>(failure.InnerException);

        Task WorkAsync(RaftTestSilo silo, Random random)
        {
            int end = random.Next(ends.Length);
            Interlocked.Increment(ref counts[end]);
            return ends[end] is { } thrown ? Task.FromException(thrown) : Task.CompletedTask;
        }
    }

    [Fact]
    public async Task A_run_whose_calls_do_not_succeed_fails()
    {
        await using RaftTestSilos silos = await RaftTestSilos.StartAsync(1);

        RaftTestRunException failure = await Assert.ThrowsAsync<RaftTestRunException>(
            () => silos.RunUnderFaultsAsync(static (_, _) => throw new InvalidOperationException("sold out"), NoCheckAsync));

        Assert.StartsWith("Too few calls succeeded", failure.Message, StringComparison.Ordinal);
        Assert.Contains("failed   silo-0: InvalidOperationException: sold out", failure.Message, StringComparison.Ordinal);
        Assert.Equal((0, "sold out"), (failure.Round, failure.InnerException?.Message));
    }

    [Fact]
    public async Task A_call_through_a_client_outlives_its_silo_and_its_assertion_counts()
    {
        await using RaftTestSilos silos = await RaftTestSilos.StartAsync(1, static silo => silo.AddRaftGrainStorageAsDefault());
        IClusterClient client = await silos.ConnectClientAsync();
        SiloProcess first = silos[0].Process!;
        TaskCompletionSource called = new(TaskCreationOptions.RunContinuationsAsynchronously);
        int toHold = 0, checks = 0;

        RaftTestRunException failure = await Assert.ThrowsAsync<RaftTestRunException>(() => silos.RunUnderFaultsAsync(
            WorkAsync, (_, _) => Task.FromResult(toHold = ++checks), rounds: 1, faults: RaftTestFaults.Kill));

        Assert.IsType<Xunit.Sdk.FailException>(failure.InnerException);
        Assert.Equal(1, checks);

        async Task WorkAsync(RaftTestSilo silo, Random random)
        {
            if (Interlocked.Exchange(ref toHold, 0) == 1)
            {
                _ = silo.Services;
                await client.GetGrain<IVisitsGrain>("home").Add();
                called.SetResult();
                await first.Ended;
                Assert.Fail("after the kill");
            }

            await (checks == 0 ? Task.CompletedTask : called.Task);
        }
    }

    [Fact]
    public async Task No_wipe_is_drawn_beside_a_group_that_has_one_copy()
    {
        await using RaftTestSilos silos = await RaftTestSilos.StartAsync(
            3, static silo => silo.Services.AddRaftGroup(new GroupSpecification { Name = "alone", Nodes = 1 }));

        await Assert.ThrowsAsync<ArgumentException>(
            () => silos.RunUnderFaultsAsync(static (_, _) => Task.CompletedTask, NoCheckAsync, faults: RaftTestFaults.Wipe));
    }

    private static Task NoCheckAsync(RaftTestSilo silo, RaftTestCalls calls) => Task.CompletedTask;

    [LoggerMessage(Level = LogLevel.Warning, Message = "Note {Key} is not saved yet")]
    private static partial void LogHasty(ILogger logger, string key);
}
