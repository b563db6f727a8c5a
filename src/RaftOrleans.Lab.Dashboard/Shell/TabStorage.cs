using Microsoft.JSInterop;

namespace RaftOrleans.Lab.Dashboard;

/// <summary>The storage of one browser tab, which outlasts a reload and which no other user sees.</summary>
internal sealed class TabStorage(IJSRuntime browser)
{
    /// <returns>Null if the tab has no such text, or its settings forbid storage.</returns>
    public async Task<string?> ReadAsync(string key)
    {
        try
        {
            return await browser.InvokeAsync<string?>("sessionStorage.getItem", key);
        }
        catch (Exception failure) when (IsOfBrowser(failure))
        {
            return null;
        }
    }

    public async Task WriteAsync(string key, string text)
    {
        try
        {
            await browser.InvokeVoidAsync("sessionStorage.setItem", key, text);
        }
        catch (Exception failure) when (IsOfBrowser(failure))
        {
            // The tab has gone, or its storage is full or forbidden. Only a reload needs the text.
        }
    }

    internal static bool IsOfBrowser(Exception failure) => failure is JSException or JSDisconnectedException or OperationCanceledException;
}
