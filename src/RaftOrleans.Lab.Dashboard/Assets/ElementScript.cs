using Microsoft.AspNetCore.Components;
using Microsoft.JSInterop;

namespace RaftOrleans.Lab.Dashboard;

/// <summary>
/// The script of a component: a module whose <c>attach</c> takes the component's element and the component, and returns an object with
/// functions, one of them <c>detach</c>. The element is drawn before its script listens, so the script marks it with a class when it does.
/// </summary>
/// <remarks>
/// The component may be gone before its script is loaded, and the browser at any time. Neither is an error. A script that fails leaves
/// its component without motion, and is reported in the browser's console: an exception would end the whole page.
/// </remarks>
internal sealed class ElementScript<T>(IJSRuntime runtime, string file, T component) : IAsyncDisposable
    where T : class
{
    private readonly DotNetObjectReference<T> _component = DotNetObjectReference.Create(component);
    private IJSObjectReference? _attached;
    private bool _isOver;

    public bool IsAttached => _attached is not null && !_isOver;

    public Task AttachAsync(ElementReference element) => TryAsync(async () =>
    {
        await using IJSObjectReference module = await runtime.InvokeAsync<IJSObjectReference>("import", $"./_dashboard/{file}");
        if (!_isOver)
        {
            _attached = await module.InvokeAsync<IJSObjectReference>("attach", element, _component);
        }

        if (_isOver)
        {
            await DetachAsync();
        }
    });

    /// <summary>Calls a function of the script, if it is attached.</summary>
    public Task CallAsync(string what, params object?[] arguments) =>
        IsAttached ? TryAsync(() => _attached!.InvokeVoidAsync(what, arguments).AsTask()) : Task.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        _isOver = true;
        _component.Dispose();
        await TryAsync(DetachAsync);
    }

    private async Task DetachAsync()
    {
        if (_attached is { } attached)
        {
            _attached = null;
            await attached.InvokeVoidAsync("detach");
            await attached.DisposeAsync();
        }
    }

    private async Task TryAsync(Func<Task> call)
    {
        try
        {
            try
            {
                await call();
            }
            catch (JSException failure) when (!_isOver)
            {
                await runtime.InvokeVoidAsync("console.error", $"{file} failed: {failure.Message}");
            }
        }
        catch (Exception gone) when (gone is JSDisconnectedException or JSException or OperationCanceledException)
        {
            // The component or the browser has gone, or the browser did not answer in time.
        }
    }
}
