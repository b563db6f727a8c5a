using Microsoft.AspNetCore.Components;

namespace RaftOrleans.Web.Dashboard;

/// <summary>The base of all panels: it renders after every change of the shared state, and shows errors of actions.</summary>
public abstract class DashboardPanel : ComponentBase, IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);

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
    /// <param name="within">Time limit by the wall clock, because a stopped world does not answer; null for ten seconds.</param>
    /// <returns>Whether the action succeeded.</returns>
    protected async Task<bool> DoAsync(Func<Task> action, TimeSpan? within = null)
    {
        try
        {
            await action().WaitAsync(within ?? Patience);
            return true;
        }
        catch (TimeoutException)
        {
            Notify(Diagnostic.Parse(CommonTexts.NoAnswer));
        }
        catch (Exception exception) when (exception is LabException or ArgumentException)
        {
            Notify(Diagnostic.Of(exception));
        }

        return false;

        void Notify(Diagnostic reason) => Messages.Warn(CommonTexts.Refused, reason.Paragraph());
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
            StepHistories.Watched watched = await histories.WatchAsync(State.Lab, State.GroupName, Gone);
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
    protected GroupActivity Activity => State.Activities.Of(State.GroupName);

    protected ActivityReport Report => Activity.Latest;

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
