namespace RaftOrleans.Lab.Dashboard;

/// <summary>
/// Collects the panels of one browser that must render after a change, so that they render together. On its own, each panel would send the
/// browser a message for every sample, even an empty one, and get an answer.
/// </summary>
/// <remarks>Only the renderer's dispatcher calls its methods.</remarks>
internal sealed class RenderBatch
{
    /// <summary>Time for the panels that ask the world before they render.</summary>
    private static readonly TimeSpan CollectingTime = TimeSpan.FromMilliseconds(10);

    private List<Action> _renders = [];

    /// <summary>Renders the <see cref="BatchRenderer"/>.</summary>
    public Action? Due { get; set; }

    /// <summary>Queues work on the renderer's dispatcher; null unless the browser shows the dashboard. Any thread may call it.</summary>
    public Func<Func<Task>, Task>? Dispatch { get; set; }

    public async Task AddAsync(Action render)
    {
        _renders.Add(render);
        if (_renders.Count == 1)
        {
            await Task.Delay(CollectingTime);
            Due?.Invoke();
        }
    }

    /// <summary>Removes and returns the collected renders, in the order in which they were added.</summary>
    public List<Action> Take() => Interlocked.Exchange(ref _renders, []);
}
