using System.Diagnostics;
using System.Diagnostics.Metrics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using RaftOrleans.Consensus;
using RaftOrleans.Lab;

namespace RaftOrleans.Grains.Tests.Hosting;

/// <summary>Code of the application that the library runs outside state machines stops neither a node nor the silo.</summary>
[Tier(Tier.Gate)]
public sealed class FailingApplicationTests
{
    private const string Group = "watched";

    [Fact]
    public async Task A_group_serves_although_logs_listeners_and_the_factory_of_another_group_throw()
    {
        HostApplicationBuilder builder = TestApplication.Lone();
        builder.AddRaftSilo();
        bool isBroken = true;
        builder.Services.AddSingleton<ILoggerProvider>(new FailingLogs())
            .Configure<RaftGrainsOptions>(static options => options.WakeInterval = TimeSpan.FromMilliseconds(200))
            .AddRaftStateMachine(new() { Name = "late", Summary = "Late.", Create = () => isBroken ? throw new IOException("factory") : new CounterMachine() })
            .AddRaftGroup(new GroupSpecification { Name = "late", Nodes = 1, StateMachine = "late" })
            .AddRaftCounter(Group, nodes: 1);
        using IHost host = builder.Build();
        int[] failures = new int[3];

        // Other tests run in this process, so the listeners fail for one group only.
        using MeterListener meters = new() { InstrumentPublished = static (instrument, listener) => listener.EnableMeasurementEvents(instrument) };
        meters.SetMeasurementEventCallback<long>((_, _, tags, _) => Fail(0, tags.ToArray()));
        meters.SetMeasurementEventCallback<double>((_, _, tags, _) => Fail(0, tags.ToArray()));
        meters.Start();
        using ActivityListener activities = new()
        {
            ShouldListenTo = static source => source.Name == RaftActivities.SourceName,
            Sample = static (ref _) => ActivitySamplingResult.AllDataAndRecorded,
            ActivityStopped = activity => Fail(1, activity.TagObjects),
        };
        ActivitySource.AddActivityListener(activities);
        host.Get<SiloLab>().Lab.Trace(Group, _ => Fail(2, [new("group", Group)]));
        await host.StartAsync();

        Assert.Equal(1, await host.Get<IRaftCounter>().AddAsync(1));
        Assert.Equal(2, await host.Get<IRaftCounter>().AddAsync(1));

        Assert.DoesNotContain(0, failures);
        isBroken = false;
        await host.Get<StartStages>().WhenCreated("late").WaitAsync(TestGroup.Patience);
        await host.StopAsync();

        void Fail(int listener, IEnumerable<KeyValuePair<string, object?>> tags)
        {
            if (tags.Any(static tag => Group.Equals(tag.Value)))
            {
                throw new InvalidOperationException($"failure {Interlocked.Increment(ref failures[listener])}");
            }
        }
    }

    [Fact]
    public async Task Background_work_that_fails_starts_again()
    {
        HostApplicationBuilder builder = TestApplication.Lone();
        builder.AddRaftSilo();
        SiloWorker.Add<FailsOnce>(builder.Services);
        using IHost host = builder.Build();
        await host.StartAsync();

        Assert.Equal(2, await host.Get<FailsOnce>().Done.Task.WaitAsync(TestGroup.Patience));
        await host.StopAsync();
    }

    private sealed class FailsOnce() : SiloWorker(TimeProvider.System)
    {
        private int _runs;

        public TaskCompletionSource<int> Done { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        protected override Task RunAsync(CancellationToken stop) => ++_runs == 1 ? throw new IOException("first") : Task.FromResult(Done.TrySetResult(_runs));
    }
}
