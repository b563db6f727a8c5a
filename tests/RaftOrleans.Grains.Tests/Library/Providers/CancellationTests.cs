using Microsoft.Extensions.DependencyInjection;
using Orleans.GrainDirectory;
using Orleans.Storage;
using Orleans.Transactions;
using RaftOrleans.RegisterSilo;
using RaftOrleans.Testing;

namespace RaftOrleans.Grains.Tests.Providers;

[Tier(Tier.Gate)]
public sealed class CancellationTests
{
    [Fact]
    public async Task Each_provider_stops_waiting_for_a_majority_when_its_token_is_cancelled()
    {
        await using RaftTestSilos silos = await RaftTestSilos.StartAsync(
            3, static silo => silo.AddRaftGrainStorageAsDefault().UseRaftReminders().AddRaftGrainDirectory("raft"));
        IServiceProvider services = silos[0].Services;
        IGrainStorage storage = services.GetRequiredService<IGrainStorage>();
        IReminderTable reminders = services.GetRequiredService<IReminderTable>();
        IGrainDirectory directory = services.GetRequiredKeyedService<IGrainDirectory>("raft");
        (GrainId grain, GrainState<Books> state) = (GrainId.Create("account", "ada"), new(new Books()));
        GrainAddress address = new() { GrainId = grain, SiloAddress = services.GetRequiredService<ILocalSiloDetails>().SiloAddress };
        using CancellationTokenSource late = new();

        // The second write would conflict if the first had been sent.
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => storage.WriteStateAsync("s", grain, state, new(canceled: true)));
        await storage.WriteStateAsync("s", grain, state, late.Token);
        silos.Cut([silos[0]], [silos[1], silos[2]]);
        Task[] calls =
        [
            storage.WriteStateAsync("s", grain, state, late.Token),
            storage.ClearStateAsync("s", grain, state, late.Token),
            storage.ReadStateAsync("s", grain, state, late.Token),
            storage.ReadStateAsync("t", grain, new GrainState<TransactionalStateRecord<Books>>(), late.Token),
            reminders.UpsertRow(new ReminderEntry { GrainId = grain, ReminderName = "bill" }, late.Token),
            reminders.RemoveRow(grain, "bill", "1", late.Token),
            reminders.ReadRow(grain, "bill", late.Token),
            reminders.ReadRows(grain, late.Token),
            reminders.ReadRows(0, 0, late.Token),
            directory.Register(address, late.Token),
            directory.Lookup(grain, late.Token),
            directory.Unregister(address, late.Token),
            services.GetRequiredService<IMembershipTable>().ReadAllAsync(late.Token),
        ];

        await late.CancelAsync();

        await Assert.AllAsync(calls, static call => Assert.ThrowsAnyAsync<OperationCanceledException>(() => call));
    }
}
