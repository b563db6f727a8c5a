using System.Buffers.Binary;
using System.Collections;
using System.Globalization;
using System.Net;
using System.Numerics;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace RaftOrleans.Library;

/// <summary>A value that one text describes completely. It can also be the key of a JSON object.</summary>
/// <param name="isBare">Whether JSON has the text without quotes, if it looks like a number or a Boolean.</param>
internal class ScalarShape(Type type, Func<object, string> format, Func<string, object> parse, bool isBare = false) : Shape(type)
{
    /// <summary>Holds the code units of a text that UTF-8 cannot hold.</summary>
    private static ReadOnlySpan<byte> Utf16 => "$utf16"u8;

    /// <summary>Whether a handler can change an object of the type.</summary>
    public bool IsMutable { get; init; }

    public override Identity Identity => IsMutable ? Identity.AfterContent : Identity.None;

    /// <remarks>The text of a decimal zero lacks its sign. Released versions lost it, so the comparison of copies does without it.</remarks>
    public virtual string Format(ValueWriter writer, object value) =>
        value is decimal number and 0m && decimal.IsNegative(number) && !writer.WritesParts ? $"-{format(value)}" : format(value);

    public virtual object Parse(ValueReader reader, string text) => parse(text);

    public override void Write(ValueWriter writer, object value)
    {
        if (value is int or long)
        {
            writer.Json.Number(value is int small ? small : (long)value);
            return;
        }

        string text = Format(writer, value);
        if (isBare && (value is bool || char.IsAsciiDigit(text[text[0] == '-' ? 1 : 0])))
        {
            writer.Json.Raw(text);
        }
        else if (JsonOutput.IsWellFormed(text))
        {
            writer.Json.Text(text);
        }
        else
        {
            writer.Json.Open('{');
            writer.Json.Name(Utf16);
            writer.Json.Text(string.Concat(text.Select(static unit => ((int)unit).ToString("X4", CultureInfo.InvariantCulture))));
            writer.Json.Close('}');
        }
    }

    public override object? Read(ref Utf8JsonReader json, ValueReader reader, in ValueHeader header) => json.TokenType switch
    {
        JsonTokenType.String => Parse(reader, json.GetString()!),
        JsonTokenType.Number when Type == typeof(int) => json.GetInt32(),
        JsonTokenType.Number when Type == typeof(long) => json.GetInt64(),
        JsonTokenType.Number or JsonTokenType.True or JsonTokenType.False when isBare => Parse(reader, Encoding.UTF8.GetString(json.ValueSpan)),
        JsonTokenType.StartObject when json.Read() && json.ValueTextEquals(Utf16) => Parse(reader, ReadUnits(ref json)),
        _ => throw new ValueException($"is no {TypeText.Of(Type)}"),
    };

    private static string ReadUnits(ref Utf8JsonReader json)
    {
        json.Read();
        byte[] units = Convert.FromHexString(json.GetString()!);
        json.Read();
        return string.Concat(units.Chunk(2).Select(static unit => (char)BinaryPrimitives.ReadUInt16BigEndian(unit)));
    }
}

/// <summary>An enum by the names of its values, so that a version may reorder them.</summary>
internal sealed class EnumShape : ScalarShape
{
    private const string Separator = ", ";

    private readonly Dictionary<string, string> _stored = [];
    private readonly Dictionary<string, string> _declared = [];

    /// <summary>The first name of each value. Of flags only the single ones, because a later version may give a name to a combination.</summary>
    private readonly SortedDictionary<ulong, string> _names = [];
    private readonly bool _isFlags;

    public EnumShape(Type type)
        : base(type, static value => value.ToString()!, text => Enum.Parse(type, text), isBare: true)
    {
        _isFlags = type.IsDefined(typeof(FlagsAttribute));
        foreach (FieldInfo value in type.GetFields(BindingFlags.Public | BindingFlags.Static).OrderBy(static value => value.MetadataToken))
        {
            string name = value.GetCustomAttribute<JsonStringEnumMemberNameAttribute>()?.Name ?? value.Name;
            _stored[value.Name] = name;
            _declared[name] = value.Name;
            ulong bits = BitsOf(value.GetValue(null)!);
            _ = (!_isFlags || BitOperations.PopCount(bits) <= 1) && _names.TryAdd(bits, name);
        }
    }

