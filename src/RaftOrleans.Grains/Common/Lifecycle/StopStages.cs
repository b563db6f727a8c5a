using Microsoft.Extensions.Hosting;

namespace RaftOrleans.Grains;

/// <summary>How far the stop of this silo has come. Thread-safe.</summary>
internal sealed class StopStages(IHostApplicationLifetime? host = null)
{
    private volatile StopStage _reached;
    private volatile bool _isCutOff;

    /// <remarks>A host first stops its web server and other services. Other silos must already stay for it then.</remarks>
    public StopStage Current => _reached == StopStage.Running && IsHostStopping ? StopStage.Begun : _reached;

    /// <summary>Whether the silo has given up on the list of silos. Its status then never changes.</summary>
    public bool IsCutOff => _isCutOff;

    private bool IsHostStopping =>
        host is { ApplicationStarted.IsCancellationRequested: true, ApplicationStopping.IsCancellationRequested: true };

    public void Reach(StopStage stage) => _reached = stage;

    public void CutOff() => _isCutOff = true;
}
