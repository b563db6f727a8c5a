namespace RaftOrleans.Testing;

/// <summary>The steps of one operation of a cluster. They share a limit in real time, and a timeout names the step that was open.</summary>
internal sealed class Wait
{
    public static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(20);

    private string _step = "its set-up";

    private Wait(CancellationToken token) => Token = token;

    public CancellationToken Token { get; }

    /// <summary>Why the open step is not done yet.</summary>
    public string? Reason { get; set; }

    /// <param name="describe">Gives the state of the cluster for the message.</param>
    /// <exception cref="TimeoutException">The steps took too long, whether or not they heed <see cref="Token"/>.</exception>
    public static async Task RunAsync(
        TimeSpan timeout, TimeProvider clock, Func<Wait, Task> steps, Func<string> describe, CancellationToken cancellation)
    {
        using CancellationTokenSource end = new();
        Wait wait = new(end.Token);
        Task running = Task.Run(() => steps(wait), cancellation);
        try
        {
            await running.WaitAsync(timeout, clock, cancellation);
        }
        catch (TimeoutException late) when (late != running.Exception?.InnerException)
        {
            string reason = wait.Reason is null ? "" : $": {wait.Reason}";
            throw new TimeoutException($"The cluster waited {timeout.TotalSeconds:0.###} s for {wait._step}{reason}.\n{describe()}", late);
        }
        finally
        {
            if (!running.IsCompletedSuccessfully)
            {
                running.Ignore();
                await end.CancelAsync();
            }
        }
    }

    /// <summary>Waits for all tasks, or for the first that fails: the others may depend on it.</summary>
    public async Task ForAsync(string step, params IEnumerable<Task> tasks)
    {
        Begin(step);
        List<Task> all = [.. tasks];
        all.ForEach(static task => task.Ignore());
        await foreach (Task task in Task.WhenEach(all).WithCancellation(Token))
        {
            await task;
        }
    }

    public async Task UntilAsync(string step, Func<Task<bool>> condition)
    {
        Begin(step);
        while (!await HoldsAsync(condition))
        {
            await Task.Delay(PollInterval, Token);
        }
    }

    private void Begin(string step)
    {
        Token.ThrowIfCancellationRequested();
        (_step, Reason) = (step, null);
    }

    private async Task<bool> HoldsAsync(Func<Task<bool>> condition)
    {
        try
        {
            return await condition();
        }
        catch (Exception failure) when (failure is IOException or ObjectDisposedException or SiloUnavailableException
            or LabException { Reason: LabFailure.Unavailable or LabFailure.TimedOut })
        {
            // A group is electing a leader, or the silo that was asked has just ended.
            Reason = failure.Message;
            return false;
        }
    }
}
