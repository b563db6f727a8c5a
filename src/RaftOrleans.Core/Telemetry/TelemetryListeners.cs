namespace RaftOrleans.Core;

/// <summary>Runs code that calls the application's listeners to metrics, activities or steps. Their exceptions must not stop a node.</summary>
/// <remarks>The failure costs a measurement and is not logged, because it would repeat at each step.</remarks>
internal static class TelemetryListeners
{
    /// <returns>False if a listener has failed.</returns>
    public static bool Call<TState>(TState state, Action<TState> call)
    {
        try
        {
            call(state);
            return true;
        }
        catch (Exception)
        {
            return false;
        }
    }
}