    /// <summary>The names in C# by the stored ones.</summary>
    public IReadOnlyDictionary<string, string> CodeNames => _declared;

    public override string Format(ValueWriter writer, object value)
    {
        ulong bits = BitsOf(value);
        bool isSorted = _isFlags && writer.SortsFlags();
        if (_names.TryGetValue(bits, out string? single))
        {
            return single;
        }

        KeyValuePair<ulong, string>[] flags = _isFlags && writer.Use != ValueUse.Answer ? [.. _names.Where(flag => (flag.Key & bits) != 0)] : [];
        if (flags.Length > 0 && flags.Length == BitOperations.PopCount(bits))
        {
            IEnumerable<string> names = flags.Select(static flag => flag.Value);
            return string.Join(Separator, isSorted ? names.Order(StringComparer.Ordinal) : names);
        }

        string text = base.Format(writer, value);
        return _stored.GetValueOrDefault(text) ?? string.Join(Separator, text.Split(Separator).Select(name => _stored.GetValueOrDefault(name, name)));
    }

    public override object Parse(ValueReader reader, string text)
    {
        if (!_declared.ContainsKey(text) && text is ['-' or (>= '0' and <= '9'), ..])
        {
            return base.Parse(reader, text);
        }

        List<string> known = [];
        foreach (string name in _declared.ContainsKey(text) ? [text] : text.Split(',', StringSplitOptions.TrimEntries))
        {
            string? declared = _declared.GetValueOrDefault(name)
                ?? _declared.FirstOrDefault(pair => pair.Key.Equals(name, StringComparison.OrdinalIgnoreCase)).Value;
            if (reader.MeetsValue(name, isKnown: declared is not null))
            {
                known.Add(declared!);
            }
        }

        return base.Parse(reader, known.Count == 0 ? "0" : string.Join(',', known));
    }

    private static ulong BitsOf(object value) => Type.GetTypeCode(value.GetType()) == TypeCode.UInt64
        ? Convert.ToUInt64(value, CultureInfo.InvariantCulture)
        : (ulong)Convert.ToInt64(value, CultureInfo.InvariantCulture);
}

/// <summary>The scalar types of .NET that can be kept. No format depends on a culture or a time zone.</summary>
internal static class Scalars
{
    private const string Clock = "yyyy-MM-dd'T'HH:mm:ss.FFFFFFF";
    private const string AbsolutePath = "<absolute> ";
    private const string Local = " local";
    private const string LocalInSummer = " local dst";

    /// <summary>Both bits of the kind mark a local time that occurs twice and is the earlier one. No member of DateTime shows that.</summary>
    private const ulong SummerBits = 3UL << 62;

    private static readonly CultureInfo Invariant = CultureInfo.InvariantCulture;

