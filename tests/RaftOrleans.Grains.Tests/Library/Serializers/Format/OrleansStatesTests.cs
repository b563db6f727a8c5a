using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans.Streams;
using RaftOrleans.Grains.Tests.Transfer;
using RaftOrleans.Lab;
using RaftOrleans.Testing;

namespace RaftOrleans.Grains.Tests.StateFormats;

/// <summary>The classes in which Orleans keeps subscriptions, transactions and journals, before and after an upgrade is finished.</summary>
[Tier(Tier.Gate)]
public sealed class OrleansStatesTests
{
    [Theory]
    [InlineData(ClusterVersions.Marks)]
    [InlineData(ClusterVersions.WholeStates)]
    public async Task They_continue_after_a_restart(int version)
    {
        await using FoundedCluster cluster = new(founders: 1, TestPorts.Take);
        cluster.Application = builder =>
        {
            builder.UseOrleans(static silo => silo.AddRaftGrainStorageAsDefault().AddRaftGrainStorage("PubSubStore").UseTransactions()
                .AddMemoryStreams(Listener.Provider).AddLogStorageBasedLogConsistencyProvider().AddStateStorageBasedLogConsistencyProvider());
            builder.Services.PostConfigure<RaftGrainsOptions>(options => options.Versions = new VersionRange(ClusterVersions.Marks, version));
        };
        await cluster.StartAsync(0);
        await Grain<IListener>().SubscribeAsync();
        Assert.Equal("tea", await Grain<IListener>().HearAsync("tea"));
        await DepositAsync();

        await cluster.StopAsync(0);
        await cluster.StartAsync(0);

        Assert.Equal("tea hat", await Grain<IListener>().HearAsync("hat"));
        Assert.Equal((2, 2, 2), await DepositAsync());

        T Grain<T>()
            where T : IGrainWithStringKey => cluster[0].Get<IGrainFactory>().GetGrain<T>("eve");

        async Task<(int, int, int)> DepositAsync() => (
            await Grain<ITransactionalSavings>().DepositAsync(1),
            await Grain<ILoggedSavings>().DepositAsync(1),
            await Grain<IFoldedSavings>().DepositAsync(1));
    }
}

public interface IListener : IGrainWithStringKey
{
    Task SubscribeAsync();

    /// <summary>Sends a word through the stream, and answers with all that have arrived.</summary>
    Task<string> HearAsync(string word);
}

[GenerateSerializer]
public sealed class ListenerState
{
    [Id(0)]
    public StreamSubscriptionHandle<string>? Handle { get; set; }

    [Id(1)]
    public StreamSequenceToken? Token { get; set; }

    [Id(2)]
    public IListener? Self { get; set; }

    [Id(3)]
    public GrainId Unset { get; set; }

    [Id(4)]
    public List<string> Words { get; } = [];
}

[Orleans.Concurrency.Reentrant]
public sealed class Listener([PersistentState("listener")] IPersistentState<ListenerState> stored) : Grain, IListener
{
    public const string Provider = "words";

    private readonly TaskCompletionSource _heard = new(TaskCreationOptions.RunContinuationsAsynchronously);

    private IAsyncStream<string> Words => this.GetStreamProvider(Provider).GetStream<string>("all", "eve");

    public override async Task OnActivateAsync(CancellationToken cancellationToken)
    {
        if (stored.State.Handle is { } handle)
        {
            stored.State.Handle = await handle.ResumeAsync(OnWordAsync);
        }
    }

    public async Task SubscribeAsync() =>
        (stored.State.Handle, stored.State.Self) = (await Words.SubscribeAsync(OnWordAsync), this.AsReference<IListener>());

    public async Task<string> HearAsync(string word)
    {
        await Words.OnNextAsync(word);
        await _heard.Task;
        await stored.WriteStateAsync();
        return string.Join(' ', stored.State.Words);
    }

    private Task OnWordAsync(string word, StreamSequenceToken? token)
    {
        stored.State.Words.Add(word);
        stored.State.Token = token;
        _heard.SetResult();
        return Task.CompletedTask;
    }
}
