using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Logging;

namespace RaftOrleans.Grains;

/// <summary>Follows the group, and gives each new state of it to the configuration. No failure stops it.</summary>
/// <remarks>Its start waits for the first values without a limit. The silo runs by then, because their majority may need it.</remarks>
/// <param name="isRestoring">Whether a restore at the first start may still bring the values.</param>
internal sealed partial class ConfigurationWatcher(
    IRaftGroups groups,
    GroupClient client,
    GroupConfigurationProvider provider,
    GuardedOptions options,
    Func<CancellationToken, Task<bool>> isRestoring,
    TimeProvider time,
    ILogger logger)
    : IHealthCheck, IHeldData, IDisposable
{
    private static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(1);

    /// <summary>The smallest query: only the index of its answer matters.</summary>
    private static readonly ReadOnlyMemory<byte> AnyQuery = KeyValueQuery.List("", "", 1);

    private readonly ILogger _logger = new GuardedLogger(logger);
    private readonly CancellationTokenSource _stop = new();
    private readonly TaskCompletionSource _ready = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly AsyncGate _reading = new();
    private Task? _watching;
    private volatile string? _problem = "the shared values have not arrived yet";

    /// <summary>Begins to watch, unless an earlier step of the start has.</summary>
    /// <returns>Completes when the first values are in use.</returns>
    public Task Begin()
    {
        options.Rejected = LogRejected;
        _watching ??= Task.Run(() => WatchAsync(_stop.Token), CancellationToken.None);
        return _ready.Task;
    }

    public async Task StartAsync(CancellationToken cancellationToken)
    {
        StartProgress progress = new(_logger, time);
        while (!await Begin().EndsWithinAsync(RetryAfter, time, CancellationToken.None).WaitAsync(cancellationToken))
        {
            progress.Waits("for the shared configuration; its group needs a majority of its nodes, and a restore must end first");
        }

        await _ready.Task;
    }

    public async Task StopAsync(CancellationToken cancellationToken)
    {
        await _stop.CancelAsync();
        await (_watching ?? Task.CompletedTask).WaitAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <remarks>The container calls this once for each registration, and also if the host was not stopped.</remarks>
    public void Dispose() => _stop.Cancel();

    public Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default)
    {
        // Never unhealthy: all silos have the same values, and a restart does not repair them.
        string problems = Diagnostic.All(options.Problems.Prepend(_problem).OfType<string>());
        return Task.FromResult(problems.Length == 0 ? HealthCheckResult.Healthy("the shared values are in use") : HealthCheckResult.Degraded(problems));
    }

    public Task ForgetAsync(string[] groups, string[]? grainTypes) =>
        groups.Contains(client.Name) && _ready.Task.IsCompletedSuccessfully ? RefreshAsync(_stop.Token) : Task.CompletedTask;

    private async Task WatchAsync(CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            try
            {
                await FollowAsync(stop);
            }
            catch (Exception failure)
            {
                if (!stop.IsCancellationRequested)
                {
                    _problem = Diagnostic.Because("the shared values cannot be read", failure.Message);
                    LogNotRead(failure);
                }

                await Task.Delay(RetryAfter, time, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }

        _ready.TrySetCanceled(stop);
    }

    private async Task FollowAsync(CancellationToken stop)
    {
        while (!_ready.Task.IsCompleted && await isRestoring(stop))
        {
            await Task.Delay(RetryAfter, time, stop);
        }

        try
        {
            // An Orleans client cannot refer to a grain before it has connected.
            await groups.Group(client.Name).GetStateMachineAsync(stop);
        }
        catch (LabException failure) when (failure.Reason == LabFailure.NotFound)
        {
            // A new cluster has no values, and creates the group only when enough silos have started.
            _problem = null;
            NoteReady();
        }

        ReadAnswer change = await client.AskWithoutLimitAsync(AnyQuery, stop);
        for (bool isFirst = true; ; isFirst = false)
        {
            if (!await RefreshAsync(stop) && isFirst)
            {
                _problem = null;
            }

            NoteReady();
            change = await client.AskAfterChangeAsync(AnyQuery, change, stop);
        }
    }

    private void NoteReady()
    {
        options.HasValues = true;
        _ready.TrySetResult();
    }

    /// <summary>One at a time, so that earlier values never replace later ones.</summary>
    /// <returns>Whether the values have changed.</returns>
    private async Task<bool> RefreshAsync(CancellationToken stop)
    {
        await _reading.EnterAsync(stop);
        try
        {
            ConfigurationEntries entries = await ConfigurationEntries.ReadAsync(query => client.AskWithoutLimitAsync(query, stop));
            if (!provider.Use(entries.ToValues()))
            {
                return false;
            }

            if (!_ready.Task.IsCompleted)
            {
                options.ForgetEarlierValues();
            }

            Announce();
            return true;
        }
        finally
        {
            _reading.Leave();
        }
    }

    private void Announce()
    {
        options.Retry();
        try
        {
            provider.Announce();
            _problem = null;
        }
        catch (Exception failure)
        {
            _problem = $"a callback has failed at the last change of the shared values: {failure.GetBaseException().Message}";
            LogCallbackFailed(failure);
        }
    }

    [LoggerMessage(Level = LogLevel.Error, Message = "The shared configuration is not in use as a whole, because {Reason}")]
    private partial void LogRejected(string reason, Exception failure);

    [LoggerMessage(Level = LogLevel.Error, Message = "A callback has failed at a change of the shared configuration; the new values are in use")]
    private partial void LogCallbackFailed(Exception failure);

    [LoggerMessage(Level = LogLevel.Warning, Message = "The shared configuration cannot be read; the next attempt follows")]
    private partial void LogNotRead(Exception failure);
}
