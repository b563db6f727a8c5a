using System.Collections.Concurrent;
using Microsoft.JSInterop;

namespace RaftOrleans.Web.Tests;

/// <summary>A browser's tab with its storage. It has none of the dashboard's scripts.</summary>
internal sealed class FakeTab : IJSRuntime
{
    public ConcurrentDictionary<string, string> Storage { get; } = [];

    public ValueTask<TValue> InvokeAsync<TValue>(string identifier, object?[]? args)
    {
        switch (identifier, args)
        {
            case ("sessionStorage.getItem", [string key]):
                return ValueTask.FromResult((TValue)(object?)Storage.GetValueOrDefault(key)!);
            case ("sessionStorage.setItem", [string key, string text]):
                Storage[key] = text;
                return default;
            default:
                return ValueTask.FromException<TValue>(new JSException($"{identifier} is not defined"));
        }
    }

    public ValueTask<TValue> InvokeAsync<TValue>(string identifier, CancellationToken cancellationToken, object?[]? args) =>
        InvokeAsync<TValue>(identifier, args);
}
