using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace RaftOrleans.Grains;

/// <summary>A typed group that the application has registered.</summary>
/// <param name="Find">Gives its agreement.</param>
internal sealed record VersionedGroup(string Name, Func<IServiceProvider, VersionAgreement> Find);

/// <summary>
/// Lets the typed groups note what their nodes know when a silo starts. That is when it can change: the last updated silo allows the new commands,
/// and a silo that was rolled back forbids them again.
/// </summary>
internal sealed partial class VersionAnnouncer(
    IEnumerable<VersionedGroup> groups,
    IServiceProvider services,
    ILogger<VersionAnnouncer> logger,
    [Clock] TimeProvider time,
    StartStages? stages = null)
    : SiloWorker(time)
{
    /// <summary>The pauses double, so silent nodes are asked for about two minutes. After that their own silos announce them.</summary>
    private const int MaxAttempts = 11;

    /// <summary>From this attempt on, a group that has never agreed does so without its silent nodes.</summary>
    private const int BeginsAtAttempt = 6;

    /// <summary>After a restart all groups exist at once. Each survey starts the nodes and the control of its group.</summary>
    private const int AtOnce = 16;

    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan FirstTurn = TimeSpan.FromSeconds(5);

    private readonly ILogger _logger = logger;
    private readonly AsyncGate _surveys = new(AtOnce);

    /// <remarks>A silo without nodes may register a typed group, and has nothing to announce.</remarks>
    protected override Task RunAsync(CancellationToken stop) => stages is null
        ? Task.CompletedTask
        : Task.WhenAll(groups.Select(group => AnnounceAsync(group, stages.WhenCreated(group.Name), stop)));

    private async Task AnnounceAsync(VersionedGroup group, Task created, CancellationToken stop)
    {
        try
        {
            await created.WaitAsync(stop);
            for (int attempt = 1; attempt <= MaxAttempts; attempt++)
            {
                if ((await SurveyAsync(group.Find(services), mayBegin: attempt >= BeginsAtAttempt, stop)).IsComplete)
                {
                    break;
                }

                await Task.Delay(FirstPause * (1 << attempt), Time, stop);
            }

            if (group.Find(services).ContractGap is { } gap)
            {
                LogContractGap(group.Name, gap);
            }
        }
        catch (Exception failure)
        {
            // The first command that needs an agreement tries again.
            if (!stop.IsCancellationRequested)
            {
                LogFailed(group.Name, failure.Message);
            }
        }
    }

    private async Task<VersionSurvey> SurveyAsync(VersionAgreement agreement, bool mayBegin, CancellationToken stop)
    {
        Backoff turns = new(Time, FirstTurn);
        while (true)
        {
            try
            {
                return await _surveys.RunAsync(TakeTurnAsync, stop);
            }
            catch (OperationCanceledException) when (!stop.IsCancellationRequested)
            {
                // A group without a majority gives its place to the next one.
            }
        }

        async Task<VersionSurvey> TakeTurnAsync()
        {
            using TimeLimit turn = new(services.GetRequiredService<SiloLoad>().Stretch(turns.Pause), Time, stop);
            return await agreement.UpdateAsync(mayBegin, turn.Token).WaitAsync(turn.Token);
        }
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "Group '{Group}' could not note which commands its nodes know: {Reason}")]
    private partial void LogFailed(string group, string reason);

    [LoggerMessage(Level = LogLevel.Warning, Message = "The stored contract of group '{Group}' is incomplete: {Reason}")]
    private partial void LogContractGap(string group, string reason);
}
