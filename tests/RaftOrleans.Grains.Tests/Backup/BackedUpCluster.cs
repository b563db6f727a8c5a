using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans.Storage;
using RaftOrleans.Lab;

namespace RaftOrleans.Grains.Tests.Backup;

/// <summary>The silos of an application with files, a typed group, locks, a grain storage and a grain directory. A single silo runs without founders.</summary>
internal sealed class BackedUpCluster(int silos, params (string Key, string Value)[] settings) : IAsyncDisposable
{
    public const int States = 20;

    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(3);

    private readonly TemporaryDirectory _directory = new();
    private readonly int[] _ports = TestPorts.Take(2 * silos);
    private readonly IHost?[] _hosts = new IHost?[silos];

    /// <summary>Registers the group <c>sum</c>.</summary>
    public Action<IServiceCollection> AddSum { get; init; } = static services => services.AddRaftGroup<Sum>("sum");

    public IHost Any => _hosts.First(static host => host is not null)!;

    public IRaftBackup Backups => Any.Get<IRaftBackup>();

    public IRaftGroup<Sum> Group => Any.Services.GetRequiredKeyedService<IRaftGroup<Sum>>("sum");

    private IGrainStorage Storage => Any.Services.GetRequiredKeyedService<IGrainStorage>("Default");

    public static async Task UntilAsync(Func<Task<bool>> condition, string what)
    {
        using CancellationTokenSource late = new(Timeout);
        while (!await condition())
        {
            Assert.False(late.IsCancellationRequested, $"waited until {what}");
            await Task.Delay(50);
        }
    }

    public string PathOf(string name) => _directory.At(name);

    public string DataOf(int silo) => PathOf($"silo-{silo}");

    /// <summary>Starts all silos, and waits for their groups.</summary>
    /// <param name="ofFirst">Settings of the first silo alone.</param>
    public async Task<BackedUpCluster> StartAsync(params (string Key, string Value)[] ofFirst)
    {
        await Task.WhenAll(Enumerable.Range(0, silos).Select(silo => StartAsync(silo, silo == 0 ? ofFirst : [])));
        await UntilHealthyAsync();
        return this;
    }

    public async Task StartAsync(int silo, (string Key, string Value)[] own)
    {
        // Orleans would end the process of the tests if a busy machine got a silo declared dead.
        (string, string)[] founders = silos == 1
            ? [] : [("Raft:Self", $"127.0.0.1:{_ports[silo]}"), ("Raft:Members", string.Join(',', _ports[..silos].Select(static port => $"127.0.0.1:{port}")))];
        HostApplicationBuilder builder = TestApplication.Builder(
        [
            ("Raft:Name", $"silo-{_ports[silo]}"), ("Raft:Data", DataOf(silo)), ("Raft:LostAfter", "30s"), ("Raft:Port", $"{_ports[silos + silo]}"),
            ("Raft:GatewayPort", "0"),
            ("Orleans:GrainStorage:Default:ProviderType", "Raft"), ("Orleans:GrainStorage:Default:Groups", "2"), .. founders, .. settings, .. own,
        ]);
        builder.AddRaftSilo();
        builder.UseOrleans(static orleans => orleans.AddRaftGrainDirectory("unused"));
        AddSum(builder.Services.AddRaftLocks());
        IHost host = builder.Build();
        try
        {
            await host.StartAsync();
            _hosts[silo] = host;
        }
        catch (OrleansConfigurationException)
        {
            await ((IAsyncDisposable)host).DisposeAsync();
            throw;
        }
    }

    public async Task StopAsync(int silo)
    {
        using IHost? host = Interlocked.Exchange(ref _hosts[silo], null);
        await (host?.StopAsync() ?? Task.CompletedTask);
    }

    public Task StopAsync() => Task.WhenAll(Enumerable.Range(0, silos).Select(StopAsync));

    public Task UntilHealthyAsync() => UntilAsync(
        async () => Any.Services.GetServices<GroupSpecification>().All(group => Any.Get<GroupMaker>().WhenMade(group.Name).IsCompleted)
            && await Any.Get<IRaftCluster>().GetReportAsync() is { GroupsWithoutLeader: 0, NodesDown: 0, NodesBehind: 0, Warnings.Count: 0 },
        "the cluster is healthy");

    /// <summary>Gives the group and all states a value.</summary>
    /// <returns>The highest ETag.</returns>
    public async Task<long> WriteAsync(long value)
    {
        await Group.SendAsync(new Set(value));
        return (await Task.WhenAll(Enumerable.Range(0, States).Select(async key =>
        {
            GrainState<List<long>> state = await ReadAsync(key);
            state.State = [value];
            await Storage.WriteStateAsync("sum", GrainId.Create("sum", $"{key}"), state);
            return DocumentGrainStorage.VersionOf(state.ETag);
        }))).Max();
    }

    public async Task<GrainState<List<long>>> ReadAsync(int key)
    {
        GrainState<List<long>> state = new([]);
        await Storage.ReadStateAsync("sum", GrainId.Create("sum", $"{key}"), state);
        return state;
    }

    /// <summary>The value of the group, and the different values of the states.</summary>
    public async Task<(long Sum, string States)> ValuesAsync() => (
        await Group.AskAsync(new Get()),
        string.Join(',', (await Task.WhenAll(Enumerable.Range(0, States).Select(ReadAsync))).Select(static state => state.State!.LastOrDefault()).Distinct().Order()));

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        _directory.Dispose();
    }

    public sealed record Set(long Value) : ICommand<long>;

    public sealed record Get : IQuery<long>;

    public sealed class Sum : IApply<Set, long>, IAnswer<Get, long>
    {
        public long Value { get; private set; }

        public long Apply(Set command, long index) => Value = command.Value;

        public long Answer(Get query) => Value;
    }
}
