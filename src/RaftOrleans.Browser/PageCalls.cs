using Microsoft.JSInterop;
using RaftOrleans.Lab.Dashboard;

namespace RaftOrleans.Browser;

/// <summary>What the script of the page (<c>site.js</c>) asks the program for.</summary>
public static class PageCalls
{
    internal static KeptFiles Files { get; set; } = null!;

    /// <summary>Makes a report or a run that a page has offered.</summary>
    [JSInvokable]
    public static async Task<string> MakeFileAsync(string key) => Files.Find(key) is { } file ? await file.MakeAsync() : FileTexts.Gone;
}
