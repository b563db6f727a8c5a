using System.Text.Json;
using Microsoft.JSInterop;
using RaftOrleans.Lab;
using RaftOrleans.Simulation;
using RaftOrleans.Lab.Dashboard;

namespace RaftOrleans.Browser;

/// <summary>Searches in a worker of the page, so that the page goes on.</summary>
internal sealed class WorkerSearch(IJSRuntime script) : ISearchMachine
{
    public async Task<SearchSummary> SearchAsync(SearchForm form, Action<SwarmProgress> progress, CancellationToken stop)
    {
        SwarmProgress? latest = null;
        await using PageWorker worker = await PageWorker.StartAsync(
            script, text => progress(latest = JsonSerializer.Deserialize(text, SearchJson.Default.SwarmProgress)!));
        try
        {
            string asked = JsonSerializer.Serialize(form, SearchJson.Default.SearchForm);
            string summary = await worker.CallAsync("Search", asked).WaitAsync(stop);
            return JsonSerializer.Deserialize(summary, SearchJson.Default.SearchSummary)!;
        }
        catch (OperationCanceledException)
        {
            return SearchSummary.Interrupted(form, latest);
        }
    }

    public async Task<FailingRun> ShrinkAsync(FailingRun found, Action<int, SearchPlan> progress, CancellationToken stop)
    {
        SearchPlan smallest = found.Plan;
        await using PageWorker worker = await PageWorker.StartAsync(script, text =>
        {
            ShrinkStep step = JsonSerializer.Deserialize<ShrinkStep>(text)!;
            smallest = step.Smallest;
            progress(step.Runs, smallest);
        });
        try
        {
            return FailingRun.Parse(await worker.CallAsync("Shrink", found.ToJson()).WaitAsync(stop));
        }
        catch (OperationCanceledException)
        {
            return FailingRun.Of(SearchRun.Execute(smallest, found.Rule), found.Rule);
        }
    }
}

/// <summary>A worker of the page, which calls <see cref="SearchWorker"/>.</summary>
internal sealed class PageWorker : IAsyncDisposable
{
    private readonly Action<string>? _told;
    private readonly DotNetObjectReference<PageWorker> _self;
    private IJSObjectReference _worker = null!;
    private TaskCompletionSource<string> _answer = new();

    private PageWorker(Action<string>? told)
    {
        _told = told;
        _self = DotNetObjectReference.Create(this);
    }

    /// <param name="told">Gets what the worker tells while it computes.</param>
    public static async Task<PageWorker> StartAsync(IJSRuntime script, Action<string>? told = null)
    {
        PageWorker worker = new(told);
        await using IJSObjectReference module = await script.InvokeAsync<IJSObjectReference>("import", "./site.js");
        worker._worker = await module.InvokeAsync<IJSObjectReference>("startWorker", worker._self);
        return worker;
    }

    public async Task<string> CallAsync(string method, string argument)
    {
        _answer = new TaskCompletionSource<string>();
        await _worker.InvokeVoidAsync("call", method, argument);
        return await _answer.Task;
    }

    [JSInvokable]
    public void Tell(string text) => _told?.Invoke(text);

    [JSInvokable]
    public void Answer(string text) => _answer.TrySetResult(text);

    [JSInvokable]
    public void Fail(string reason) => _answer.TrySetException(new LabException(LabFailure.Unavailable, reason));

    public async ValueTask DisposeAsync()
    {
        await _worker.InvokeVoidAsync("end");
        await _worker.DisposeAsync();
        _self.Dispose();
    }
}
