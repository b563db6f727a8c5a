using System.Reflection;

namespace RaftOrleans.Core;

/// <summary>The members of <see cref="RaftOptions"/> by name. Ranges and reasons come from the options' own error messages.</summary>
internal static class GroupOptions
{
    internal static readonly PropertyInfo[] Properties =
        [.. typeof(RaftOptions).GetProperties(BindingFlags.Public | BindingFlags.Instance).Where(property => property.CanWrite)];

    /// <summary>All names, in the order in which they are explained.</summary>
    public static IReadOnlyList<string> Names { get; } = [.. Properties.Select(property => property.Name)];

    /// <summary>Every option as it is in force.</summary>
    public static IReadOnlyList<GroupOption> Describe(RaftOptions options) =>
        [.. Properties.Select(property => Describe(property, options))];

    /// <summary>The options with some of them set. Whether nodes that run may go on with them is not asked here.</summary>
    /// <param name="changes">Names, in any case, and values as people write them.</param>
    /// <exception cref="LabException"><see cref="LabFailure.Invalid"/> with the name, the value and the allowed range.</exception>
    public static RaftOptions With(RaftOptions options, IEnumerable<KeyValuePair<string, string>> changes)
    {
        RaftOptions changed = options;
        HashSet<string> named = new(StringComparer.OrdinalIgnoreCase);
        foreach ((string name, string text) in changes)
        {
            changed = With(changed, name, text);
            if (!named.Add(name))
            {
                throw Invalid($"{name} is given twice");
            }
        }

        // Only the whole can be judged: the ranges of some depend on others.
        return changed.Validate() is { Count: > 0 } errors ? throw Invalid(Diagnostic.All(errors)) : changed;
    }

    /// <summary>Changes some options of a running group. Changes of other options at the same time are kept.</summary>
    /// <param name="changes">Names, in any case, and values as people write them.</param>
    /// <returns>The options that are in force then.</returns>
    /// <exception cref="LabException">As for <see cref="With(RaftOptions, IEnumerable{KeyValuePair{string, string}})"/>.</exception>
    public static async Task<RaftOptions> ChangeAsync(
        ILabGroup group, IReadOnlyList<KeyValuePair<string, string>> changes, CancellationToken cancellation)
    {
        while (true)
        {
            RaftOptions before = await group.GetOptionsAsync(cancellation);
            RaftOptions wanted = With(before, changes);
            try
            {
                await group.ChangeOptionsAsync(wanted, before, cancellation);
                return await group.GetOptionsAsync(cancellation);
            }
            catch (LabException error) when (error.Reason == LabFailure.Conflict)
            {
                // Another client changed the options first: read them and try again.
            }
        }
    }

    /// <summary>The refusal of a change that expected other options than those in force.</summary>
    public static LabException OthersInForce() => new(
        LabFailure.Conflict, "another client has changed the options since they were read; read them again");

    /// <summary>The options with one of them set, to a value that may be out of range.</summary>
    internal static RaftOptions With(RaftOptions options, string name, string text)
    {
        PropertyInfo property = Array.Find(Properties, known => known.Name.Equals(name, StringComparison.OrdinalIgnoreCase))
            ?? throw Invalid($"there is no option '{name}'; {Spelling.Advice(name, Names)}");
        object value = ValueText.Parse(property.Name, property.PropertyType, text)
            ?? throw Invalid($"{property.Name} is '{text}'; it must be {Allowed(property, options)}{Example(property.PropertyType)}");
        return Set(options, property, value);
    }

    /// <summary>The options that keep a group which exists from changing to the wanted ones.</summary>
    internal static IEnumerable<string> FindFixed(RaftOptions options, RaftOptions wanted) =>
        options.FindForbiddenChanges(wanted).Select(static change => change.Name);

    /// <summary>A value as a person writes it.</summary>
    internal static string Format(object value) => value switch
    {
        bool flag => flag ? "true" : "false",
        TimeSpan time => ScenarioDuration.Format(time),
        _ => FormattableString.Invariant($"{value}"),
    };

    private static GroupOption Describe(PropertyInfo property, RaftOptions options)
    {
        (OptionChange change, string? reason) = MayChange(property, options);
        return new GroupOption(
            property.Name,
            Format(property.GetValue(options)!),
            Format(property.GetValue(RaftOptions.Default)!),
            Allowed(property, options),
            change,
            reason);
    }

    private static string Allowed(PropertyInfo property, RaftOptions options)
    {
        if (property.PropertyType == typeof(bool))
        {
            return "true or false";
        }

        RaftOptions outside = Set(options, property, Number(property.PropertyType, -1));
        return outside.FindInvalid().First(option => option.Name == property.Name).Allowed;
    }

    private static (OptionChange Change, string? Reason) MayChange(PropertyInfo property, RaftOptions options)
    {
        if (property.GetValue(options) is bool flag)
        {
            string? refusal = Refusal(property, options, !flag);
            return (refusal is null ? OptionChange.Any : OptionChange.None, refusal);
        }

        string? lower = Refusal(property, options, Number(property.PropertyType, -1));
        string? higher = Refusal(property, options, Highest(property.PropertyType));
        return (lower is null ? OptionChange.Any : higher is null ? OptionChange.Rising : OptionChange.None, lower);
    }

    /// <summary>Why an option cannot have a value while nodes run, whatever its range; null where it can.</summary>
    private static string? Refusal(PropertyInfo property, RaftOptions options, object value) =>
        options.FindForbiddenChanges(Set(options, property, value)).Find(change => change.Name == property.Name)?.Cause;

    private static RaftOptions Set(RaftOptions options, PropertyInfo property, object value)
    {
        RaftOptions changed = options with { };
        property.SetValue(changed, value);
        return changed;
    }

    // Boxed one by one: a conditional expression would make every number a long.
    private static object Number(Type type, int number) =>
        type == typeof(TimeSpan) ? TimeSpan.FromTicks(number)
        : type == typeof(double) ? (double)number
        : type == typeof(long) ? (object)(long)number
        : number;

    private static object Highest(Type type) =>
        type == typeof(TimeSpan) ? TimeSpan.MaxValue
        : type == typeof(double) ? double.MaxValue
        : type == typeof(long) ? (object)long.MaxValue
        : int.MaxValue;

    private static string Example(Type type) => type == typeof(TimeSpan) ? ", written like 150ms or 2s" : "";

    private static LabException Invalid(string message) => new(LabFailure.Invalid, message);
}

/// <summary>One of the options of a group, as a person reads it.</summary>
/// <param name="Name">Its name: that of the member of <see cref="Consensus.RaftOptions"/> and of the key in <c>silo.json</c>.</param>
/// <param name="Value">The value in force: <c>true</c>, <c>150ms</c>, <c>1024</c>.</param>
/// <param name="Usual">The default value.</param>
/// <param name="Allowed">The range, as things are: <c>1 ms to 1 h</c>.</param>
/// <param name="Change">Whether it may change while nodes run.</param>
/// <param name="Reason">Why it may not, or not fall; null where it may.</param>
internal sealed record GroupOption(string Name, string Value, string Usual, string Allowed, OptionChange Change, string? Reason);

/// <summary>Whether an option may change while nodes run.</summary>
internal enum OptionChange
{
    /// <summary>To any value of its range.</summary>
    Any,

    /// <summary>Only to higher values.</summary>
    Rising,

    /// <summary>Not at all.</summary>
    None,
}
