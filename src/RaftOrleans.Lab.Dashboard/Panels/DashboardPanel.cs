using Microsoft.AspNetCore.Components;

namespace RaftOrleans.Lab.Dashboard;

/// <summary>The base of all panels: it renders after every change of the shared state, and shows errors of actions.</summary>
public abstract class DashboardPanel : ComponentBase, IDisposable
{
    private readonly List<IDisposable> _disposables = [];
    private readonly CancellationTokenSource _gone = new();
    private bool _isOver;

    [Inject]
    public DashboardState State { get; set; } = null!;

    [Inject]
    public Shortcuts Shortcuts { get; set; } = null!;

    [Inject]
    public PageMessages Messages { get; set; } = null!;

    /// <summary>Cancelled when the panel is disposed.</summary>
    protected CancellationToken Gone => _gone.Token;

    [Inject]
    private RenderBatch Batch { get; set; } = null!;

    public void Dispose()
    {
        Dispose(isDisposing: true);
        GC.SuppressFinalize(this);
    }

    protected override void OnInitialized() => Own(State.Subscribe(OnChanged));

    /// <summary>Called before the panel renders after a change of the group, the selection or the address.</summary>
    protected virtual Task OnStateChangedAsync() => Task.CompletedTask;

    /// <summary>Runs an action and shows its error, if any, as a message.</summary>
    /// <remarks>It has no timeout of its own. Calls count the group's time, so they wait while the user has stopped that.</remarks>
    /// <returns>Whether the action succeeded.</returns>
    protected async Task<bool> DoAsync(Func<Task> action)
    {
        try
        {
            await action();
            return true;
        }
        catch (OperationCanceledException) when (State.Left.IsCancellationRequested || Gone.IsCancellationRequested)
        {
            // The user has left.
        }
        catch (Exception exception) when (exception is LabException or ArgumentException)
        {
            Messages.Warn(CommonTexts.Refused, Diagnostic.Of(exception).Paragraph());
        }

        return false;
    }

    protected Task DoAsync(Action action) => DoAsync(() =>
    {
        action();
        return Task.CompletedTask;
    });

    /// <summary>Disposes something together with the panel, or at once if that is gone already.</summary>
    protected void Own(IDisposable disposable)
    {
        _disposables.Add(disposable);
        if (_isOver)
        {
            disposable.Dispose();
        }
    }

    /// <summary>Records the steps of the group for as long as the panel is shown.</summary>
    /// <returns>Null if the world cannot report steps, or the page has gone.</returns>
    private protected async Task<StepHistory?> WatchStepsAsync(StepHistories histories)
    {
        try
        {
            StepHistories.Watched watched = await histories.WatchAsync(State.Lab, State.GroupName, State.Life, Gone);
            Own(watched);
            return watched.History;
        }
        catch (Exception failure) when (failure is LabException or OperationCanceledException)
        {
            return null;
        }
    }

    protected virtual void Dispose(bool isDisposing)
    {
        _isOver = true;
        if (isDisposing)
        {
            _gone.Cancel();
            _disposables.ForEach(static disposable => disposable.Dispose());
        }
    }

    private void OnChanged() => _ = InvokeAsync(async () =>
    {
        await OnStateChangedAsync();
        await Batch.AddAsync(StateHasChanged);
    });
}

/// <summary>A panel that shows a <see cref="GroupActivity"/> and keeps it working.</summary>
public abstract class ActivityPanel : DashboardPanel
{
    private static readonly ActivityReport NoReport = new();

    protected GroupActivity Activity => State.Activities.Of(State.GroupName);

    /// <summary>Empty until the activity has seen the group that the page shows.</summary>
    protected ActivityReport Report => Activity.Latest is var latest && latest.Life == State.Life ? latest : NoReport;

    private protected IReadOnlyList<KnownSession> Sessions => Report.Number > 0 ? Activity.Sessions.All : [];

    protected virtual bool WantsStates => false;

    protected override void OnInitialized()
    {
        base.OnInitialized();
        Activity.Want(WantsStates);
    }

    protected override Task OnStateChangedAsync()
    {
        Activity.Want(WantsStates);
        return base.OnStateChangedAsync();
    }
}
