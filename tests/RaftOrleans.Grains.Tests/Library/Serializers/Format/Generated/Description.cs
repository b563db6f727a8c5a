using System.Collections;
using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text;

namespace RaftOrleans.Grains.Tests.StateFormats;

/// <summary>A generated class, which lists its own data.</summary>
public interface IDescribed
{
    void Describe(Description description);
}

/// <summary>The oracle: prints data with its types, order, comparers and shared objects. It shares no code with the storage.</summary>
public sealed class Description
{
    private static readonly string[] Unordered =
        ["ConcurrentDictionary`2", "ConcurrentBag`1", "ImmutableHashSet`1", "ImmutableDictionary`2"];
    private static readonly (string, string)[] Probes = [("a", "A"), ("a", "B"), ("b", "aa")];

    private readonly StringBuilder _text = new();
    private readonly Dictionary<object, int> _seen = new(ReferenceEqualityComparer.Instance);
    private bool _isUnstored;

    public static string Of(object? value)
    {
        Description description = new();
        description.Add(value);
        return description._text.ToString();
    }

    public void Member(string name, params object?[] values)
    {
        _text.Append(name).Append('=');
        Array.ForEach(values, Add);
    }

    /// <summary>For a member that may be compared instead of stored. It need only come back equal, and -0 equals 0.</summary>
    public void UnstoredMember(string name, params object?[] values)
    {
        (bool outer, _isUnstored) = (_isUnstored, true);
        Member(name, values);
        _isUnstored = outer;
    }

    private static object? PropertyOf(object owner, string name) => owner.GetType().GetProperty(name)?.GetValue(owner);

    private static bool IsPair(object? value) => value?.GetType().Name == "KeyValuePair`2";

    /// <summary>How a collection compares texts. The class of its comparer does not matter.</summary>
    private static string Probe(IEnumerable items)
    {
        object? comparer = PropertyOf(items, "Comparer") ?? PropertyOf(items, "KeyComparer");
        bool isSorted = items.GetType().Name.Contains("Sorted", StringComparison.Ordinal);
        return comparer switch
        {
            IComparer<string> order when isSorted =>
                string.Join(',', Probes.Select(pair => Math.Sign(order.Compare(pair.Item1, pair.Item2)))),
            IEqualityComparer<string> equality => string.Join(',', Probes.Select(pair => equality.Equals(pair.Item1, pair.Item2))),
            null when items is IDictionary map && items.GetType().GenericTypeArguments.FirstOrDefault() == typeof(string) =>
                $"{map.Contains("A")}",
            _ => "",
        };
    }

    private string TextOf(object value) => value switch
    {
        0.0 when _isUnstored => "0",
        DateTime or DateTimeOffset or TimeOnly => ((IFormattable)value).ToString("O", CultureInfo.InvariantCulture),
        IFormattable number => number.ToString(null, CultureInfo.InvariantCulture),
        _ => value.ToString()!,
    };

    private void Add(object? value)
    {
        switch (value)
        {
            case null:
                _text.Append("null");
                break;
            case IDescribed described:
                AddObject(described);
                break;
            case ITuple tuple:
                Member(value.GetType().Name, [.. Enumerable.Range(0, tuple.Length).Select(at => tuple[at])]);
                break;
            case IEnumerable items and not (string or Newtonsoft.Json.Linq.JToken):
                AddItems(items);
                break;
            case not null when IsPair(value):
                Member("pair", PropertyOf(value, "Key"), PropertyOf(value, "Value"));
                break;
            default:
                _text.Append(value.GetType().Name).Append(':').Append(TextOf(value));
                break;
        }

        _text.Append(' ');
    }

    private void AddObject(IDescribed value)
    {
        if (!value.GetType().IsValueType && !_seen.TryAdd(value, _seen.Count))
        {
            _text.Append('@').Append(_seen[value]);
            return;
        }

        _text.Append(value.GetType().Name).Append("{ ");
        try
        {
            value.Describe(this);
        }
        catch (Exception failure) when (value.GetType().IsValueType && failure is NullReferenceException or ArgumentNullException)
        {
            // No initializer has run for the default of a struct, so its getters may fail. Those of its copy must fail at the same place.
            _text.Append("fails");
        }

        _text.Append('}');
    }

    private void AddItems(IEnumerable items)
    {
        // A program cannot name the class of a query or of a collection expression, so a list is as good.
        Type type = items.GetType();
        _text.Append(type.IsVisible ? type.Name : "List`1").Append('(').Append(Probe(items)).Append(")[ ");
        if (items is Array { Rank: > 1 } grid)
        {
            Add(grid.GetLength(0));
        }

        if (PropertyOf(items, "IsDefault") is true)
        {
            _text.Append("default]");
            return;
        }

        IEnumerable<object?> all = items.Cast<object?>();
        if (Unordered.Contains(type.Name, StringComparer.Ordinal))
        {
            all = all.OrderBy(static item => Of(IsPair(item) ? PropertyOf(item!, "Key") : item), StringComparer.Ordinal);
        }

        all.ToList().ForEach(Add);
        _text.Append(']');
    }
}
