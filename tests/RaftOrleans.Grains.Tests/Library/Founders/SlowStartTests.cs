using Microsoft.Extensions.Options;
using Orleans.Configuration;

namespace RaftOrleans.Grains.Tests.Founders;

[Tier(Tier.Gate)]
public sealed class SlowStartTests
{
    [Fact]
    public async Task Calls_to_the_list_of_silos_outlast_their_limit_until_the_silo_has_started()
    {
        await using TestFounders founders = new(1);
        await founders.StartAsync(1);
        using WatchedLog log = new();
        await using FoundingGroup silo = new(founders.MembersOf(0) with { Patience = TimeSpan.FromMilliseconds(50) }, null, log);
        await silo.StartAsync(CancellationToken.None).WaitAsync(TestFounders.Patience);
        DocumentMembershipTable table = new(silo.SiloDocuments, Options.Create(new ClusterOptions()));
        await founders.StopAsync(1);

        Task initializing = table.InitializeMembershipTable(true);
        Task<long?> writing = silo.SiloDocuments.WriteAsync("list", 0, "one"u8.ToArray());
        await Assert.ThrowsAsync<IOException>(() => silo.Documents.ReadAsync("list"));
        await log.UntilAsync($"This silo waits until 1 of the founding silos run and answer: {founders.MembersOf(0).Addresses[0]} cannot be reached");
        await founders.StartAsync(1);

        await initializing.WaitAsync(TestFounders.Patience);
        Assert.NotNull(await writing.WaitAsync(TestFounders.Patience));
        silo.OnStarted();
        await founders.StopAsync(1);
        await Assert.ThrowsAsync<IOException>(() => table.InitializeMembershipTable(true).WaitAsync(TestFounders.Patience));
    }

    [Fact]
    public async Task A_start_that_waits_can_be_cancelled()
    {
        await using TestFounders founders = new(1);
        await using FoundingGroup silo = founders.NewClient();
        using CancellationTokenSource start = new();
        Task starting = silo.StartAsync(start.Token);

        await start.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => starting.WaitAsync(TestFounders.Patience));
    }

    [Fact]
    public void A_reason_is_logged_once_and_becomes_a_warning_each_minute()
    {
        using WatchedLog log = new();
        ManualTime time = new();
        StartProgress progress = new(log, time);

        for (int second = 0; second < 100; second++)
        {
            progress.Waits("for n2");
            time.Advance(TimeSpan.FromSeconds(1));
        }

        Assert.Equal(["Information: This silo waits for n2", "Warning: This silo waits for n2", "Warning: This silo waits for n2"], log.Take());
    }
}
