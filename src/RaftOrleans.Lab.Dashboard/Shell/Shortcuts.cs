namespace RaftOrleans.Lab.Dashboard;

/// <summary>The keys of one browser. Each visible panel adds its own; the help lists them all.</summary>
public sealed class Shortcuts
{
    private readonly List<Shortcut> _all = [];

    public IReadOnlyList<Shortcut> All => _all;

    /// <summary>Adds a key until the result is disposed. The latest action of a key counts.</summary>
    public IDisposable Add(string key, string meaning, Func<Task> action)
    {
        Shortcut shortcut = new(key, meaning, action);
        _all.Add(shortcut);
        return new Registration(() => _all.Remove(shortcut));
    }

    public Task PressAsync(string key) => _all.FindLast(shortcut => shortcut.Key == key)?.Action() ?? Task.CompletedTask;
}

/// <param name="Key">The key as browsers name it, in lower case: <c>c</c>, <c>?</c>, <c>space</c>, <c>escape</c>.</param>
public sealed record Shortcut(string Key, string Meaning, Func<Task> Action);
