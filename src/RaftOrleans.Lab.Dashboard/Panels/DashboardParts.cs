using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace RaftOrleans.Lab.Dashboard;

internal static class DashboardParts
{
    /// <summary>
    /// Adds the services of the dashboard's components. The host supplies the <see cref="ILab"/> and the <see cref="TimeProvider"/>.
    /// </summary>
    public static IServiceCollection AddDashboardParts(this IServiceCollection services)
    {
        services.AddScoped<RenderBatch>();
        services.AddScoped<PageMessages>();
        services.AddScoped<PageDialogs>();
        services.AddSingleton<GroupWatches>();
        services.AddSingleton<GroupActivities>();
        services.AddScoped<DashboardState>();
        services.AddScoped<GroupActions>();
        services.AddScoped<Shortcuts>();
        services.TryAddSingleton<StateMachineRegistry>();
        services.TryAddSingleton(GroupRules.Default);
        services.AddSingleton<StepHistories>();
        services.AddSingleton<RunComparer>();
        services.AddSingleton<SavedRuns>();
        services.AddSingleton<RunOpener>();
        services.AddScoped<RunVisit>();
        services.AddSingleton<KeptFiles>();
        services.AddSingleton<ScenarioPlays>();
        services.AddScoped<ScenarioDesk>();
        services.AddScoped<StudyDesk>();
        services.TryAddSingleton<ISearchMachine, ThreadedSearch>();
        services.AddSingleton<SearchPlays>();
        services.AddScoped<SearchDesk>();
        services.AddSingleton<KnownFindings>();
        return services;
    }
}
