using Microsoft.Extensions.DependencyInjection;
using Orleans.GrainDirectory;
using Orleans.Storage;

namespace RaftOrleans.Grains.Tests.Providers;

/// <summary>Each identity that Orleans accepts works in all three providers, and stays apart from all others.</summary>
[Collection(nameof(OneApplication))]
[Tier(Tier.Gate)]
public sealed class GrainIdentityTests(OneApplication application)
{
    private static readonly string Long = new('x', 1_100);

    private static readonly GrainId[] Grains =
    [
        GrainId.Create("odd", Long), GrainId.Create("odd", Long + "y"), GrainId.Create("odd", new string('漢', 350)), GrainId.Create(Long, "key"),
        GrainId.Create("odd", new string('x', 2_000_000)), GrainId.Create("odd/a", "b"), GrainId.Create("odd", "a/b"), GrainId.Create("odd", "\uFFFD"),
        Of([0xFF]), Of([0xFE]), Of([0xED, 0xA0, 0xBD]), Of([0]), new(new GrainType([0xFF]), IdSpan.Create("key")), new(GrainType.Create("odd"), default),
    ];

    private static readonly string[] Names = ["plain", Long, Long + "y", "\uD83D", "\uD83E", "\uFFFD"];

    private static readonly (GrainId Grain, string Name)[] Pairs =
        [.. Grains.Select(static grain => (grain, Names[0])), .. Names[1..].Select(static name => (Grains[6], name))];

    private readonly IServiceProvider _silo = application.Cluster.Host.Silos[0].ServiceProvider;

    [Fact]
    public async Task Each_has_a_state_of_its_own()
    {
        IGrainStorage storage = _silo.GetRequiredKeyedService<IGrainStorage>("emptied");
        foreach ((int number, (GrainId grain, string name)) in Pairs.Index().Reverse())
        {
            GrainState<Notes> state = new();
            await storage.ReadStateAsync(name, grain, state);
            Assert.False(state.RecordExists);
            state.State!.Lines.Add($"{number}");
            await storage.WriteStateAsync(name, grain, state);
        }

        foreach ((int number, (GrainId grain, string name)) in Pairs.Index())
        {
            GrainState<Notes> state = new();
            await storage.ReadStateAsync(name, grain, state);
            Assert.Equal([$"{number}"], state.State!.Lines);
            await storage.ClearStateAsync(name, grain, state);
            await storage.ReadStateAsync(name, grain, state);
            Assert.False(state.RecordExists);
        }
    }

    [Fact]
    public async Task Each_has_reminders_of_its_own()
    {
        IReminderTable table = _silo.GetRequiredService<IReminderTable>();
        string?[] tags = await Task.WhenAll(Pairs.Select(pair => table.UpsertRow(
            new ReminderEntry { GrainId = pair.Grain, ReminderName = pair.Name, StartAt = DateTime.UtcNow.AddDays(1), Period = TimeSpan.FromDays(1) })));

        ReminderTableData all = await table.ReadRows(0, 0);
        foreach (((GrainId grain, string name), string? tag) in Pairs.Zip(tags))
        {
            Assert.Single(all.Reminders, found => found.GrainId == grain && found.ReminderName == name);
            Assert.Single((await table.ReadRows(grain)).Reminders, found => found.ReminderName == name);
            Assert.Equal(tag, (await table.ReadRow(grain, name))!.ETag);
            Assert.True(await table.RemoveRow(grain, name, tag!));
        }
    }

    [Fact]
    public async Task Each_has_an_entry_of_its_own_in_the_directory()
    {
        IGrainDirectory directory = _silo.GetRequiredKeyedService<IGrainDirectory>("default");
        GrainAddress[] addresses = [.. Grains.Select(grain => new GrainAddress
        {
            GrainId = grain, ActivationId = ActivationId.NewId(), SiloAddress = application.Cluster.Host.Silos[0].SiloAddress,
        })];
        await Task.WhenAll(addresses.Select(address => directory.Register(address)));

        foreach (GrainAddress address in addresses)
        {
            Assert.True(address.Equals(await directory.Lookup(address.GrainId)));
            await directory.Unregister(address);
            Assert.Null(await directory.Lookup(address.GrainId));
        }
    }

    [Fact]
    public async Task A_grain_with_a_long_key_is_activated_stores_and_is_reminded()
    {
        INotebook notebook = application.Cluster.Grains.GetGrain<INotebook>(Long);
        await notebook.WriteAsync("one");
        await notebook.RemindAsync(TimeSpan.FromMilliseconds(200));

        await ApplicationCluster.UntilAsync(static () => Notebook.Reminders.ContainsKey(Long), "the reminder has come");
        await notebook.ForgetReminderAsync();
        Assert.Equal(["one"], await notebook.ReadAsync());
    }

    private static GrainId Of(byte[] key) => new(GrainType.Create("odd"), new IdSpan(key));
}
