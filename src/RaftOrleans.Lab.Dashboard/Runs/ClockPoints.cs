namespace RaftOrleans.Lab.Dashboard;

internal static class ClockPoints
{
    extension(ClockStatus clock)
    {
        /// <summary>The moment at which a simulated world is.</summary>
        public RunPoint Point => new(clock.Events, clock.Commands, clock.Now);
    }
}
