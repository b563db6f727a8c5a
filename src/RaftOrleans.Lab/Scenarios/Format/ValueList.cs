using System.Text.RegularExpressions;

namespace RaftOrleans.Lab;

/// <summary>Reads the values of a varied setting. People write a unit once, after several numbers: <c>1,4,16KB</c>.</summary>
internal static partial class ValueList
{
    /// <summary>In <c>500,1s</c>, the first number cannot mean seconds. In <c>2,1s</c> it can.</summary>
    private const int LeastOfSmallerUnit = 10;

    /// <summary>Splits a typed list at its commas.</summary>
    /// <exception cref="LabException">A comma groups the digits of a number, as the zeros in <c>10,000</c> show.</exception>
    public static string[] Split(string names, string list)
    {
        if (GroupedDigits().Matches(list).Any(static number => number.Value.Contains(",0", StringComparison.Ordinal)))
        {
            throw new LabException(
                LabFailure.Invalid, $"{names} is '{list}', in which each comma separates values; write ten thousand as 10000");
        }

        return list.Split(',');
    }

    /// <exception cref="LabException">A value is invalid, or the list can be read in two ways.</exception>
    public static SettingValue[] Read(ScenarioSetting setting, IEnumerable<string> texts)
    {
        List<string> read = [];
        List<string> bare = [];
        foreach (string text in texts)
        {
            if (Amount().Match(text) is { Success: true } amount && amount.Groups["unit"].Length == 0)
            {
                bare.Add(text);
                continue;
            }

            read.AddRange([.. Complete(setting, bare, text), text]);
            bare.Clear();
        }

        return [.. read.Concat(bare).Select(setting.Read)];
    }

    /// <summary>The bare numbers before a value, with its unit if that is meant for them.</summary>
    private static IEnumerable<string> Complete(ScenarioSetting setting, List<string> bare, string last)
    {
        Match amount = Amount().Match(last);
        if (bare.Count == 0 || !amount.Success || SizeOf(setting.Read(last).Text) is null)
        {
            return bare;
        }

        YamlTextShape shape = (YamlTextShape)setting.Field.Shape;
        string unit = amount.Groups["unit"].Value;
        string[] completed = [.. bare.Select(text => text == "0" ? text : text + unit)];
        (double? before, double? number) = (ValueText.Number(bare[^1]), ValueText.Number(amount.Groups["number"].Value));
        bool hasSmallerUnit = unit == "%" ? before < 1 : before == number || (before > number && before >= LeastOfSmallerUnit);
        bool needsUnit = bare.Exists(text => shape.Read(text) is null);
        if ((needsUnit && !hasSmallerUnit) || completed.Select(shape.Read).SequenceEqual(bare.Select(shape.Read)))
        {
            return completed;
        }

        double?[] sizes = [.. bare.Append(last).Select(text => SizeOf(shape.Read(text) ?? text))];
        if (!needsUnit && hasSmallerUnit && sizes.SequenceEqual(sizes.Distinct().Order()))
        {
            return bare;
        }

        // Only the place where a parameter is used knows whether a bare number has a unit.
        return setting.IsParameter ? completed : throw new LabException(
            LabFailure.Invalid,
            $"{setting.Name} mixes '{last}' with numbers without a unit; give each its own, as in {string.Join(',', completed)},{last}");
    }

    /// <summary>In milliseconds, bytes or as a share, as a bare number is read.</summary>
    private static double? SizeOf(string text) =>
        ValueText.Number(text) ?? ValueText.Time(text)?.TotalMilliseconds ?? ValueText.Bytes(text) ?? AmountText.BytesPerSecond(text);

    [GeneratedRegex(@"^(?<number>-?[0-9]*\.?[0-9]+) ?(?<unit>[A-Za-z%/]*)$", RegexOptions.None, Timeout.Infinite)]
    private static partial Regex Amount();

    [GeneratedRegex(@"(?<![0-9.])[1-9][0-9]{0,2}(,[0-9]{3})+(?![0-9])", RegexOptions.ExplicitCapture, Timeout.Infinite)]
    private static partial Regex GroupedDigits();
}
