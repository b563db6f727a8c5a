using System.Collections.Immutable;

namespace RaftOrleans.Lab.Dashboard;

/// <summary>The short messages that one browser shows in a corner of the page. Each disappears after some seconds.</summary>
public sealed class PageMessages
{
    /// <summary>More would cover the page; the oldest message makes room.</summary>
    private const int MaxMessages = 5;

    private static readonly TimeSpan InformationTime = TimeSpan.FromSeconds(6);
    private static readonly TimeSpan WarningTime = TimeSpan.FromSeconds(8);

    private ImmutableList<PageMessage> _shown = [];

    /// <summary>Called on any thread when a message appears or disappears.</summary>
    internal Action? Changed { get; set; }

    internal IReadOnlyList<PageMessage> Shown => _shown;

    /// <param name="duration">How long the message stays; null for six seconds.</param>
    public void Inform(string title, string detail, TimeSpan? duration = null) =>
        _ = ShowAsync(new PageMessage(title, detail, isWarning: false), duration ?? InformationTime);

    public void Warn(string title, string detail) => _ = ShowAsync(new PageMessage(title, detail, isWarning: true), WarningTime);

    internal void Close(PageMessage message) => Change(shown => shown.Remove(message));

    private async Task ShowAsync(PageMessage message, TimeSpan duration)
    {
        Change(shown => [.. shown.Append(message).TakeLast(MaxMessages)]);
        await Task.Delay(duration);
        Close(message);
    }

    private void Change(Func<ImmutableList<PageMessage>, ImmutableList<PageMessage>> change)
    {
        ImmutableInterlocked.Update(ref _shown, change);
        Changed?.Invoke();
    }
}

/// <summary>Not a record, because two messages with the same text disappear at different times.</summary>
internal sealed class PageMessage(string title, string detail, bool isWarning)
{
    public string Title => title;

    public string Detail => detail;

    public bool IsWarning => isWarning;
}
