namespace RaftOrleans.Lab;

internal static class RunClock
{
    /// <summary>A time of the world as a time of a run. Grains start a moment before their run begins, which counts as its 0.</summary>
    public static TimeSpan Since(this TimeSpan time, TimeSpan begin) => time > begin ? time - begin : TimeSpan.Zero;
}
