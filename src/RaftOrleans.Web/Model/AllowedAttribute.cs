using System.Globalization;

namespace RaftOrleans.Web;

/// <summary>The values that a field of a request takes, where its type does not tell.</summary>
[AttributeUsage(AttributeTargets.Parameter | AttributeTargets.Property)]
internal sealed class AllowedAttribute : Attribute
{
    public AllowedAttribute(string words) => Words = words;

    public AllowedAttribute(long least, long most) => (Least, Most) = (least, most);

    public AllowedAttribute(double least, double most) => (Least, Most) = (AsWritten(least), AsWritten(most));

    /// <summary>The values in words, or null for a range.</summary>
    public string? Words { get; }

    public decimal Least { get; }

    public decimal Most { get; }

    /// <summary>A cast would give the exact value of the double, and that of 0.1 is above 0.1.</summary>
    private static decimal AsWritten(double bound) =>
        decimal.Parse(bound.ToString(CultureInfo.InvariantCulture), NumberStyles.Float, CultureInfo.InvariantCulture);
}

/// <summary>Marks a text that names nodes. A client may write the number alone: 1 for n1.</summary>
/// <param name="words">The allowed values, for error messages.</param>
[AttributeUsage(AttributeTargets.Parameter)]
internal sealed class NodeAttribute(string words = "n1, n2, ..., leader, follower, followers, random, crashed, others or all") : Attribute
{
    public const string One = "a node: n1, n2, n3 and so on";

    public string Words => words;
}

/// <summary>Times as constants: attributes take no <see cref="TimeSpan"/>.</summary>
internal static class Milliseconds
{
    public const double Minute = 60_000;
    public const double TenMinutes = 10 * Minute;
    public const double Hour = 60 * Minute;
    public const double Day = 24 * Hour;
}
