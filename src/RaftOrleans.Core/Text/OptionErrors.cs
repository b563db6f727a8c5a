using System.Runtime.CompilerServices;

namespace RaftOrleans.Core;

/// <summary>Collects one line for each option that is out of its range: its name, its value, the allowed range.</summary>
internal static class OptionErrors
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    /// <summary>Requires something of an option.</summary>
    /// <param name="errors">Gets a line where it does not hold.</param>
    /// <param name="allowed">The range in words.</param>
    /// <param name="name">The option's name, as it stands in the code.</param>
    public static void Require(
        this List<string> errors, bool holds, object value, string allowed, [CallerArgumentExpression(nameof(value))] string name = "")
    {
        if (!holds)
        {
            errors.Add(FormattableString.Invariant($"{name} is {value}; it must be {allowed}"));
        }
    }

    public static void RequireShare(this List<string> errors, double share, [CallerArgumentExpression(nameof(share))] string name = "") =>
        errors.Require(share is >= 0 and <= 1, share, "0 to 1", name);

    /// <summary>Requires a time of an hour at most.</summary>
    public static void RequireTime(this List<string> errors, TimeSpan time, [CallerArgumentExpression(nameof(time))] string name = "") =>
        errors.Require(time >= TimeSpan.Zero && time <= Hour, time, "0 to 1 h", name);

    /// <summary>Requires a value that the enumeration knows.</summary>
    public static void RequireDefined<TEnum>(
        this List<string> errors, TEnum value, [CallerArgumentExpression(nameof(value))] string name = "")
        where TEnum : struct, Enum
    {
        if (!Enum.IsDefined(value))
        {
            errors.Add($"{name} is {value}; it must be one of {string.Join(", ", Enum.GetNames<TEnum>())}");
        }
    }

    /// <summary>Throws the first error, if there is one.</summary>
    /// <exception cref="LabException"><see cref="LabFailure.Invalid"/> with the error.</exception>
    public static void ThrowIfAny(this IReadOnlyList<string> errors)
    {
        if (errors is [var error, ..])
        {
            throw new LabException(LabFailure.Invalid, error);
        }
    }
}
