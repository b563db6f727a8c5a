using System.Diagnostics.Metrics;
using Microsoft.Extensions.DependencyInjection;

namespace RaftOrleans.Grains;

/// <summary>Surveys the cluster for <see cref="ClusterMetrics"/>, but only while they have a listener.</summary>
internal sealed class ClusterSampler(ClusterMetrics metrics, ClusterSurvey survey, [Clock] TimeProvider time) : SiloWorker(time)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);

    private Task _surveying = Task.CompletedTask;

    public static void AddTo(IServiceCollection services)
    {
        services.AddMetrics().AddSingleton(static provider => new ClusterMetrics(
            provider.GetRequiredService<IMeterFactory>().Create(RaftMeter.Name, typeof(RaftMeter).Assembly.GetName().Version?.ToString(3)),
            provider.GetRequiredService<ILocalSiloDetails>().Name,
            provider.GetClock()));
        Add<ClusterSampler>(services);
    }

    /// <summary>Starts a survey, unless the last one hangs.</summary>
    public Task SampleAsync() => _surveying = metrics.IsListenedTo && _surveying.IsCompleted ? Task.Run(SurveyAsync) : _surveying;

    protected override async Task RunAsync(CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            SampleAsync().Ignore();
            await DelayAsync(Interval, stop);
        }
    }

    private async Task SurveyAsync()
    {
        try
        {
            metrics.SetSurvey(await survey());
        }
        catch (Exception)
        {
            // The health check reports the reason.
            metrics.SetSurvey(null);
        }
    }
}
