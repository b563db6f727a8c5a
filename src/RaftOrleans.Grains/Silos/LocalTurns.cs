namespace RaftOrleans.Grains;

/// <summary>Work on the turns of an activation on this silo. It costs a fraction of a grain call, and interleaves with all calls.</summary>
internal static class LocalTurns
{
    /// <summary>May be called from any thread.</summary>
    public static Task<T> InTurnAsync<T>(this IGrainBase grain, Func<T> work)
    {
        Task<T> turn = new(work);
        grain.GrainContext.Scheduler.QueueTask(turn);
        return turn;
    }
}
