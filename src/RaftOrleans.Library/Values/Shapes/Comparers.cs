using System.Collections.Concurrent;
using System.Globalization;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace RaftOrleans.Library;

/// <summary>The comparers of .NET by name, and those that replace the ones whose results depend on the machine.</summary>
/// <remarks>
/// The default comparer orders text by culture. Even the invariant culture gives one order with ICU, another with an older ICU, and a third
/// without it. Only the ordinal order is the same everywhere.
/// </remarks>
internal static class Comparers
{
    /// <summary>Names the comparer that the owner's constructor gives to this collection.</summary>
    public const string Initial = "initial";

    public const string Default = "default";
    private const string Ordinal = "ordinal";
    private const string OrdinalIgnoreCase = "ordinalIgnoreCase";
    private const string Culture = "culture:";
    private const string Reference = "reference";

    private static readonly ConcurrentDictionary<(Type Compared, bool IsSorted), object> Defaults = new();
    private static readonly ConcurrentDictionary<Type, object> Orders = new();
    private static readonly ConcurrentDictionary<Type, bool> SimpleKeys = new();

    /// <summary>The comparer that JSON does not name: the default one, but ordinal for the order of text, also in tuples.</summary>
    public static object Usual(Type compared, bool isSorted) => !isSorted ? DefaultOf(compared, isSorted) : Orders.GetOrAdd(
        compared,
        static type => type == typeof(string) ? StringComparer.Ordinal
            : HasText(type) ? Activator.CreateInstance(typeof(OrdinalTupleComparer<>).MakeGenericType(type))!
            : DefaultOf(type, isSorted: true));

    /// <summary>Whether keys of this type are complete as soon as they are read, and never change.</summary>
    public static bool IsSimple(Type key) => SimpleKeys.GetOrAdd(
        key,
        static type => type.IsEnum || Scalars.All.GetValueOrDefault(type) is { IsMutable: false }
            || (IsTuple(type) && type.IsValueType && type.GenericTypeArguments.All(IsSimple)));

    public static bool IsBuiltIn(object comparer) =>
        comparer is StringComparer or IOrdinalTupleComparer || (comparer.GetType().Assembly == typeof(object).Assembly && DelegateOf(comparer) is null);

    /// <summary>Whether the results of a comparer depend on the machine.</summary>
    public static bool UsesCulture(object comparer, Type compared) =>
        (HasText(compared) && ReferenceEquals(comparer, DefaultOf(compared, isSorted: true))) || IsOfCulture(comparer, out _, out _);

    /// <summary>The ordinal comparer that is closest to one that <see cref="UsesCulture"/>.</summary>
    /// <exception cref="ValueException">There is none.</exception>
    public static object WithoutCulture(object comparer, Type compared, bool isSorted)
    {
        _ = IsOfCulture(comparer, out _, out CompareOptions options);
        return options switch
        {
            CompareOptions.None => Usual(compared, isSorted),
            CompareOptions.IgnoreCase => StringComparer.OrdinalIgnoreCase,
            _ => throw new ValueException(
                $"compares text by culture with the options {options}, which differs between machines; use StringComparer.Ordinal or a comparer class of your own"),
        };
    }

    /// <summary>The name of a comparer of .NET; null for other comparers.</summary>
    public static string? NameOf(object comparer, Type compared, bool isSorted) =>
        ReferenceEquals(comparer, DefaultOf(compared, isSorted)) ? Default
        : ReferenceEquals(comparer, StringComparer.Ordinal) ? Ordinal
        : ReferenceEquals(comparer, StringComparer.OrdinalIgnoreCase) ? OrdinalIgnoreCase
        : comparer is ReferenceEqualityComparer ? Reference
        : IsOfCulture(comparer, out CompareInfo? culture, out CompareOptions options) ? $"{Culture}{(int)options}:{culture!.Name}"
        : null;

    /// <summary>The same name for all comparers of .NET that a state turns into the same one; null for other comparers.</summary>
    public static string? NameInContract(object comparer, Type compared, bool isSorted)
    {
        _ = IsOfCulture(comparer, out _, out CompareOptions options);
        comparer = UsesCulture(comparer, compared) && options is CompareOptions.None or CompareOptions.IgnoreCase ? WithoutCulture(comparer, compared, isSorted) : comparer;
        return comparer == Usual(compared, isSorted) ? compared == typeof(string) ? Ordinal : Default : NameOf(comparer, compared, isSorted);
    }

    /// <summary>The comparer of .NET with a name, or null.</summary>
    public static object? Find(string name, Type compared, bool isSorted) => name switch
    {
        Default => DefaultOf(compared, isSorted),
        Ordinal => StringComparer.Ordinal,
        OrdinalIgnoreCase => StringComparer.OrdinalIgnoreCase,
        Reference => ReferenceEqualityComparer.Instance,
        _ when name.StartsWith(Culture, StringComparison.Ordinal) && name.Split(':') is [_, var options, var culture] =>
            CompareInfoOf(culture).GetStringComparer((CompareOptions)int.Parse(options, CultureInfo.InvariantCulture)),
        _ => null,
    };

    /// <summary>The delegate within a comparer from <see cref="Comparer{T}.Create"/>, or null.</summary>
    public static Delegate? DelegateOf(object comparer) => comparer.GetType().Assembly == typeof(object).Assembly
        ? comparer.GetType().GetFields(BindingFlags.Instance | BindingFlags.NonPublic).Select(field => field.GetValue(comparer)).OfType<Delegate>().FirstOrDefault()
        : null;

    private static object DefaultOf(Type compared, bool isSorted) => Defaults.GetOrAdd(
        (compared, isSorted),
        static key => (key.IsSorted ? typeof(Comparer<>) : typeof(EqualityComparer<>)).MakeGenericType(key.Compared).GetProperty("Default")!.GetValue(null)!);

    private static bool IsOfCulture(object comparer, out CompareInfo? culture, out CompareOptions options) =>
        StringComparer.IsWellKnownCultureAwareComparer(comparer as IEqualityComparer<string?>, out culture, out options);

    /// <summary>A machine without ICU knows no cultures, and must read the collection all the same.</summary>
    private static CompareInfo CompareInfoOf(string culture)
    {
        try
        {
            return CompareInfo.GetCompareInfo(culture);
        }
        catch (CultureNotFoundException)
        {
            return CultureInfo.InvariantCulture.CompareInfo;
        }
    }

    private static bool IsTuple(Type type) =>
        type.IsGenericType && type.Assembly == typeof(object).Assembly && (type.IsAssignableTo(typeof(ITuple)) || Nullable.GetUnderlyingType(type) is not null);

    private static bool HasText(Type type) => type == typeof(string) || (IsTuple(type) && type.GenericTypeArguments.Any(HasText));

    private interface IOrdinalTupleComparer;

    private sealed class OrdinalTupleComparer<T> : IComparer<T>, IOrdinalTupleComparer
    {
        public int Compare(T? x, T? y) => CompareItems(x, y);

        private static int CompareItems(object? x, object? y)
        {
            if (x is not ITuple left || y is not ITuple right)
            {
                return x is string text && y is string other ? string.CompareOrdinal(text, other) : Comparer<object>.Default.Compare(x, y);
            }

            int order = 0;
            for (int item = 0; order == 0 && item < left.Length; item++)
            {
                order = CompareItems(left[item], right[item]);
            }

            return order;
        }
    }
}
