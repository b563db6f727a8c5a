using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RaftOrleans.Grains.Tests.Providers;
using RaftOrleans.Lab;

namespace RaftOrleans.Grains.Tests.Hosting;

/// <summary>Groups exist before the application's startup tasks need them.</summary>
[Tier(Tier.Gate)]
public sealed class StartOrderTests
{
    [Fact]
    [Tier(Tier.Long)]
    public async Task At_the_first_start_of_three_silos_a_startup_task_finds_all_groups_and_registers_a_reminder()
    {
        await using DiarySilos silos = new(founders: 3);
        silos.Application = static builder => builder.UseOrleans(static silo => silo.AddStartupTask(static (services, _) =>
        {
            StartStages stages = services.GetRequiredService<StartStages>();
            Assert.All(services.GetServices<GroupSpecification>(), group => Assert.True(stages.WhenCreated(group.Name).IsCompleted));
            return services.GetRequiredService<IGrainFactory>().GetGrain<INotebook>("started").RemindAsync(TimeSpan.FromDays(1));
        }));

        await silos.StartAsync(0, 1, 2);

        Assert.Single((await silos[0].Get<IReminderTable>().ReadRows(0, 0)).Reminders);
    }

    [Fact]
    public async Task A_startup_task_does_not_wait_for_silos_that_may_start_only_after_this_one()
    {
        await using DiarySilos silos = new(founders: 0);
        bool hasRun = false;
        silos.Application = builder => builder.UseOrleans(silo => silo.AddStartupTask((_, _) => Task.FromResult(hasRun = true)));

        await silos.StartAsync(0, silos.OneOfThree).WaitAsync(TestGroup.Patience);

        Assert.True(hasRun);
    }
}
