using System.Buffers;
using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace RaftOrleans.Grains;

/// <summary>A number, a text, a time or an array of bytes. An enum is stored as its number.</summary>
internal sealed class ScalarForm(Type type) : Form(type)
{
    public static readonly IReadOnlySet<Type> Types = new HashSet<Type>
    {
        typeof(string), typeof(char), typeof(bool), typeof(byte), typeof(sbyte), typeof(short), typeof(ushort), typeof(int), typeof(uint),
        typeof(long), typeof(ulong), typeof(Int128), typeof(UInt128), typeof(Half), typeof(float), typeof(double), typeof(decimal),
        typeof(Guid), typeof(DateTime), typeof(DateTimeOffset), typeof(TimeSpan), typeof(DateOnly), typeof(TimeOnly), typeof(Version),
        typeof(byte[]),
    };

    private static readonly JsonSerializerOptions Options = new()
    {
        NumberHandling = JsonNumberHandling.AllowNamedFloatingPointLiterals | JsonNumberHandling.AllowReadingFromString,
        MaxDepth = FormCatalog.MaxDepth + 1,
        TypeInfoResolver = new DefaultJsonTypeInfoResolver(),
    };

    private readonly JsonTypeInfo _stored = Options.GetTypeInfo(type.IsEnum ? Enum.GetUnderlyingType(type) : type);

    public override bool IsSure => true;

    /// <summary>Whether a place of the type <c>object</c> reads it without its type.</summary>
    public bool IsEvident => Type == typeof(string) || Type == typeof(long) || Type == typeof(bool);

    /// <summary>Whether it can be the name of a member, as the key of a dictionary.</summary>
    public bool IsName =>
        Type == typeof(string) || Type == typeof(Guid) || Type.GetTypeCode(Type) is >= TypeCode.SByte and <= TypeCode.UInt64;

    /// <summary>Equals ignores the kind of a time, and its offset.</summary>
    public static bool AreEqual(object one, object other) => (one, other) switch
    {
        (byte[] left, byte[] right) => left.AsSpan().SequenceEqual(right),
        (DateTime left, DateTime right) => left == right && left.Kind == right.Kind,
        (DateTimeOffset left, DateTimeOffset right) => left.EqualsExact(right),
        _ => one.Equals(other),
    };

    /// <exception cref="InvalidOperationException">UTF-8 cannot hold the text.</exception>
    public static string RequireWhole(string text)
    {
        ReadOnlySpan<char> rest = text;
        while (rest.IndexOfAnyInRange('\uD800', '\uDFFF') is >= 0 and int at)
        {
            rest = Rune.DecodeFromUtf16(rest[at..], out _, out int length) == OperationStatus.Done
                ? rest[(at + length)..]
                : throw new InvalidOperationException("the text has half of a surrogate pair, as after a cut through an emoji");
        }

        return text;
    }

    public void Write(Utf8JsonWriter json, object value)
    {
        if (value is string or char)
        {
            json.WriteStringValue(RequireWhole(value.ToString()!));
        }
        else
        {
            JsonSerializer.Serialize(
                json, Type.IsEnum ? Convert.ChangeType(value, _stored.Type, CultureInfo.InvariantCulture) : value, _stored);
        }
    }

    /// <summary>As with Orleans' JSON serializer, a member may change from a number to a text, and from a name to an enum.</summary>
    public object Read(JsonElement stored) => (stored.ValueKind, Type.IsEnum) switch
    {
        (JsonValueKind.String, true) => Enum.Parse(Type, stored.GetString()!, ignoreCase: true),
        (_, true) => Enum.ToObject(Type, stored.Deserialize(_stored)!),
        (JsonValueKind.Number or JsonValueKind.True or JsonValueKind.False, _) when Type == typeof(string) => stored.GetRawText(),
        _ => stored.Deserialize(_stored)!,
    };

    public static string NameOf(object key) => RequireWhole(Convert.ToString(key, CultureInfo.InvariantCulture)!);

    public object ReadName(string name) => Type.IsEnum ? Enum.Parse(Type, name)
        : Type == typeof(Guid) ? Guid.Parse(name)
        : Convert.ChangeType(name, Type, CultureInfo.InvariantCulture);
}
