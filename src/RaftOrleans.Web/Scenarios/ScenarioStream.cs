using System.Text.Json;
using System.Threading.Channels;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace RaftOrleans.Web;

/// <summary>One run of a scenario, written to its client while it happens. A slow client does not delay the run, and a lost one cancels it.</summary>
internal sealed class ScenarioStream
{
    private static readonly TimeSpan KeepAlive = TimeSpan.FromSeconds(1);

    private readonly Channel<ScenarioUpdate> _updates = Channel.CreateUnbounded<ScenarioUpdate>();
    private readonly TaskCompletionSource _cancelled = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly LiveScenario _scenario;
    private readonly bool _records;
    private readonly AsyncGate? _turn;
    private volatile TaskCompletionSource? _stop;

    /// <summary>Null until the lab has accepted the run, and for the many runs of a study.</summary>
    private ScenarioBoard? _board;

    public ScenarioStream(ILab lab, Scenario scenario, ScenarioRequest request)
    {
        ScenarioRunOptions options = new()
        {
            Seed = request.Seed,
            KeepGroup = request.Keep,
            RecordsAll = request.Record,
            Narrate = Tell,
            AtStop = request.Step ? WaitAsync : null,
        };
        _records = request.Record;
        _turn = request.Study == true ? StudyRunner.TurnOn(lab) : null;
        _scenario = new LiveScenario(lab, scenario, options)
        {
            RunsOnce = _turn is not null,
            Started = dashboard =>
            {
                _board = request.Study == true ? null : ScenarioBoard.Open(Group);
                Send(new ScenarioUpdate { Started = new ScenarioStart(Group, lab.Capabilities.World, dashboard) });
            },
            Repeating = reason =>
            {
                _board?.Clear();
                Send(new ScenarioUpdate { Repeat = reason });
            },
            Ending = (result, cancellation) => _board?.EndAsync(result, lab.Group(Group), cancellation) ?? Task.CompletedTask,
        };
    }

    public string Group => _scenario.Group;

    /// <returns>Whether the run was waiting at a stop.</returns>
    public bool Continue() => _stop?.TrySetResult() == true;

    /// <summary>Completes when the group is deleted.</summary>
    public Task CancelAsync()
    {
        _cancelled.TrySetResult();
        return _ended.Task;
    }

    /// <exception cref="LabException">The lab has refused the scenario. Nothing is written then.</exception>
    public async Task ServeAsync(HttpContext http)
    {
        ApiServices services = http.RequestServices.GetRequiredService<ApiServices>();
        Task run = RunAsync(services.Stopping);
        try
        {
            await _updates.Reader.WaitToReadAsync(http.RequestAborted);
            EventStream.Begin(http, ScenarioUpdate.ContentType);
            await using ITimer keepAlive = services.Time.CreateTimer(_ => Send(new ScenarioUpdate()), null, KeepAlive, KeepAlive);
            await foreach (ScenarioUpdate update in _updates.Reader.ReadAllAsync(http.RequestAborted))
            {
                await WriteAsync(http, update);
            }
        }
        catch (LabException failure) when (http.Response.HasStarted)
        {
            await WriteAsync(http, new ScenarioUpdate { Error = failure.Message });
        }
        finally
        {
            _cancelled.TrySetResult();
            await run;
        }
    }

    private static async Task WriteAsync(HttpContext http, ScenarioUpdate update)
    {
        await JsonSerializer.SerializeAsync(http.Response.Body, update, ScenarioUpdate.Json, http.RequestAborted);
        await http.Response.WriteAsync("\n", http.RequestAborted);
    }

    private async Task RunAsync(CancellationToken stopping)
    {
        using var cancellation = CancellationTokenSource.CreateLinkedTokenSource(stopping);
        try
        {
            Task<ScenarioResult> running = RunInTurnAsync(cancellation.Token);
            await Task.WhenAny(running, _cancelled.Task);
            await cancellation.CancelAsync();
            ScenarioResult result = await running;
            _board?.Abandon(result.Undecided ?? "its group is gone");
            Send(new ScenarioUpdate { Result = result, Record = _records ? ScenarioRecord.Of(result) : null });
            _updates.Writer.Complete();
        }
        catch (Exception failure)
        {
            Exception reason = failure is OperationCanceledException
                ? new LabException(LabFailure.Unavailable, stopping.IsCancellationRequested ? "the host is stopping" : "the run was cancelled")
                : failure;
            _board?.Abandon(reason.Message);
            _updates.Writer.Complete(reason);
        }

        _ended.SetResult();
    }

    private async Task<ScenarioResult> RunInTurnAsync(CancellationToken cancellation)
    {
        if (_turn is null)
        {
            return await _scenario.RunAsync(cancellation);
        }

        Task entered = _turn.EnterAsync(cancellation);
        if (!entered.IsCompleted)
        {
            // The first line starts the keep-alives.
            Send(new ScenarioUpdate());
        }

        await entered;
        try
        {
            return await _scenario.RunAsync(cancellation);
        }
        finally
        {
            _turn.Leave();
        }
    }

    private async Task WaitAsync(ScenarioStop stop, CancellationToken cancellation)
    {
        _stop = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _board?.Wait(stop);
        Send(new ScenarioUpdate { Stop = stop });
        try
        {
            await _stop.Task.WaitAsync(cancellation);
        }
        finally
        {
            _board?.Continue();
        }
    }

    private void Tell(TimelineEntry step)
    {
        _board?.Tell(step);
        Send(new ScenarioUpdate { Step = step, Telling = step.Telling });
    }

    private void Send(ScenarioUpdate update) => _updates.Writer.TryWrite(update);
}
