using System.Buffers;
using System.Globalization;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Unicode;

namespace RaftOrleans.Consensus;

/// <summary>What the formats of commands, queries and results have in common.</summary>
internal static class KeyValueFormat
{
    /// <summary>The key in <see cref="Exception.Data"/> of a refusal that is only about the size of a value.</summary>
    public const string TooLargeMark = "RaftOrleans.TooLarge";

    /// <summary>The version of the format: the first byte of commands and queries.</summary>
    public const byte Version = 1;

    /// <summary>Writes a key and returns its size.</summary>
    /// <param name="target">The target, with <see cref="KeyValueCommand.MaxKeyBytes"/> bytes.</param>
    /// <param name="name">The name of the key in error messages.</param>
    /// <exception cref="ArgumentException">The key is malformed or beyond a limit.</exception>
    public static int WriteKey(string key, Span<byte> target, string name, int minBytes = 1)
    {
        ArgumentNullException.ThrowIfNull(key);
        return Utf8.FromUtf16(key, target, out _, out int length, replaceInvalidSequences: false) switch
        {
            OperationStatus.Done when length >= minBytes => length,
            OperationStatus.Done => throw Refusal($"{name} is empty"),
            OperationStatus.DestinationTooSmall => throw Refusal(
                $"{name} has more than {KeyValueCommand.MaxKeyBytes} bytes in UTF-8, which is the maximum"),
            _ => throw Refusal($"{name} is not text: it holds half of a surrogate pair"),
        };
    }

    /// <summary>Writes bytes after their number and returns the total size.</summary>
    public static int WriteCounted(Span<byte> target, ReadOnlySpan<byte> bytes)
    {
        int size = Varint.Write(target, (ulong)bytes.Length);
        bytes.CopyTo(target[size..]);
        return size + bytes.Length;
    }

    public static int CountedSize(int length) => Varint.Size((ulong)length) + length;

    /// <summary>Takes bytes with their number from the start of a text. Returns false if some are missing or there are too many.</summary>
    public static bool TryReadCounted(ref ReadOnlyMemory<byte> text, int maxLength, out ReadOnlyMemory<byte> bytes)
    {
        int size = Varint.TryRead(text.Span, out ulong length);
        if (size == 0 || length > (ulong)maxLength || (int)length > text.Length - size)
        {
            bytes = default;
            return false;
        }

        bytes = text.Slice(size, (int)length);
        text = text[(size + (int)length)..];
        return true;
    }

    /// <summary>The exception for a user's input. It names no parameter, because users do not know the code.</summary>
    public static ArgumentException Refusal(string message) => new(message, paramName: null);

    public static ArgumentException TooLarge(string message) => new(message, paramName: null) { Data = { [TooLargeMark] = true } };
}

/// <summary>Commands in words, one line each.</summary>
internal static class KeyValueDescription
{
    public const int MaxValueChars = 200;

    public static string Of(ReadOnlyMemory<byte> command)
    {
        if (KeyValueCommandView.Read(command, out KeyValueCommandView view) is { } error)
        {
            return KeyValueBatch.Read(command) is { } steps
                ? string.Create(CultureInfo.InvariantCulture, $"BATCH of {steps.Count}, the last: {Of(steps[^1].Command)}")
                : string.Create(CultureInfo.InvariantCulture, $"malformed command of {command.Length} bytes: {error}");
        }

        string key = Key(view.Key.Span);
        return view.Operation switch
        {
            KeyValueOperation.Set => $"SET {key} {Value(view.Value.Span)}",
            KeyValueOperation.Delete => $"DELETE {key}",
            KeyValueOperation.CompareAndSet when view.Expected.IsEmpty => $"CAS {key} absent -> {Value(view.Value.Span)}",
            KeyValueOperation.CompareAndSet => $"CAS {key} {Value(view.Expected.Span)} -> {Value(view.Value.Span)}",
            KeyValueOperation.Append => $"APPEND {key} {Value(view.Value.Span)}",
            _ => $"{view.Operation} {key}",
        };
    }

    /// <summary>Quotes a key that contains quotes, white space or control characters, so that its limits are clear.</summary>
    private static string Key(ReadOnlySpan<byte> bytes)
    {
        string key = Encoding.UTF8.GetString(bytes);
        bool isPlain = !key.Any(static character => character == '"' || char.IsControl(character) || char.IsWhiteSpace(character));
        return isPlain ? key : $"\"{JsonEncodedText.Encode(key, JavaScriptEncoder.UnsafeRelaxedJsonEscaping)}\"";
    }

    private static string Value(ReadOnlySpan<byte> bytes)
    {
        // This decodes a few bytes too many. A character that is cut in two at the end is not shown.
        string value = Encoding.UTF8.GetString(bytes[..Math.Min(bytes.Length, (MaxValueChars + 1) * 4)]);
        if (value.Length <= MaxValueChars)
        {
            return value;
        }

        int end = char.IsHighSurrogate(value[MaxValueChars - 1]) ? MaxValueChars - 1 : MaxValueChars;
        return string.Create(CultureInfo.InvariantCulture, $"{value.AsSpan(0, end)}... ({bytes.Length} bytes)");
    }
}
