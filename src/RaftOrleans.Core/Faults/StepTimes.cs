namespace RaftOrleans.Core;

/// <summary>How long a slow process may take for an input.</summary>
internal static class StepTimes
{
    /// <summary>The longest time.</summary>
    public static readonly TimeSpan Longest = TimeSpan.FromMinutes(1);

    /// <summary>Checks a time.</summary>
    /// <returns>Why it is not allowed; empty if it is.</returns>
    public static IReadOnlyList<string> Validate(TimeSpan step)
    {
        List<string> errors = [];
        errors.Require(step >= TimeSpan.Zero && step <= Longest, step, "0 to 1 min", "the time of a step");
        return errors;
    }
}
