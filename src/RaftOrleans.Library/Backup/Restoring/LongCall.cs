namespace RaftOrleans.Library;

/// <summary>Waits for a call whose time grows with a state, for as long as its silo says that it works on it.</summary>
internal static class LongCall
{
    private static readonly TimeSpan AskEvery = TimeSpan.FromSeconds(30);

    /// <summary>The answer to the call may be on its way, and a busy silo may miss a question.</summary>
    private const int MaxMisses = 3;

    /// <exception cref="LabException">The call has failed, or the silo has lost it.</exception>
    public static async Task AwaitAsync(Task call, Func<Task<bool>> isWorking, string whom, TimeProvider time)
    {
        for (int misses = 0; !await ClusterCut.CompletesAsync(call, AskEvery, time) && !call.IsCompleted;)
        {
            Task<bool> answer = isWorking();
            misses = await ClusterCut.CompletesAsync(answer, AskEvery, time) && await answer ? 0 : misses + 1;
            if (misses == MaxMisses && !call.IsCompleted)
            {
                throw new LabException(LabFailure.TimedOut, $"{whom} does not answer");
            }
        }

        await call;
    }
}
