using System.Net;
using Microsoft.Extensions.Logging;
using RaftOrleans.Consensus;
using RaftOrleans.Lab;

namespace RaftOrleans.Grains.Tests.Founders;

/// <summary>Founders on loopback ports in this process, each with files of its own.</summary>
internal sealed class TestFounders : IAsyncDisposable, ILogger<FoundingGroup>
{
    public const string Secret = "a secret for tests";
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    /// <summary>Quicker than usual, and still possible on a busy machine.</summary>
    private static readonly RaftOptions Options = new()
    {
        ElectionTimeoutMin = TimeSpan.FromMilliseconds(400),
        ElectionTimeoutMax = TimeSpan.FromMilliseconds(800),
        HeartbeatInterval = TimeSpan.FromMilliseconds(100),
        SleepAfter = FoundingMembers.SleepAfter,
    };

    private readonly TemporaryDirectory _directory = new();
    private readonly string[] _members;
    private readonly (FoundingGroup Group, WriteAheadLog Log)?[] _running;
    private readonly List<string> _logged = [];

    public TestFounders(int count)
    {
        _members = [.. TestPorts.Take(count).Select(static port => $"127.0.0.1:{port}")];
        _running = new (FoundingGroup, WriteAheadLog)?[count];
        Count = count;
    }

    /// <summary>How many of them the settings name, from the first on. The others are silos without a seat.</summary>
    public int Count { get; set; }

    /// <summary>The silos that the settings name instead, in this order.</summary>
    public int[]? Listed { get; set; }

    /// <summary>How long a call may take; null for as long as usual.</summary>
    public TimeSpan? CallPatience { get; init; } = Patience;

    public SkippingTime Time { get; } = new();

    public long SnapshotEntries { get; init; } = Options.SnapshotEntries;

    /// <summary>What they have written to the log.</summary>
    public IReadOnlyList<string> Logged
    {
        get
        {
            lock (_logged)
            {
                return [.. _logged];
            }
        }
    }

    public FoundingGroup this[int number] => _running[number - 1]!.Value.Group;

    /// <summary>A process that is no founder.</summary>
    public FoundingGroup NewClient() => new(MembersOf(0, Secret), null, this);

    /// <summary>A client with another secret. Its calls give up soon.</summary>
    public FoundingGroup NewStranger() => new(MembersOf(0, "a wrong secret for tests") with { Patience = TimeSpan.FromSeconds(1) }, null, this);

    /// <summary>Starts founders, and waits until each of them gets answers.</summary>
    public Task StartAsync(params int[] numbers) => Task.WhenAll(numbers.Select(number =>
    {
        WriteAheadLog log = WriteAheadLog.Open(PathOf(number));
        FoundingGroup group = new(MembersOf(number, Secret, log), log, this);
        _running[number - 1] = (group, log);
        return group.StartAsync(CancellationToken.None);
    })).WaitAsync(Patience);

    /// <summary>Opens the files of a stopped founder, as a silo that is alone does.</summary>
    public WriteAheadLog OpenFiles(int number) => WriteAheadLog.Open(PathOf(number));

    public async Task StopAsync(int number)
    {
        (FoundingGroup group, WriteAheadLog log) = _running[number - 1]!.Value;
        _running[number - 1] = null;
        await group.DisposeAsync();
        log.Dispose();
    }

    /// <summary>Takes a stopped founder's files away.</summary>
    /// <returns>Where they are now.</returns>
    public string LoseDisk(int number)
    {
        string lost = _directory.At(Guid.NewGuid().ToString("N"));
        Directory.Move(PathOf(number), lost);
        return lost;
    }

    /// <summary>Gives a stopped silo another address.</summary>
    public void Relocate(int number) => _members[number - 1] = $"127.0.0.1:{TestPorts.Take(1)[0]}";

    public string[] SnapshotsOf(int number) => Directory.GetFiles(PathOf(number), "*.snapshot", SearchOption.AllDirectories);

    /// <summary>Gives a stopped founder files that it had before.</summary>
    public void BringBack(int number, string files)
    {
        LoseDisk(number);
        Directory.Move(files, PathOf(number));
    }

    /// <summary>Waits until the leader's membership is this one.</summary>
    public async Task UntilMembersAreAsync(string members, FoundingGroup? asked = null)
    {
        using CancellationTokenSource deadline = new(Patience);
        string last = "";
        await using FoundingGroup own = NewClient();
        FoundingGroup client = asked ?? own;
        while (last != members)
        {
            Assert.False(deadline.IsCancellationRequested, $"members are {last}, not {members}\n{string.Join('\n', Logged)}");
            GroupStatus status = await client.Group.GetStatusAsync();

            // A change that is not committed may still need the founder that the test stops next.
            if (status.Leader.IsMember && status.Node(status.Leader) is { HasSettledMembership: true } leader)
            {
                last = $"{leader.Membership}";
            }

            await Task.Delay(10);
        }
    }

    public async ValueTask DisposeAsync()
    {
        for (int number = 1; number <= _running.Length; number++)
        {
            if (_running[number - 1] is not null)
            {
                await StopAsync(number);
            }
        }

        _directory.Dispose();
    }

    IDisposable? ILogger.BeginScope<TState>(TState state) => null;

    bool ILogger.IsEnabled(LogLevel logLevel) => true;

    void ILogger.Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
    {
        lock (_logged)
        {
            _logged.Add($"{logLevel}: {formatter(state, exception)} {exception}");
        }
    }

    private string PathOf(int number) => _directory.At($"founder-{number}");

    public FoundingMembers MembersOf(int number, string secret = Secret, WriteAheadLog? files = null)
    {
        string[] listed = Listed is null ? _members[..Count] : [.. Listed.Select(silo => _members[silo - 1])];
        string? own = _members.ElementAtOrDefault(number - 1);
        RaftClusteringOptions options = new() { Members = listed, Secret = secret, Self = listed.Contains(own) ? own : "none", Seat = own };
        FoundingMembers members = FoundingMembers.Of(options, isSilo: true, Time, files: files);
        return members with
        {
            Options = Options with { SnapshotEntries = SnapshotEntries },
            Patience = CallPatience ?? members.Patience,
            SiloAddress = IPAddress.Loopback,
        };
    }
}
