using System.Globalization;

namespace RaftOrleans.Consensus;

/// <summary>
/// Names a single command, so that it is applied once without a session of its own. A group remembers the answers to the 1,000 ids with the
/// latest times and refuses earlier ones, so a wrong clock can only have a command refused.
/// </summary>
/// <param name="Time">When the client made it, in microseconds since the Unix epoch; 1 or more.</param>
/// <param name="Random">Tells clients apart that make an id at the same time; 1 or more.</param>
public readonly record struct CommandId(long Time, long Random)
{
    /// <summary>Whether both numbers are in their range.</summary>
    public bool IsValid => Time >= 1 && Random >= 1;

    /// <summary>Reads what <see cref="ToString"/> wrote.</summary>
    /// <returns>Whether the text is a valid id.</returns>
    public static bool TryParse(string? text, out CommandId id)
    {
        id = text?.Split('-') is [var time, var random] ? new CommandId(NumberOf(time), NumberOf(random)) : default;
        return id.IsValid;

        static long NumberOf(string digits) => long.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out long number) ? number : 0;
    }

    /// <summary>Both numbers with a hyphen between them.</summary>
    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{Time}-{Random}");
}
