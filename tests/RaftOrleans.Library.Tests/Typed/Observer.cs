using System.Collections;
using System.Globalization;
using System.Net;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace RaftOrleans.Library.Tests.Typed;

/// <summary>Describes all that a handler could notice of a graph of objects. It shares no code with the product.</summary>
internal sealed class Observer
{
    private readonly Dictionary<object, int> _numbers = new(ReferenceEqualityComparer.Instance);
    private readonly StringBuilder _text = new();
    private readonly Queue<object> _open = new();

    public Observer(object? root)
    {
        Describe(root);
        while (_open.TryDequeue(out object? next))
        {
            _text.Append(CultureInfo.InvariantCulture, $"\n#{_numbers[next]} ");
            DescribeContent(next);
        }
    }

    /// <summary>The objects that a handler could change.</summary>
    public List<object> Mutable { get; } = [];

    public static IEnumerable<FieldInfo> FieldsOf(Type? type) => type is null || type == typeof(object) || (IsOfSystem(type) && !type.IsValueType && !type.IsAssignableTo(typeof(ITuple)))
        || type.Name.StartsWith("Immutable", StringComparison.Ordinal)
        ? []
        : type.GetFields(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly).Concat(FieldsOf(type.BaseType));

    public static bool IsOfSystem(Type type) => type.Namespace?.StartsWith("System", StringComparison.Ordinal) != false;

    public override string ToString() => _text.ToString();

    private static string? Leaf(object value) => value switch
    {
        string text => string.Join(' ', text.Select(static unit => (int)unit)),
        char unit => $"{(int)unit}",
        double number => $"{BitConverter.DoubleToInt64Bits(double.IsNaN(number) ? double.NaN : number)}",
        DateTime time => $"{time.Ticks} {time.Kind}",
        DateTimeOffset time => $"{time.Ticks} {time.Offset}",
        TimeOnly time => $"{time.Ticks}",
        Uri uri => $"{uri.IsAbsoluteUri} {uri.OriginalString}",
        decimal number => string.Join(' ', decimal.GetBits(number)),
        Square => null,
        JsonElement json => json.ValueKind == JsonValueKind.Undefined ? "undefined" : json.GetRawText(),
        ReadOnlyMemory<byte> bytes => Convert.ToHexString(bytes.Span),
        Size size => size.ToString() + (ReferenceEquals(size, Size.Small) || ReferenceEquals(size, Size.Large)),
        IPAddress or Version or Rune or bool => value.ToString(),
        IFormattable formattable when value.GetType().IsValueType => formattable.ToString(null, CultureInfo.InvariantCulture),
        _ => null,
    };

    /// <summary>Whether a handler can tell two references to it from two equal objects by changing it.</summary>
    private static bool IsMutable(object value) => value is not (Array { Length: 0 } or ITuple) && (value is Square || !value.GetType().IsValueType)
        && !value.GetType().Name.Contains("ReadOnly", StringComparison.Ordinal) && !value.GetType().Name.StartsWith("Immutable", StringComparison.Ordinal);

    private void Describe(object? value)
    {
        if ((value is null ? "null" : Leaf(value)) is { } leaf)
        {
            _text.Append(CultureInfo.InvariantCulture, $"{(value is IPAddress ? null : value?.GetType().Name)}({leaf}) ");
        }
        else if (!IsMutable(value!))
        {
            DescribeContent(value!);
        }
        else
        {
            if (_numbers.TryAdd(value!, _numbers.Count))
            {
                _open.Enqueue(value!);
                Mutable.Add(value!);
            }

            _text.Append(CultureInfo.InvariantCulture, $"#{_numbers[value!]} ");
        }
    }

    private void DescribeContent(object value)
    {
        Type type = value.GetType();
        _text.Append(type.Name.Contains("ReadOnly", StringComparison.Ordinal) ? "ReadOnly" : type.Name).Append('{');
        if (value is StringBuilder or JsonNode)
        {
            Describe(value.ToString());
        }
        else if (type.GetProperty("IsDefault")?.GetValue(value) is true)
        {
            _text.Append("default");
        }
        else
        {
            foreach (object? element in (type.GetProperty("UnorderedItems")?.GetValue(value) ?? value) as IEnumerable ?? Array.Empty<object>())
            {
                Describe(element);
            }

            foreach (FieldInfo field in FieldsOf(type))
            {
                Describe(field.GetValue(value));
            }
        }

        _text.Append('}');
    }
}
