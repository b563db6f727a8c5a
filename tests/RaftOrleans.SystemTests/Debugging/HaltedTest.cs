using Microsoft.Extensions.DependencyInjection;
using Orleans.Configuration;
using RaftOrleans.Lab;
using RaftOrleans.Testing;

namespace RaftOrleans.SystemTests.Debugging;

/// <summary>Tests of a user, in a process that can be halted. Each prints a line in the middle of a call, and reads one.</summary>
internal static class HaltedTest
{
    public const string Line = "at the breakpoint";

    private static readonly Lazy<string?> Breakpoint = new(static () =>
    {
        Console.WriteLine(Line);
        return Console.ReadLine();
    });

    public static Task Main(string[] args) => args is [nameof(RaftTestCluster)] ? HaltInWaitAsync() : HaltInHandlerAsync();

    private static async Task HaltInWaitAsync()
    {
        await using RaftTestCluster cluster = await RaftTestCluster.StartAsync(nodes: 3, silos: 3);
        IReadOnlyList<NodeStatus> followers = cluster.Followers;
        await Task.WhenAll(followers.Select(follower => cluster.Control.CrashAsync(follower)));
        Task write = cluster.SetAsync("x", 42);

        _ = Breakpoint.Value;

        await Task.WhenAll(followers.Select(follower => cluster.Control.RestartAsync(follower)));
        await write;
        Assert.Equal(42, await cluster.GetAsync<int>("x"));
    }

    /// <summary>No debugger is attached, so this sets what the test cluster and Orleans choose under one.</summary>
    private static async Task HaltInHandlerAsync()
    {
        await using RaftTestSilos silos = await RaftTestSilos.StartAsync(
            3,
            static silo => silo.Configure<SiloMessagingOptions>(static calls => calls.ResponseTimeout = calls.ResponseTimeoutWithDebugger)
                .Services.AddRaftGroup<Till>("till"),
            new RaftTestOptions { IsDebugged = static () => true });

        Assert.Equal(10, await PayAsync(0));
        Assert.Equal(20, await PayAsync(1));
        Assert.Equal(30, await PayAsync(2));

        Task<int> PayAsync(int silo) => silos[silo].Services.GetRequiredService<IRaftGroup<Till>>().SendAsync(new Pay(10));
    }

    public sealed record Pay(int Amount) : ICommand<int>;

    public sealed class Till : IApply<Pay, int>
    {
        public int Sum { get; set; }

        public int Apply(Pay command, long index)
        {
            _ = Breakpoint.Value;
            return Sum += command.Amount;
        }
    }
}
