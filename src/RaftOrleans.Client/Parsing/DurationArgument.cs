namespace RaftOrleans.Client;

/// <summary>Durations as people write them: those of <see cref="Duration"/>, or a number of the option's own unit.</summary>
internal static class DurationArgument
{
    /// <summary>Reads a duration of zero to a day.</summary>
    /// <param name="unit">The unit of a bare number, such as <c>ms</c>.</param>
    /// <param name="duration">The duration, when the answer is true.</param>
    public static bool TryParse(string text, string unit, out TimeSpan duration)
    {
        TimeSpan? time = ValueText.Time(text, unit);
        duration = time ?? TimeSpan.Zero;
        return time <= TimeSpan.FromDays(1);
    }

    /// <param name="name">What the message calls the text.</param>
    /// <param name="unit">The unit of a bare number.</param>
    /// <param name="allowed">The range, in words that follow "a duration".</param>
    /// <param name="isAllowed">Narrows the range of zero to a day.</param>
    /// <exception cref="CommandException">The text is no allowed duration.</exception>
    public static TimeSpan Parse(string name, string text, string unit, string allowed, Predicate<TimeSpan>? isAllowed = null) =>
        TryParse(text, unit, out TimeSpan duration) && isAllowed?.Invoke(duration) != false
            ? duration
            : throw CommandException.Usage($"{name} is '{text}'; it must be a duration {allowed}");

    /// <summary>Allows durations above zero, up to a maximum.</summary>
    public static Predicate<TimeSpan> UpTo(TimeSpan maximum) => duration => duration > TimeSpan.Zero && duration <= maximum;

    /// <summary>A duration as a person reads it, such as <c>340 ms</c> or <c>1.25 s</c>; it can be written again.</summary>
    public static string Format(TimeSpan duration) => duration.TotalMilliseconds switch
    {
        < 1 => $"{duration.TotalMicroseconds:0} us",
        < 1_000 => $"{duration.TotalMilliseconds:0} ms",
        < 60_000 => $"{duration.TotalSeconds:0.##} s",
        _ => $"{duration.TotalMinutes:0.#} min",
    };
}
