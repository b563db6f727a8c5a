using System.Diagnostics.Metrics;
using Microsoft.Extensions.DependencyInjection;

namespace RaftOrleans.Grains;

/// <summary>Surveys the cluster and measures the disk for <see cref="ClusterMetrics"/>, but only while they have a listener.</summary>
/// <param name="measureDisk">Returns null if the silo has no files, or cannot measure their disk.</param>
internal sealed class ClusterSampler(ClusterMetrics metrics, Func<Task<ClusterView>> survey, Func<(long Free, long Total)?> measureDisk) : SiloWorker
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);

    private Task _surveying = Task.CompletedTask;
    private Task _measuring = Task.CompletedTask;

    public ClusterSampler(ClusterMetrics metrics, IServiceProvider services)
        : this(metrics, () => services.GetRequiredService<ClusterWatch>().SurveyAsync(), () => services.GetService<WriteAheadLog>()?.Files.Space)
    {
    }

    public static void AddTo(IServiceCollection services)
    {
        services.AddMetrics().AddSingleton(static provider => new ClusterMetrics(
            provider.GetRequiredService<IMeterFactory>().Create(RaftMeter.Name, typeof(RaftMeter).Assembly.GetName().Version?.ToString(3)),
            provider.GetRequiredService<ILocalSiloDetails>().Name,
            TimeProvider.System));
        Add<ClusterSampler>(services);
    }

    /// <summary>Starts a survey and a measurement. One that hangs is not started again, and does not delay the other.</summary>
    public Task SampleAsync()
    {
        if (metrics.IsListenedTo)
        {
            _surveying = _surveying.IsCompleted ? Task.Run(SurveyAsync) : _surveying;
            _measuring = _measuring.IsCompleted ? Task.Run(() => metrics.SetDisk(measureDisk())) : _measuring;
        }

        return Task.WhenAll(_surveying, _measuring);
    }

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