    public static IReadOnlyDictionary<Type, ScalarShape> All { get; } = new[]
    {
        Number<byte>(), Number<sbyte>(), Number<short>(), Number<ushort>(), Number<int>(), Number<uint>(), Number<long>(), Number<ulong>(),
        Number<Int128>(), Number<UInt128>(), Number<BigInteger>(), Number<Half>(), Number<float>(), Number<double>(), Number<decimal>(),
        new ScalarShape(typeof(bool), static value => (bool)value ? "true" : "false", static text => bool.Parse(text), isBare: true),
        Text<string>(static text => text, static text => text),
        Text<char>(char.ToString, char.Parse),
        Text<Rune>(static rune => rune.ToString(), static text => Rune.GetRuneAt(text, 0)),
        Text<Guid>(static id => id.ToString(), Guid.Parse),
        Text<DateTime>(Format, ParseDateTime),
        Text<DateTimeOffset>(
            static time => time.ToString(Clock + "zzz", Invariant), static text => DateTimeOffset.Parse(text, Invariant, DateTimeStyles.AssumeUniversal)),
        Text<DateOnly>(static day => day.ToString("O", Invariant), static text => DateOnly.ParseExact(text, "O", Invariant)),
        Text<TimeOnly>(static time => time.ToTimeSpan().ToString("c", Invariant), static text => TimeOnly.FromTimeSpan(TimeSpan.Parse(text, Invariant))),
        Text<TimeSpan>(static time => time.ToString("c", Invariant), static text => TimeSpan.Parse(text, Invariant)),
        Text<Uri>(Format, ParseUri),
        Text<Version>(static version => version.ToString(), Version.Parse),
        Text<IPAddress>(static address => address.ToString(), IPAddress.Parse),
        Text<IPNetwork>(static network => network.ToString(), IPNetwork.Parse),
        Text<ReadOnlyMemory<byte>>(static bytes => Convert.ToBase64String(bytes.Span), static text => Convert.FromBase64String(text)),
        Text<Memory<byte>>(static bytes => Convert.ToBase64String(bytes.Span), static text => Convert.FromBase64String(text)),
        Text<byte[]>(Convert.ToBase64String, Convert.FromBase64String, isMutable: true),
        Text<IPEndPoint>(static endpoint => endpoint.ToString(), IPEndPoint.Parse, isMutable: true),
        Text<StringBuilder>(static text => text.ToString(), static text => new StringBuilder(text), isMutable: true),
        Text<BitArray>(
            static bits => string.Concat(bits.Cast<bool>().Select(static bit => bit ? '1' : '0')),
            static text => new BitArray(text.Select(static bit => bit == '1').ToArray()),
            isMutable: true),

        // A lock has no content, and no thread holds it between two commands.
        Text<Lock>(static _ => "", static _ => new Lock()),
    }.ToDictionary(static shape => shape.Type);

    private static ScalarShape Number<T>()
        where T : INumberBase<T> =>
        new(typeof(T), static number => ((T)number).ToString(null, Invariant), static text => T.Parse(text, NumberStyles.Float, Invariant), isBare: true);

    private static ScalarShape Text<T>(Func<T, string> format, Func<string, T> parse, bool isMutable = false)
        where T : notnull =>
        new(typeof(T), value => format((T)value), text => parse(text)) { IsMutable = isMutable };

    /// <summary>A local time keeps what its clock shows. An offset would make each reader convert it to its own zone.</summary>
    private static string Format(DateTime time) => time.ToString(Clock, Invariant) + time.Kind switch
    {
        DateTimeKind.Utc => "Z",
        DateTimeKind.Local => Unsafe.BitCast<DateTime, ulong>(time) >= SummerBits ? LocalInSummer : Local,
        _ => "",
    };

    private static DateTime ParseDateTime(string text)
    {
        if (text.EndsWith(LocalInSummer, StringComparison.Ordinal))
        {
            return Unsafe.BitCast<ulong, DateTime>((ulong)ParseDateTime(text[..^LocalInSummer.Length]).Ticks | SummerBits);
        }

        // Users of the console may also type an offset.
        bool hasOffset = text is { Length: > 20 } and [.., '+' or '-', _, _, ':', _, _];
        (string clock, DateTimeKind kind) = text.EndsWith('Z') ? (text[..^1], DateTimeKind.Utc)
            : hasOffset || text.EndsWith(Local, StringComparison.Ordinal) ? (text[..^Local.Length], DateTimeKind.Local)
            : (text, DateTimeKind.Unspecified);
        return DateTime.SpecifyKind(DateTime.ParseExact(clock, [Clock, "yyyy-MM-dd'T'HH:mm", "yyyy-MM-dd"], Invariant), kind);
    }

    /// <summary>A path that was created as an absolute URI would be read as a relative one.</summary>
    private static string Format(Uri uri) => uri.IsAbsoluteUri && !ParseUri(uri.OriginalString).IsAbsoluteUri ? AbsolutePath + uri.OriginalString : uri.OriginalString;

    private static Uri ParseUri(string text) => text.StartsWith(AbsolutePath, StringComparison.Ordinal)
        ? new(text[AbsolutePath.Length..], UriKind.Absolute)
        : new(text, UriKind.RelativeOrAbsolute);
}
