using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans.Storage;
using RaftOrleans.Testing;

namespace RaftOrleans.Grains.Tests.Backup;

/// <summary>The silos of an application with files, a typed group, locks, a grain storage and a grain directory. A single silo runs without founders.</summary>
internal sealed class BackedUpCluster(int silos, params (string Key, string Value)[] settings) : FoundedCluster(
    silos == 1 ? 0 : silos, TestPorts.Take, [("Orleans:GrainStorage:Default:ProviderType", "Raft"), ("Orleans:GrainStorage:Default:Groups", "2"), .. settings])
{
    public const int States = 20;

    /// <summary>Registers the group <c>sum</c>.</summary>
    public Action<IServiceCollection> AddSum { get; init; } = static services => services.AddRaftGroup<Sum>("sum");

    /// <summary>Whether the silos also have shared configuration, and Orleans' reminders in memory.</summary>
    public bool HasMore { get; init; }

    /// <summary>The clock of all silos.</summary>
    public SkippingTime Time { get; } = new();

    public IRaftBackup Backups => Any.Get<IRaftBackup>();

    public IRaftGroup<Sum> Group => Any.Services.GetRequiredKeyedService<IRaftGroup<Sum>>("sum");

    private IGrainStorage Storage => Any.Services.GetRequiredKeyedService<IGrainStorage>("Default");

    /// <summary>Starts all silos, and waits for their groups.</summary>
    /// <param name="ofFirst">Settings of the first silo alone.</param>
    public async Task<BackedUpCluster> StartAsync(params (string Key, string Value)[] ofFirst)
    {
        await Task.WhenAll(Enumerable.Range(0, silos).Select(silo => this.StartAsync(silo, silo == 0 ? ofFirst : [])));
        await this.UntilGroupsExistAsync();
        await UntilHealthyAsync();
        return this;
    }

    public Task UntilHealthyAsync() =>
        this.UntilAsync(static report => report is { GroupsWithoutLeader: 0, NodesDown: 0, NodesBehind: 0, Warnings.Count: 0 }, "the cluster is healthy");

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

    /// <summary>Writes other states than <see cref="WriteAsync"/> does.</summary>
    public async Task FillAsync(int states, int times, int bytes)
    {
        foreach (GrainId grain in Enumerable.Range(0, states).Select(key => GrainId.Create("large", $"{states}-{key}")))
        {
            GrainState<List<string>> state = new([new string('x', bytes)]);
            for (int time = 0; time < times; time++)
            {
                await Storage.WriteStateAsync("large", grain, state);
            }
        }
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

    protected override void Configure(HostApplicationBuilder builder, int silo)
    {
        // A restore must not depend on the names of the silos that saved the backup.
        builder.Configuration["Raft:Name"] = $"silo-{PortOf(silo)}";
        base.Configure(builder, silo);
        Time.AddTo(builder.Services);
        builder.UseOrleans(static orleans => orleans.AddRaftGrainDirectory("unused"));
        AddSum(builder.Services.AddRaftLocks());
        if (HasMore)
        {
            builder.AddRaftConfiguration().UseOrleans(static orleans => orleans.UseInMemoryReminderService());
        }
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
