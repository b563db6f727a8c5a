using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace RaftOrleans.Grains.Tests.Hosting;

/// <summary>Groups serve until the last grain of the application is deactivated.</summary>
[Tier(Tier.Gate)]
public sealed class StopOrderTests
{
    [Fact]
    public async Task The_only_silo_serves_its_kept_busy_and_newly_activated_grains_with_all_providers()
    {
        await using DiarySilos silos = new(founders: 0);
        silos.Application = static builder => builder.UseOrleans(static silo => silo.AddRaftGrainDirectoryAsDefault());
        await silos.StartAsync(0);
        await silos.UntilGroupsExistAsync();
        (IDiary kept, IDiary busy) = (silos.Diary(0, "kept"), silos.Diary(0, "busy"));
        IDiaryWorker worker = silos[0].Get<IGrainFactory>().GetGrain<IDiaryWorker>("worker");
        await kept.ReadAsync();
        silos.Diaries.BeforeSaving["kept"] = async grain =>
        {
            await grain.RegisterOrUpdateReminder("later", TimeSpan.FromDays(1), TimeSpan.FromDays(1));
            await worker.WakeAsync();
            busy.WorkAsync().Ignore();
            await silos.Diaries.Works.Task;
        };

        await silos.StopAsync();

        Assert.Equal(["busy", "kept", "worker"], silos.Diaries.Saved.Order());
        Assert.DoesNotContain(silos.Logged, static line => line.Contains("may not be saved", StringComparison.Ordinal));
        await silos.StartAsync(0);
        Assert.Equal("busy", await silos.Diary(0, "busy").ReadAsync());
        Assert.NotNull(await silos[0].Get<IReminderTable>().ReadRow(kept.GetGrainId(), "later"));
    }

    [Theory]
    [Tier(Tier.Long)]
    [InlineData(3)]
    [InlineData(0)]
    public async Task Silos_that_stop_together_keep_their_majority_for_a_slower_one_without_nodes(int founders)
    {
        await using DiarySilos silos = new(founders);
        (string, string)[] settings = founders == 0 ? silos.OneOfThree : [];
        await Task.WhenAll(Enumerable.Range(0, 3).Select(silo => silos.StartAsync(silo, settings)));
        await silos.UntilGroupsExistAsync();
        await silos.StartAsync(3, [.. settings, ("Raft:HoldsNodes", "false")]);
        StopStages[] others = [.. Enumerable.Range(0, 3).Select(silo => silos[silo].Get<StopStages>())];
        IDiary last = silos.Diary(3, "last");
        await silos.Diary(3, "first").ReadAsync();
        silos.Diaries.BeforeSaving["first"] = _ => last.ReadAsync();
        silos.Diaries.BeforeSaving["last"] = _ => UntilOthersReachAsync(StopStage.Saved);

        // The slower host first stops its other services.
        silos[3].Get<IHostApplicationLifetime>().StopApplication();
        Task stopping = Task.WhenAll(Enumerable.Range(0, 3).Select(silos.StopAsync));
        await UntilOthersReachAsync(StopStage.Leaving);
        await Task.WhenAll(stopping, silos.StopAsync(3));

        Assert.True(silos.Diaries.Saved.Order().SequenceEqual(["first", "last"]), string.Join('\n', silos.Logged));

        Task UntilOthersReachAsync(StopStage stage) =>
            silos.UntilAsync(() => others.All(silo => silo.Current >= stage), $"the other silos are at {stage}");
    }

    [Fact]
    public async Task A_stop_without_a_majority_ends_promptly_and_names_what_is_not_saved()
    {
        await using DiarySilos silos = new(founders: 3);
        silos.Application = static builder => builder.Services.Configure<HostOptions>(
            static host => host.ShutdownTimeout = TimeSpan.FromHours(1));
        await silos.StartAsync(0, 1, 2);
        await silos.UntilGroupsExistAsync();
        IDiaryWorker worker = silos[0].Get<IGrainFactory>().GetGrain<IDiaryWorker>("lost");
        await silos.Diary(0, "lost").ReadAsync();
        await worker.WakeAsync();

        // Orleans' directory may deactivate the diary when the other silos leave.
        StopStages stop = silos[0].Get<StopStages>();
        silos.Diaries.BeforeSaving["lost"] = _ => silos.UntilAsync(() => stop.Current != StopStage.Running, "its silo stops");
        await Task.WhenAll(silos.StopAsync(1), silos.StopAsync(2));

        await silos.StopAsync(0).WaitAsync(TestGroup.Patience);

        string log = string.Join('\n', silos.Logged);
        Assert.Empty(silos.Diaries.Saved);
        Assert.Matches(@"Error: Group '\S+Default\S+' did not answer .* 1 grain\(s\) may not be saved: diary/lost", log);
        Assert.Matches(@"Error: Group 'diaries' did not answer .* 2 grain\(s\) may not be saved: .*diaryworker/lost", log);
    }

    [Fact]
    public async Task The_timeout_of_the_host_ends_the_stop_and_the_log_names_the_grain_that_was_still_busy()
    {
        await using DiarySilos silos = new(founders: 0);
        await silos.StartAsync(0);
        await silos.Diary(0, "endless").ReadAsync();
        using CancellationTokenSource timeout = new();
        silos.Diaries.BeforeSaving["endless"] = _ => Task.WhenAll(timeout.CancelAsync(), new TaskCompletionSource().Task);

        await silos[0].StopAsync(timeout.Token).WaitAsync(TestGroup.Patience);

        Assert.Matches("Error: The host's ShutdownTimeout .* may not be saved: .*diary/endless", string.Join('\n', silos.Logged));
    }
}
