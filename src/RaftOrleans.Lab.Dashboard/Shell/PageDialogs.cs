namespace RaftOrleans.Lab.Dashboard;

/// <summary>The dialog that one browser shows, if any.</summary>
internal sealed class PageDialogs
{
    private TaskCompletionSource<bool>? _answer;

    /// <summary>Called when a dialog opens or closes.</summary>
    internal Action? Changed { get; set; }

    /// <summary>Null if none is open.</summary>
    internal PageDialog? Open { get; private set; }

    /// <summary>Asks whether to do something.</summary>
    /// <returns>False if the user closes the dialog in any other way.</returns>
    public Task<bool> AskAsync(string title, string question) => OpenAsync(new PageDialog(title, question, null));

    /// <summary>Shows a component until the user closes it.</summary>
    public Task ShowAsync<T>(string title)
        where T : Microsoft.AspNetCore.Components.IComponent => OpenAsync(new PageDialog(title, null, typeof(T)));

    internal void Close(bool isYes)
    {
        Open = null;
        Interlocked.Exchange(ref _answer, null)?.TrySetResult(isYes);
        Changed?.Invoke();
    }

    private Task<bool> OpenAsync(PageDialog dialog)
    {
        Close(isYes: false);
        TaskCompletionSource<bool> answer = _answer = new(TaskCreationOptions.RunContinuationsAsynchronously);
        Open = dialog;
        Changed?.Invoke();
        return answer.Task;
    }
}

/// <summary>A dialog with a question, or with a component.</summary>
internal sealed record PageDialog(string Title, string? Question, Type? Content);
