using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
using Orleans.Serialization.Serializers;
using Orleans.Storage;
using RaftOrleans.Testing;
using Xunit.Abstractions;

namespace RaftOrleans.Grains.Tests.StateFormats;

/// <summary>One build pays 100 into an account. The next reads it, pays 5, and reads it again, on our storage and on Orleans'.</summary>
[Tier(Tier.Gate)]
public sealed class SerializerTableTests(ITestOutputHelper output) : IDisposable
{
    private const string Right = "100, 105";
    private const string Error = "error";

    private static readonly string[] FirstSetUps = ["none", "untyped", "json-default", "key=newtonsoft", "key=json", "key=binary"];

    private static readonly string[] NextSetUps =
        [.. FirstSetUps, "key=json untyped", "key=json json-default", "key=json swapped", "unregistered"];

    private readonly Dictionary<(string SetUp, string Provider), ApplicationBuild> _builds = [];
    private readonly Dictionary<string, (string Ours, string Theirs)> _rows = [];
    private IServiceProvider _silo = null!;

    [Fact]
    public async Task Ours_gives_what_was_written_or_an_error_and_another_value_only_through_a_serializer_of_the_application()
    {
        await using RaftTestSilos silos = await RaftTestSilos.StartAsync(
            1, static silo => silo.AddRaftGrainStorageAsDefault().AddMemoryGrainStorage("memory"));
        _silo = silos[0].Services;
        _ = _silo.GetRequiredService<IGrainStorage>();

        await AddRowsAsync<OpenAccount, OpenAccount>();
        await AddRowsAsync<OpenAccount, GrownAccount>();
        await AddRowsAsync<OpenAccount, RenamedAccount>();
        await AddRowsAsync<GuardedAccount, ComputingAccount>();
        await AddRowsAsync<HiddenAccount, HiddenAccount>();

        foreach ((string row, (string ours, string theirs)) in _rows.Where(static row => row.Value.Ours != row.Value.Theirs))
        {
            output.WriteLine($"{row}: ours {ours}; Orleans {theirs}");
        }

        Assert.All(_rows, row => Assert.True(IsRightOrError(row.Value.Ours) || HasLossyChoice(row.Key), $"{row}"));
        Assert.All(_rows.Where(static row => row.Value.Theirs == Right), row => Assert.True(
            row.Value.Ours == Right || HasNoReader(row.Key), $"{row} fails needlessly"));
        Assert.Equal((Right, Right), _rows["ComputingAccount: key=json to key=json"]);
        Assert.Equal((Right, Right), _rows["ComputingAccount: key=json to key=json untyped"]);
        Assert.Equal((Right, Error), _rows["GrownAccount: none to key=binary"]);
        Assert.Equal((Error, Error), _rows["GrownAccount: key=binary to unregistered"]);
        Assert.Equal((Right, "0, 0"), _rows["ComputingAccount: key=json to none"]);
        Assert.Equal((Error, "0, 5"), _rows["RenamedAccount: none to none"]);
    }

    public void Dispose() => _builds.Values.ToList().ForEach(static build => build.Dispose());

    private static bool IsRightOrError(string ours) =>
        ours.Split(", ").Index().All(static step => step.Item == Error || step.Item == Right.Split(", ")[step.Index]);

    /// <summary>Whether one of the builds has chosen a serializer that loses the balance on Orleans' storage too.</summary>
    private bool HasLossyChoice(string row) => row.Split(": ")[1].Split(" to ").Select(static setUp => setUp.Split(' ')[0])
        .Any(setUp => setUp is not ("none" or "untyped" or "unregistered")
            && _rows[$"{row.Split(": ")[0]}: {setUp} to {setUp}"].Theirs != Right);

    /// <summary>
    /// Whether the writer of the state is gone, or loses its balance. Orleans' storage has another reader, which happens to fit.
    /// </summary>
    private bool HasNoReader(string row)
    {
        (string account, string first, string next) = (row.Split(": ")[0], row.Split(": ")[1].Split(" to ")[0], row.Split(" to ")[1]);
        return (first, next) is ("key=json" or "key=newtonsoft", "unregistered")
            || (first == "json-default" && !next.Contains(first, StringComparison.Ordinal))
            || _rows[$"{account}: {first} to {first}"].Theirs != Right;
    }

    private async Task AddRowsAsync<TFirst, TNext>()
        where TFirst : IAccount, new()
        where TNext : IAccount, new()
    {
        foreach ((string first, string next) in FirstSetUps.SelectMany(static _ => NextSetUps, static (first, next) => (first, next)))
        {
            string row = $"{typeof(TNext).Name}: {first} to {next}";
            _rows[row] = (await RunAsync("Raft"), await RunAsync("Memory"));

            async Task<string> RunAsync(string provider)
            {
                GrainId grain = GrainId.Create("account", row);
                await PayAsync(Open<TFirst>(first, provider), grain, new GrainState<TFirst>(new TFirst()), 100);
                List<string> seen = [];
                try
                {
                    IGrainStorage storage = Open<TNext>(next, provider);
                    GrainState<TNext> state = new();
                    await storage.ReadStateAsync("account", grain, state);
                    seen.Add($"{state.State!.Balance}");
                    await PayAsync(storage, grain, state, 5);
                    await storage.ReadStateAsync("account", grain, state);
                    seen.Add($"{state.State!.Balance}");
                }
                catch (Exception failure) when (provider == "Memory" || failure is not (TimeoutException or InconsistentStateException))
                {
                    seen.Add(Error);
                }

                return string.Join(", ", seen);
            }
        }
    }

    private static Task PayAsync<T>(IGrainStorage storage, GrainId grain, GrainState<T> state, long amount)
        where T : IAccount
    {
        state.State!.Pay(amount);
        return storage.WriteStateAsync("account", grain, state);
    }

    /// <summary>A storage with the serializers of a build, on the records of the running silo.</summary>
    private IGrainStorage Open<T>(string setUp, string provider)
    {
        if (!_builds.TryGetValue((setUp, provider), out ApplicationBuild? build))
        {
            _builds[(setUp, provider)] = build = new ApplicationBuild(setUp, provider);
        }

        build.Account = typeof(T);
        IActivatorProvider activators = _silo.GetRequiredService<IActivatorProvider>();
        if (provider == "Raft")
        {
            StorageGroups groups = _silo.GetRequiredService<StorageLayout>().Documents!;
            return new DocumentGrainStorage(groups, build.Open(), activators, StorageGroups.NameOf);
        }

        MemoryGrainStorageOptions options = build.Services.GetRequiredService<IOptionsMonitor<MemoryGrainStorageOptions>>().Get("Default");
        IGrainFactory grains = _silo.GetRequiredService<IGrainFactory>();
        return new MemoryGrainStorage("memory", options, NullLogger<MemoryGrainStorage>.Instance, grains, build.Plain(null), activators);
    }
}
